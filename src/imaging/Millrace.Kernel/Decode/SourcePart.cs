using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>Opens what is chosen of a source that holds several pictures: pages, frames, or its thumbnail.</summary>
internal static class SourcePart
{
    // What tells libvips, and its encoders, that an image is several frames below one another.
    private static readonly string[] FrameFields = ["page-height", "n-pages", "delay", "loop"];

    /// <summary>The pixels of the part, in any order; null: none is chosen.</summary>
    /// <param name="source">The encoded image.</param>
    /// <param name="header">What the probe found in it.</param>
    /// <param name="transform">Chooses; the first page that it names is there.</param>
    /// <param name="options">What the loader is told anyway.</param>
    public static Image? Open(Preparation source, ImageHeader header, Transform transform, string options)
    {
        if (transform.PagesUsed(header) is (var first, var count))
        {
            return header.Format == ImageFormat.Tiff
                ? Stack(source, first, count, options)
                : Still(source.Apply(Image.NewFromBuffer(source.Bytes, $"{options},page={first},n={count}")));
        }
        return transform.Thumbnail && header.Format == ImageFormat.Avif
            ? source.Apply(Image.NewFromBuffer(source.Bytes, options + ",thumbnail=true"))
            : null;
    }

    // Pages may have sizes of their own, which libvips would refuse to load at once.
    private static Image Stack(Preparation source, int first, int count, string options)
    {
        var pages = new List<Picture>(count);
        try
        {
            for (var page = first; page < first + count; page++)
            {
                var image = Image.NewFromBuffer(source.Bytes, $"{options},page={page}");
                pages.Add(new Picture(source.Apply(image), frames: 1));
                pages[^1].Apply(Colors.ToEightBits);
                pages[^1].Apply(Colors.ToRgb);
            }
            if (pages.Exists(page => page.Image.HasAlpha())) pages.ForEach(page => page.Apply(Colors.WithAlpha));
            var stack = new Picture(pages[0].Image.Copy(), frames: 1);
            foreach (var next in pages.Skip(1))
            {
                stack.Apply(above => above.Join(
                    next.Image, Enums.Direction.Vertical, expand: true, background: [byte.MaxValue]));
            }
            return stack.Image;
        }
        finally
        {
            pages.ForEach(page => page.Dispose());
        }
    }

    private static Image Still(Image frames)
    {
        using (frames)
        {
            return frames.Mutate(mutable =>
            {
                foreach (var field in FrameFields) mutable.Remove(field);
            });
        }
    }
}
