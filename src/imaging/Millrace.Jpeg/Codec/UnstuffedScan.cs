using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// The entropy-coded data of a scan with stuffed zeros and restart markers removed, so that the bit reader does not
/// have to check for them. Dispose the instance after decoding to return its pooled buffer.
/// </summary>
internal sealed class UnstuffedScan : IDisposable
{
    private const byte FirstRestart = 0xD0;
    private const byte EndOfImage = 0xD9;
    private const int Restarts = 8;
    private const int McuBlocksMax = 6;

    /// <summary>
    /// The number of zero bytes appended to the data. The decoder reads at most this many bytes between bounds checks.
    /// </summary>
    private const int Padding = (McuBlocksMax * BlockGroup.Length * 4) + UnstuffedBitReader.PaddingBytes;

    private readonly PooledBuffer<byte> _bytes;
    private readonly List<int> _ends = [];
    private int _length;

    private UnstuffedScan(int lengthMax) => _bytes = new(lengthMax + Padding);

    public ReadOnlySpan<byte> Bytes => _bytes.Span[..(_length + Padding)];

    /// <summary>The end offset of each restart interval, which is also the start of the next one.</summary>
    public IReadOnlyList<int> Ends => _ends;

    /// <param name="coded">The data starting at the first entropy-coded byte of the scan.</param>
    /// <param name="restarts">Whether restart markers are allowed.</param>
    /// <returns>Null if the scan is not directly followed by the EOI marker.</returns>
    public static UnstuffedScan? Read(ReadOnlySpan<byte> coded, bool restarts)
    {
        var intervals = new UnstuffedScan(coded.Length);
        if (intervals.TryUnstuff(coded, restarts)) return intervals;
        intervals.Dispose();
        return null;
    }

    public void Dispose() => _bytes.Dispose();

    private bool TryUnstuff(ReadOnlySpan<byte> coded, bool restarts)
    {
        while (true)
        {
            var found = AppendUntilEscape(coded);
            if (found + 1 >= coded.Length) return false;
            var marker = coded[found + 1];
            _length += marker == 0 ? found + 1 : found;
            coded = coded[(found + 2)..];
            if (marker == 0) continue;
            _ends.Add(_length);
            if (marker == EndOfImage) break;
            if (!restarts || marker != FirstRestart + ((_ends.Count - 1) % Restarts)) return false;
        }
        _bytes.Span.Slice(_length, Padding).Clear();
        return true;
    }

    // Copies at least the bytes up to and including the first 0xFF, and returns its index or the length. That byte is
    // too frequent for separate calls to search and copy.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int AppendUntilEscape(ReadOnlySpan<byte> coded)
    {
        var target = _bytes.Span[_length..];
        var at = 0;
        for (; at + Vector256<byte>.Count <= coded.Length; at += Vector256<byte>.Count)
        {
            var bytes = Vector256.Create(coded.Slice(at, Vector256<byte>.Count));
            bytes.CopyTo(target.Slice(at, Vector256<byte>.Count));
            var escapes = Vector256.Equals(bytes, Vector256<byte>.AllBitsSet).ExtractMostSignificantBits();
            if (escapes != 0) return at + BitOperations.TrailingZeroCount(escapes);
        }
        while (at < coded.Length && (target[at] = coded[at]) != 0xFF) at++;
        return at;
    }
}
