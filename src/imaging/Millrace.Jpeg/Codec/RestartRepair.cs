using System.Buffers.Binary;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Removes stray bytes between the last block of a restart interval and the next marker. Viewers ignore these bytes,
/// but libjpeg reports them as corrupt data. Finding them requires decoding every scan, so use this class only after a
/// file has been rejected.
/// </summary>
public sealed class RestartRepair
{
    private const byte Baseline = 0xC0;
    private const byte Progressive = 0xC2;
    private const byte HuffmanSegment = 0xC4;
    private const byte FirstRestart = 0xD0;
    private const byte EndOfImage = 0xD9;
    private const byte StartOfScan = 0xDA;
    private const byte IntervalSegment = 0xDD;
    private const int Restarts = 8;

    private readonly byte[] _bytes;
    private readonly HuffmanTables _tables = new();
    private readonly List<Range> _stray = [];
    private FrameBlocks? _frame;
    private int _interval;
    private int _position = 2;

    private RestartRepair(byte[] bytes)
    {
        _bytes = bytes;
        // Motion JPEG frames omit the standard tables.
        _tables.TryParse([.. StandardHuffmanCodes.Luminance.Tables, .. StandardHuffmanCodes.Chrominance.Tables]);
    }

    /// <summary>Returns a repaired copy, or null if the file has no stray bytes or has other defects.</summary>
    /// <param name="jpeg">A file within the limits on pixels and scans, which bound the time and memory.</param>
    public static byte[]? Apply(byte[] jpeg)
    {
        if (jpeg.AsSpan().IndexOf<byte>([0xFF, FirstRestart]) < 0) return null;
        var repair = new RestartRepair(jpeg);
        if (!repair.ReadSegments() || repair._stray.Count == 0) return null;
        using var repaired = new MemoryStream(jpeg.Length);
        var start = 0;
        foreach (var stray in repair._stray)
        {
            repaired.Write(jpeg.AsSpan(start..stray.Start));
            start = stray.End.Value;
        }
        repaired.Write(jpeg.AsSpan(start));
        return repaired.ToArray();
    }

    private bool ReadSegments()
    {
        while (ReadMarker() is { } marker)
        {
            if (marker == EndOfImage) return true;
            if (!BinaryPrimitives.TryReadUInt16BigEndian(_bytes.AsSpan(_position), out var length)) return false;
            if (length < 2 || _position + length > _bytes.Length) return false;
            var body = _bytes.AsSpan(_position + 2, length - 2);
            _position += length;
            if (!ReadSegment(marker, body)) return false;
        }
        return false;
    }

    private bool ReadSegment(byte marker, ReadOnlySpan<byte> body)
    {
        switch (marker)
        {
            case >= Baseline and <= Progressive:
                return _frame is null && (_frame = FrameBlocks.Parse(body, marker == Progressive)) is not null;
            case HuffmanSegment:
                return _tables.TryParse(body);
            case IntervalSegment when body is [var high, var low]:
                _interval = (high << 8) | low;
                return true;
            case StartOfScan:
                return _frame is not null && ScanSkipper.Create(_frame, _tables, body) is { } scan && ReadScan(scan);
            default:
                // The limits were checked against the first frame header, which may be of another type.
                return marker > EndOfImage;
        }
    }

    private bool ReadScan(ScanSkipper scan)
    {
        var interval = _interval == 0 ? scan.Mcus : _interval;
        for (var first = 0; first < scan.Mcus; first += interval)
        {
            if (first > 0 && ReadMarker() != FirstRestart + (((first / interval) - 1) % Restarts)) return false;
            var data = _bytes.AsSpan(_position, FindMarker() - _position);
            if (scan.Skip(data, first, Math.Min(interval, scan.Mcus - first)) is not var (used, isPadded)) return false;
            if (used < data.Length)
            {
                // Corrupt data can also end early, but then it rarely ends with the prescribed padding or with zeros.
                if (!isPadded && data[used..].ContainsAnyExcept((byte)0)) return false;
                _stray.Add((_position + used)..(_position + data.Length));
            }
            _position += data.Length;
        }
        return true;
    }

    // Returns the position of the next marker including its fill bytes, or the end of the file.
    private int FindMarker()
    {
        for (var at = _position; _bytes.AsSpan(at).IndexOf((byte)0xFF) is >= 0 and var found; at += found + 2)
        {
            if (_bytes.AsSpan(at + found) is not [_, 0, ..]) return at + found;
        }
        return _bytes.Length;
    }

    private byte? ReadMarker()
    {
        var fill = _bytes.AsSpan(_position).IndexOfAnyExcept((byte)0xFF);
        if (fill < 1) return null;
        _position += fill + 1;
        return _bytes[_position - 1];
    }
}
