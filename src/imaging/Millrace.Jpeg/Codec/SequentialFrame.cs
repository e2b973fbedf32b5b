using System.Buffers.Binary;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Parses the structure of a sequential JPEG. The file must be 8-bit YCbCr or grayscale, use Huffman coding, and have a
/// single scan with no segments after it. All other files, including corrupt ones, are left to libjpeg.
/// </summary>
internal sealed class SequentialFrame : IPlanarFrame
{
    private const byte Baseline = 0xC0;
    private const byte Extended = 0xC1;
    private const byte HuffmanSegment = 0xC4;
    private const byte StartOfImage = 0xD8;
    private const byte StartOfScan = 0xDA;
    private const byte QuantizationSegment = 0xDB;
    private const byte RestartSegment = 0xDD;
    private const byte FirstApplication = 0xE0;
    private const byte LastApplication = 0xEF;
    private const byte Comment = 0xFE;

    private readonly byte[] _bytes;
    private readonly HuffmanTables _tables = new();
    private readonly QuantizationSegments _steps = new();

    private SequentialFrame(byte[] bytes) => _bytes = bytes;

    public int Width { get; private set; }

    public int Height { get; private set; }

    /// <summary>One grayscale component, or Y, Cb and Cr. The first component has the most samples.</summary>
    public SequentialComponent[] Components { get; private set; } = [];

    /// <summary>The number of MCUs between restart markers, or 0 if there are no restart markers.</summary>
    public int RestartInterval { get; private set; }

    /// <summary>The data after the scan header.</summary>
    public ReadOnlyMemory<byte> ScanData { get; private set; }

    public ApplicationSegments Applications { get; } = new();

    public IReadOnlyList<(int Across, int Down)> Sampling { get; private set; } = [];

    /// <summary>Parses the segments of a JPEG file. Returns null if the file is invalid or not supported.</summary>
    public static SequentialFrame? Parse(byte[] bytes)
    {
        var frame = new SequentialFrame(bytes);
        return frame.Read() ? frame : null;
    }

    public ushort[] GetQuantizationTable(int component) => Components[component].QuantizationTable;

    public bool Decode(ScaledComponent[] targets) => SequentialDecoder.Decode(this, targets);

    private bool Read()
    {
        if (!_bytes.AsSpan().StartsWith<byte>([0xFF, StartOfImage])) return false;
        var position = 2;
        while (position + 4 <= _bytes.Length && _bytes[position] == 0xFF)
        {
            var code = _bytes[position + 1];
            var length = BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(position + 2));
            if (length < 2 || position + 2 + length > _bytes.Length) return false;
            var body = _bytes.AsMemory(position + 4, length - 2);
            position += 2 + length;
            if (code == StartOfScan)
            {
                ScanData = _bytes.AsMemory(position);
                return TryParseScanHeader(body.Span);
            }
            if (!TryParseSegment(code, body)) return false;
        }
        return false;
    }

    private bool TryParseSegment(byte code, ReadOnlyMemory<byte> body) => code switch
    {
        HuffmanSegment => _tables.TryParse(body.Span),
        QuantizationSegment => _steps.TryParse(body.Span) && !_steps.Has16BitTables,
        RestartSegment => TryParseRestartInterval(body.Span),
        Baseline or Extended => Components.Length == 0 && TryParseFrameHeader(body.Span),
        >= FirstApplication and <= LastApplication => Applications.TryParse(code, body),
        _ => code == Comment,
    };

    private bool TryParseRestartInterval(ReadOnlySpan<byte> body)
    {
        if (body.Length != 2) return false;
        RestartInterval = BinaryPrimitives.ReadUInt16BigEndian(body);
        return true;
    }

    private bool TryParseFrameHeader(ReadOnlySpan<byte> body)
    {
        const int fixedLength = 6, eachLength = 3, precision = 8;
        if (body.Length < fixedLength || body[0] != precision) return false;
        Height = BinaryPrimitives.ReadUInt16BigEndian(body[1..]);
        Width = BinaryPrimitives.ReadUInt16BigEndian(body[3..]);
        var count = body[5];
        if (Width == 0 || Height == 0 || count is not (1 or 3)) return false;
        return body.Length == fixedLength + (count * eachLength) && TryParseComponents(body[fixedLength..], count);
    }

    private bool TryParseComponents(ReadOnlySpan<byte> all, int count)
    {
        Components = new SequentialComponent[count];
        for (var i = 0; i < count; i++, all = all[3..])
            Components[i] = new SequentialComponent(all[0], all[1] >> 4, all[1] & 0xF, all[2]);
        Sampling = [.. Components.Select(one => (one.Across, one.Down))];
        if (!PlanarFrames.IsSupportedSampling(Sampling) || Components.DistinctBy(one => one.Id).Count() < count)
            return false;

        // A single component is never interleaved, so its declared sampling factors are ignored.
        if (count == 1) (Components[0], Sampling) = (Components[0].AsNonInterleaved(), [(1, 1)]);
        return true;
    }

    private bool TryParseScanHeader(ReadOnlySpan<byte> body)
    {
        ReadOnlySpan<byte> wholeBlocks = [0, Component.BlockSize - 1, 0];
        if (Components.Length == 0 || body.Length != 4 + (2 * Components.Length)) return false;
        if (body[0] != Components.Length || !body.EndsWith(wholeBlocks)) return false;
        for (var i = 0; i < Components.Length; i++)
        {
            if (body[1 + (2 * i)] != Components[i].Id || !TryAssignTables(Components[i], body[2 + (2 * i)]))
                return false;
        }
        return Components.Length == 1 || PlanarFrames.IsYCbCr(Applications, Components.Select(one => one.Id));
    }

    private bool TryAssignTables(SequentialComponent component, byte choice)
    {
        if (_tables.GetDcTable(choice >> 4) is not { } dc || _tables.GetAcTable(choice & 0xF) is not { } ac)
            return false;
        if (_steps[component.QuantizationSelector] is not { } steps) return false;
        component.SetTables(steps, dc, ac);
        return true;
    }
}
