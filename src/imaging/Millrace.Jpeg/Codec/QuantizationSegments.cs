using System.Buffers.Binary;

namespace Millrace.Jpeg.Codec;

/// <summary>The quantization tables defined by the DQT segments so far.</summary>
internal sealed class QuantizationSegments
{
    private const int TablesMax = 4;

    private readonly ushort[]?[] _steps = new ushort[]?[TablesMax];

    /// <summary>Gets the table with the given selector in zigzag order, or null if it is not defined.</summary>
    public ushort[]? this[int number] => _steps.ElementAtOrDefault(number);

    /// <summary>Whether any table has 16-bit elements, which are intended for 12-bit samples.</summary>
    public bool Has16BitTables { get; private set; }

    /// <summary>Parses the body of a DQT segment. Returns false if it is invalid.</summary>
    public bool TryParse(ReadOnlySpan<byte> body)
    {
        while (!body.IsEmpty)
        {
            var (size, number) = ((body[0] >> 4) + 1, body[0] & 0xF);
            var length = 1 + (size * Component.BlockSize);
            if (size > sizeof(ushort) || number >= TablesMax || body.Length < length) return false;
            var steps = new ushort[Component.BlockSize];
            for (var i = 0; i < steps.Length; i++)
                steps[i] = size == 1 ? body[1 + i] : BinaryPrimitives.ReadUInt16BigEndian(body[(1 + (2 * i))..]);
            if (steps.AsSpan().Contains<ushort>(0)) return false;
            _steps[number] = steps;
            Has16BitTables |= size > 1;
            body = body[length..];
        }
        return true;
    }
}
