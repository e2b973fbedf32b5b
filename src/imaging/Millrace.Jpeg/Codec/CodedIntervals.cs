using System.Buffers;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// The bytes of a scan without stuffed zeros and restart markers, so that nobody has to look out for them between bits.
/// Pooled: dispose it once the scan is decoded.
/// </summary>
internal sealed class CodedIntervals : IDisposable
{
    private const byte FirstRestart = 0xD0;
    private const byte EndOfImage = 0xD9;
    private const int Restarts = 8;
    private const int McuBlocksMax = 6;

    /// <summary>Zeros behind the last byte: the most that is read before the decoder checks where it is.</summary>
    private const int Padding = (McuBlocksMax * BlockGroup.Length * 4) + CodedBits.PaddingBytes;

    private readonly byte[] _bytes;
    private readonly List<int> _ends = [];
    private int _length;

    private CodedIntervals(int lengthMax) => _bytes = ArrayPool<byte>.Shared.Rent(lengthMax + Padding);

    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, _length + Padding);

    /// <summary>Where each interval between two restarts ends; the next one begins there.</summary>
    public IReadOnlyList<int> Ends => _ends;

    /// <param name="coded">From the first byte of the scan on.</param>
    /// <param name="restarts">Whether there may be restart markers.</param>
    /// <returns>Null where anything but the end of the image follows it.</returns>
    public static CodedIntervals? Read(ReadOnlySpan<byte> coded, bool restarts)
    {
        var intervals = new CodedIntervals(coded.Length);
        if (intervals.Take(coded, restarts)) return intervals;
        intervals.Dispose();
        return null;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);

    private bool Take(ReadOnlySpan<byte> coded, bool restarts)
    {
        while (true)
        {
            var found = coded.IndexOf((byte)0xFF);
            if (found < 0 || found + 1 == coded.Length) return false;
            var marker = coded[found + 1];
            Append(marker == 0 ? coded[..(found + 1)] : coded[..found]);
            coded = coded[(found + 2)..];
            if (marker == 0) continue;
            _ends.Add(_length);
            if (marker == EndOfImage) break;
            if (!restarts || marker != FirstRestart + ((_ends.Count - 1) % Restarts)) return false;
        }
        _bytes.AsSpan(_length, Padding).Clear();
        return true;
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_bytes.AsSpan(_length));
        _length += bytes.Length;
    }
}
