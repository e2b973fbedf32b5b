using System.Buffers.Binary;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Parses the structure of a progressive JPEG. The file must use Huffman coding without restart markers, have only DHT
/// and SOS segments after the first scan, and refine every coefficient to full precision. Also parses 12-bit sequential
/// JPEGs, which the libjpeg build in libvips cannot read. All other files, including corrupt ones, are left to libjpeg.
/// </summary>
internal sealed class ProgressiveFrame : IPlanarFrame
{
    private const byte SequentialFrame = 0xC1;
    private const byte StartOfFrame = 0xC2;
    private const byte HuffmanTables = 0xC4;
    private const byte StartOfImage = 0xD8;
    private const byte EndOfImage = 0xD9;
    private const byte StartOfScan = 0xDA;
    private const byte QuantizationTables = 0xDB;
    private const byte RestartInterval = 0xDD;
    private const byte FirstRestart = 0xD0;
    private const int Restarts = 8;
    private const byte FirstApplication = 0xE0;
    private const byte LastApplication = 0xEF;
    private const byte Comment = 0xFE;

    private const int ComponentsMax = 4;
    private const int SamplingMax = 4;

    /// <summary>The maximum number of blocks in an interleaved MCU (T.81 B.2.3).</summary>
    private const int McuBlocksMax = 10;

    /// <summary>The maximum number of scans. Default encoder settings produce about ten.</summary>
    private const int ScansMax = 64;

    private readonly byte[] _bytes;
    private readonly HuffmanTables _tables = new();
    private readonly QuantizationSegments _steps = new();
    private readonly List<IScan> _scans = [];
    private readonly List<Range> _headerSegments = [];
    private int _position;
    private int _restartInterval;
    private bool _isSequential;

    private ProgressiveFrame(byte[] bytes) => _bytes = bytes;

    /// <summary>The 1 to 4 components, in frame header order.</summary>
    public Component[] Components { get; private set; } = [];

    /// <summary>The scans in file order.</summary>
    public IReadOnlyList<IScan> Scans => _scans;

    /// <summary>The segments before the first scan, except DHT and DRI.</summary>
    public IReadOnlyList<Range> HeaderSegments => _headerSegments;

    /// <summary>The file offset of the SOFn marker code.</summary>
    public int FrameMarkerOffset { get; private set; }

    /// <summary>Whether the sample precision is 12 bits instead of 8.</summary>
    public bool Is12Bit { get; private set; }

    public int Width { get; private set; }

    public int Height { get; private set; }

    public IReadOnlyList<(int Across, int Down)> Sampling { get; private set; } = [];

    public ApplicationSegments Applications { get; } = new();

    /// <summary>
    /// Whether the fast path can decode each component separately, which requires a YCbCr or grayscale image with
    /// supported metadata.
    /// </summary>
    public bool IsPlanar { get; private set; } = true;

    /// <summary>The number of MCUs per row.</summary>
    public int McusAcross { get; private set; }

    /// <summary>The number of MCU rows.</summary>
    public int McusDown { get; private set; }

    /// <summary>Parses the segments of a JPEG file. Returns null if the file is invalid or not supported.</summary>
    public static ProgressiveFrame? Parse(byte[] bytes)
    {
        var frame = new ProgressiveFrame(bytes);
        return frame.Read() ? frame : null;
    }

    /// <summary>Returns the quantization table of a component, or null if it is not defined.</summary>
    public ushort[]? GetQuantizationTable(Component component) => _steps[component.QuantizationSelector];

    public ushort[] GetQuantizationTable(int component) => GetQuantizationTable(Components[component])!;

    public bool Decode(ScaledComponent[] targets) => ProgressiveDecoder.Decode(this, targets);

