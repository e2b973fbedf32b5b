using System.Numerics;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Finds the bounds of the samples whose 3 × 3 median differs from a background color by more than a threshold. The
/// result is that of libvips's <c>find_trim</c>, whose general rank filter is many times slower. A median exceeds a
/// limit exactly if five of its nine samples do, so counting replaces sorting.
/// </summary>
internal sealed class MedianBounds
{
    // A sample is classified as 0 or one of these, so that the sum of nine holds both counts in one byte.
    private const byte Below = 0x01;
    private const byte Above = 0x10;
    private const byte Majority = 5;

    private readonly int _bands;
    private readonly int _rowBytes;
    private readonly byte[] _low;
    private readonly byte[] _high;

    // The samples or classes of a row, with a copy of the outermost pixel on each side.
    private readonly byte[] _row;
    private readonly byte[] _isContent;

    // For the last three rows, the sum of the classes of each sample and its two neighbors.
    private readonly byte[][] _sums;

    private int _rowsRead;
    private (int Left, int Top, int Right, int Bottom) _bounds = (int.MaxValue, int.MaxValue, -1, -1);

    private MedianBounds(Image image, int threshold, double[] background)
    {
        (_bands, _rowBytes) = (image.Bands, image.Width * image.Bands);
        // The spare bytes let every loop process whole vectors.
        var length = _rowBytes + (2 * _bands) + (2 * Vector<byte>.Count);
        (_low, _high, _row, _isContent) = (new byte[length], new byte[length], new byte[length], new byte[length]);
        _sums = [new byte[length], new byte[length], new byte[length]];
        for (var at = 0; at < length; at++)
        {
            var level = Math.Round(background[at % _bands]);
            _low[at] = byte.CreateSaturating(level - threshold);
            _high[at] = byte.CreateSaturating(level + threshold);
        }
    }

    /// <param name="background">A value from 0 to 255 for each band.</param>
    /// <returns>The bounds, or null if the whole image is background.</returns>
    public static PixelRectangle? Find(Image image, int threshold, double[] background)
    {
        using var bytes = Colors.ToBytes(image);
        var search = new MedianBounds(bytes, threshold, background);
        ImageRows.Read(bytes, search.AddRow);
        search.Examine(image.Height - 1, below: image.Height - 1);
        var (left, top, right, bottom) = search._bounds;
        return right < 0 ? null : new(left, top, right - left + 1, bottom - top + 1);
    }

    private void AddRow(ReadOnlySpan<byte> samples)
    {
        samples[.._bands].CopyTo(_row);
        samples.CopyTo(_row.AsSpan(_bands));
        samples[^_bands..].CopyTo(_row.AsSpan(_bands + _rowBytes));
        for (var at = 0; at < _rowBytes + (2 * _bands); at += Vector<byte>.Count)
        {
            var values = new Vector<byte>(_row, at);
            var below = Vector.LessThan(values, new(_low, at)) & new Vector<byte>(Below);
            var above = Vector.GreaterThan(values, new(_high, at)) & new Vector<byte>(Above);
            (below | above).CopyTo(_row, at);
        }
        for (var at = 0; at < _rowBytes; at += Vector<byte>.Count)
        {
            var sum = new Vector<byte>(_row, at) + new Vector<byte>(_row, at + _bands)
                + new Vector<byte>(_row, at + (2 * _bands));
            sum.CopyTo(_sums[_rowsRead % 3], at);
        }
        if (_rowsRead > 0) Examine(_rowsRead - 1, below: _rowsRead);
        _rowsRead++;
    }

    // The first and the last row are their own neighbors.
    private void Examine(int y, int below)
    {
        var (upper, middle, lower) = (_sums[Math.Max(0, y - 1) % 3], _sums[y % 3], _sums[below % 3]);
        for (var at = 0; at < _rowBytes; at += Vector<byte>.Count)
        {
            var counts = new Vector<byte>(upper, at) + new Vector<byte>(middle, at) + new Vector<byte>(lower, at);
            var isBelow = Vector.GreaterThanOrEqual(counts & new Vector<byte>(Above - 1), new(Majority * Below));
            var isAbove = Vector.GreaterThanOrEqual(counts, new(Majority * Above));
            (isBelow | isAbove).CopyTo(_isContent, at);
        }
        var flags = _isContent.AsSpan(0, _rowBytes);
        var first = flags.IndexOfAnyExcept((byte)0);
        if (first < 0) return;
        var (left, right) = (first / _bands, flags.LastIndexOfAnyExcept((byte)0) / _bands);
        _bounds = (Math.Min(_bounds.Left, left), Math.Min(_bounds.Top, y), Math.Max(_bounds.Right, right), y);
    }
}
