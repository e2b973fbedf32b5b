using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Prepares a lossy animation for libwebp, which skips pixels that are close to the previous input frame. It would
/// never draw a slow fade, so each skipped pixel keeps its color here until the change is large enough.
/// </summary>
internal static class SlowChanges
{
    private const int BlockSide = 8;

    /// <summary>Returns a copy of an 8-bit animation. The caller must dispose it.</summary>
    public static WorkingImage Accumulate(WorkingImage picture, int quality)
    {
        // The largest difference that libwebp ignores, in levels of an opaque pixel.
        var ignored = (int)(31.5 - (30 * Math.Sqrt(quality / 100.0)));
        picture.Materialize();
        var (copy, index, shown) = (new WorkingImage(picture.Image.Copy(), picture.Frames), 0, picture.ReadFrame(0));
        copy.ApplyToFrames(frame =>
        {
            var next = picture.ReadFrame(index++);
            Update(shown, next, frame.Width, frame.Bands, ignored);
            if (shown.AsSpan().SequenceEqual(next)) return frame;
            using var pixels = Image.NewFromMemoryCopy(shown, frame.Width, frame.Height, frame.Bands, frame.Format);
            return frame.Insert(pixels, 0, 0);
        });
        return copy;
    }

    // libwebp draws the blocks that have a large change, within the rectangle around all such changes.
    private static void Update(Span<byte> shown, ReadOnlySpan<byte> next, int width, int bands, int ignored)
    {
        var height = next.Length / bands / width;
        var isDrawn = new bool[(height / BlockSide) + 1, (width / BlockSide) + 1];
        var (left, top, right, bottom) = (width, height, -1, -1);
        for (var at = 0; (at += next[at..].CommonPrefixLength(shown[at..]) / bands * bands) < next.Length; at += bands)
        {
            if (AreClose(shown.Slice(at, bands), next.Slice(at, bands), ignored)) continue;
            var (y, x) = Math.DivRem(at / bands, width);
            isDrawn[y / BlockSide, x / BlockSide] = true;
            (left, top, right, bottom) = (Math.Min(left, x), Math.Min(top, y), Math.Max(right, x), y);
        }
        for (var y = top; y <= bottom; y++)
        {
            for (int x = left, length; x <= right; x += length)
            {
                length = Math.Min(BlockSide - (x % BlockSide), right + 1 - x);
                var at = ((y * width) + x) * bands;
                if (isDrawn[y / BlockSide, x / BlockSide]) next.Slice(at, length * bands).CopyTo(shown[at..]);
            }
        }
    }

    private static bool AreClose(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int ignored)
    {
        var (difference, hasAlpha) = (0, one.Length % 2 == 0);
        for (var i = 0; i < one.Length; i++) difference = Math.Max(difference, Math.Abs(one[i] - other[i]));
        return hasAlpha
            ? one[^1] == other[^1] && difference * one[^1] <= ignored * byte.MaxValue
            : difference <= ignored;
    }
}