    private bool Read()
    {
        if (!_bytes.AsSpan().StartsWith<byte>([0xFF, StartOfImage])) return false;
        _position = 2;
        while (ReadMarker() is { } code)
        {
            if (code == EndOfImage)
            {
                if (!IsComplete()) return false;
                IsPlanar &= CanDecodePlanes();
                return true;
            }
            if (_position + 2 > _bytes.Length) return false;
            var length = BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(_position));
            if (length < 2 || _position + length > _bytes.Length) return false;
            var segment = new Range(_position - 2, _position + length);
            var body = _bytes.AsSpan(_position + 2, length - 2);
            _position += length;
            if (!TryParseSegment(code, segment, body)) return false;
            IsPlanar &= code == QuantizationTables ? _steps.TryParse(body)
                : Applications.TryParse(code, _bytes.AsMemory(segment)[4..]);
        }
        return false;
    }

    private byte? ReadMarker() =>
        _position + 2 <= _bytes.Length && _bytes[_position++] == 0xFF ? _bytes[_position++] : null;

    private bool CanDecodePlanes() => !Is12Bit && !_steps.Has16BitTables && PlanarFrames.IsSupportedSampling(Sampling)
        && (Components.Length == 1 || PlanarFrames.IsYCbCr(Applications, Components.Select(one => one.Id)))
        && Components.All(one => GetQuantizationTable(one) is not null);

    private bool IsComplete() =>
        _scans.Count > 0 && Array.TrueForAll(Components, one => !one.Precision.AsSpan().ContainsAnyExcept(0))
        && (!Is12Bit || Array.TrueForAll(Components, one => GetQuantizationTable(one) is not null));

    private bool TryParseSegment(byte code, Range segment, ReadOnlySpan<byte> body)
    {
        if (code == HuffmanTables) return _tables.TryParse(body);
        if (code == StartOfScan) return TryParseScan(body);
        if (_scans.Count > 0) return false;
        if (code == RestartInterval) return TryParseRestartInterval(body);
        _headerSegments.Add(segment);
        if (code is not (StartOfFrame or SequentialFrame))
            return code is QuantizationTables or Comment or (>= FirstApplication and <= LastApplication);
        (FrameMarkerOffset, _isSequential) = (segment.Start.Value + 1, code == SequentialFrame);
        return Components.Length == 0 && TryParseFrameHeader(body);
    }

    private bool TryParseRestartInterval(ReadOnlySpan<byte> body)
    {
        if (body.Length != 2) return false;
        _restartInterval = BinaryPrimitives.ReadUInt16BigEndian(body);
        return true;
    }

    private bool TryParseFrameHeader(ReadOnlySpan<byte> body)
    {
        const int fixedLength = 6, eachLength = 3, shallow = 8, deep = 12;
        if (body.Length < fixedLength || body[0] is not (shallow or deep)) return false;
        Is12Bit = body[0] == deep;
        if (_isSequential && !Is12Bit) return false;
        var height = BinaryPrimitives.ReadUInt16BigEndian(body[1..]);
        var width = BinaryPrimitives.ReadUInt16BigEndian(body[3..]);
        var count = body[5];
        if (width == 0 || height == 0 || count is 0 or > ComponentsMax) return false;
        if (body.Length != fixedLength + (count * eachLength)) return false;
        Components = new Component[count];
        for (var i = 0; i < count; i++)
        {
            var each = body[(fixedLength + (i * eachLength))..];
            Components[i] = new Component(each[0], each[1] >> 4, each[1] & 0xF, each[2]);
        }
        (Width, Height, Sampling) = (width, height, [.. Components.Select(one => (one.Across, one.Down))]);
        return TryAllocateComponents(width, height);
    }

    private bool TryAllocateComponents(int width, int height)
    {
        if (Components.Any(one => one.Across is 0 or > SamplingMax || one.Down is 0 or > SamplingMax)) return false;
        if (Components.DistinctBy(one => one.Id).Count() < Components.Length) return false;
        if (Components.Length > 1 && Components.Sum(one => one.Across * one.Down) > McuBlocksMax) return false;
        var (across, down) = (Components.Max(one => one.Across), Components.Max(one => one.Down));
        McusAcross = Component.DivideRoundingUp(width, Component.BlockSide * across);
        McusDown = Component.DivideRoundingUp(height, Component.BlockSide * down);
        foreach (var component in Components)
        {
            component.Allocate(width, height, across, down);
        }
        return true;
    }

    private bool TryParseScan(ReadOnlySpan<byte> body)
    {
        if (_scans.Count == ScansMax || ParseScanComponents(body) is not { } components) return false;
        if (_isSequential) return TryAddSequentialScan(components, body);
        var header = new ScanHeader(components, body[^3], body[^2], body[^1] >> 4, body[^1] & 0xF);
        if (!header.TryAdvanceProgression() || GetHuffmanTables(header, body) is not { } tables) return false;
        if (_restartInterval > 0 || ReadRestartIntervals() is not [var coded]) return false;
        _scans.Add(new ProgressiveScan(header, tables, coded, McusAcross));
        return true;
    }

    private Component[]? ParseScanComponents(ReadOnlySpan<byte> body)
    {
        var count = body.IsEmpty ? 0 : body[0];
        if (count == 0 || body.Length != 4 + (2 * count)) return null;
        var components = new Component[count];
        for (var i = 0; i < count; i++)
        {
            var id = body[1 + (2 * i)];
            if (Array.Find(Components, one => one.Id == id) is not { } component) return null;
            if (components.Contains(component)) return null;
            components[i] = component;
        }
        return components;
    }

    private bool TryAddSequentialScan(Component[] components, ReadOnlySpan<byte> body)
    {
        ReadOnlySpan<byte> wholeBlocks = [0, Component.BlockSize - 1, 0];
        if (!body.EndsWith(wholeBlocks)) return false;
        var (dc, ac) = (new HuffmanTable[components.Length], new HuffmanTable[components.Length]);
        for (var i = 0; i < components.Length; i++)
        {
            var choice = body[2 + (2 * i)];
            if (_tables.GetDcTable(choice >> 4) is not { IsValidForDc: true } first
                || _tables.GetAcTable(choice & 0xF) is not { } others)
            {
                return false;
            }
            if (components[i].Precision.Contains(0)) return false;
            (dc[i], ac[i]) = (first, others);
            components[i].Precision.AsSpan().Clear();
        }
        if (ReadRestartIntervals() is not { } parts) return false;
        _scans.Add(new SequentialScan(components, dc, ac, parts, _restartInterval, McusAcross));
        return true;
    }

    private HuffmanTable[]? GetHuffmanTables(ScanHeader header, ReadOnlySpan<byte> body)
    {
        // DC refinement bits are not Huffman-coded.
        if (header is { IsDc: true, IsRefinement: true }) return [];
        var tables = new HuffmanTable[header.Components.Length];
        for (var i = 0; i < tables.Length; i++)
        {
            var choice = body[2 + (2 * i)];
            var table = header.IsDc ? _tables.GetDcTable(choice >> 4) : _tables.GetAcTable(choice & 0xF);
            if (table is null || (header.IsDc && !table.IsValidForDc)) return null;
            tables[i] = table;
        }
        return tables;
    }

    /// <summary>Reads the entropy-coded data up to the next marker, split into restart intervals.</summary>
    private List<ReadOnlyMemory<byte>>? ReadRestartIntervals()
    {
        var parts = new List<ReadOnlyMemory<byte>>();
        var start = _position;
        while (true)
        {
            var found = _bytes.AsSpan(_position).IndexOf((byte)0xFF);
            if (found < 0 || _position + found + 1 >= _bytes.Length) return null;
            _position += found;
            var marker = _bytes[_position + 1];
            var isRestart = _restartInterval > 0 && marker == FirstRestart + (parts.Count % Restarts);
            if (marker != 0) parts.Add(_bytes.AsMemory(start, _position - start));
            if (marker != 0 && !isRestart) return parts;
            _position += 2;
            if (isRestart) start = _position;
        }
    }
}
