using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>Opens the selected pages, frames or thumbnail of a source file that contains several images.</summary>
internal static class PageSelector
{
    // The metadata fields that mark a libvips image as vertically stacked frames.
    private static readonly string[] FrameFields = ["page-height", "n-pages", "delay", "loop"];

    /// <summary>Opens the selection for random access. Returns null if the transform selects nothing.</summary>
    /// <param name="transform">The transform. The first page that it selects must exist.</param>
    /// <param name="options">The base options for the libvips loader.</param>
    public static Image? Open(SourceNormalizer source, ImageHeader header, Transform transform, string options)
    {
        if (transform.GetPageRange(header) is (_, var count))
        {
            if (header.Format == ImageFormat.Tiff && count > 1) return StackPages(source, count, options);
            var pages = Vips.Load(source.Bytes, $"{options}{source.GetPageOption()},n={count}");
            return RemoveAnimationFields(source.Apply(pages));
        }
        return transform.Thumbnail && header.Format == ImageFormat.Avif
            ? source.Apply(Vips.Load(source.Bytes, options + ",thumbnail=true"))
            : null;
    }

    // Load the pages one by one, because libvips cannot load pages of different sizes together.
    private static Image StackPages(SourceNormalizer source, int count, string options)
    {
        var pages = new List<WorkingImage>(count);
        try
        {
            for (var page = 0; page < count; page++)
            {
                var image = Vips.Load(source.Bytes, options + source.GetPageOption(page));
                pages.Add(new WorkingImage(source.Apply(image, page), frames: 1));
                // Each page can have its own profile.
                var hasOtherColors = Colors.NeedsIccTransform(pages[^1].Image, Transform.None);
                pages[^1].Apply(hasOtherColors ? Colors.ToSrgb : Colors.ToEightBits);
                pages[^1].Apply(Colors.ToRgb);
            }
            if (pages.Exists(page => page.Image.HasAlpha())) pages.ForEach(page => page.Apply(Colors.WithAlpha));
            var stack = new WorkingImage(pages[0].Image.Copy(), frames: 1);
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

    private static Image RemoveAnimationFields(Image frames)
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
