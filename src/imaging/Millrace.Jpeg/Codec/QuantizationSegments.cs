using System.Buffers.Binary;

namespace Millrace.Jpeg.Codec;

/// <summary>The quantization tables that DQT segments have defined so far.</summary>
internal sealed class QuantizationSegments
{
    private const int TablesMax = 4;

    private readonly ushort[]?[] _steps = new ushort[]?[TablesMax];

    /// <summary>Steps in the order of the zigzag; null where there is no table of that number.</summary>
    public ushort[]? this[int number] => _steps.ElementAtOrDefault(number);

    /// <summary>Whether there are steps of 16 bits, which belong to 12-bit samples.</summary>
    public bool AreWide { get; private set; }

    /// <summary>Reads a segment; false where it is not in order.</summary>
    /// <param name="body">Behind its length.</param>
    public bool Take(ReadOnlySpan<byte> body)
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
            AreWide |= size > 1;
            body = body[length..];
        }
        return true;
    }
}
