using System.Numerics;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Blurs parts of an image. The image must support random access.</summary>
internal static class Blurring
{
    // The number of blur levels that are blended for a progressive blur. More levels make no visible difference.
    private const int Steps = 5;

    /// <summary>Blurs areas given in source coordinates, mapped through the trim, crop, rotation and scaling.</summary>
    public static void Apply(WorkingImage picture, BlurAreas blur)
    {
        var regions = blur.Areas.Select(area => MapToRegion(picture, area)).OfType<PixelRectangle>().ToList();
        picture.ApplyToFrames(image => Blur(image, regions, (double)blur.Sigma));
    }

    /// <summary>Applies a blur that increases along a gradient.</summary>
    public static Image Apply(Image image, ProgressiveBlur blur) => Effects.WithPremultipliedAlpha(image, sharp =>
    {
        using var way = Gradients.Create(sharp.Width, sharp.Height, blur.Fade);
        var mixed = sharp.Copy();
        for (var step = 1; step <= Steps; step++)
        {
            using var before = mixed;
            using var blurred = sharp.Gaussblur((double)blur.Sigma * step / Steps);
            using var part = way.Linear([Steps * (double)byte.MaxValue], [-(step - 1) * (double)byte.MaxValue]);
            using var mask = Colors.ToBytes(part);
            mixed = mask.Ifthenelse(blurred, before, blend: true);
        }
        return mixed;
    });

    /// <summary>
    /// Blurs a reduced copy, which is much faster for a large sigma, and scales it to the given size.
    /// </summary>
    public static Image BlurCoarsely(Image image, double sigma, int width, int height)
    {
        const double ReducedSigma = 8;
        var scale = ReducedSigma / sigma;
        using var picture = new WorkingImage(image.Copy(), frames: 1);
        picture.Apply(whole => Resampling.Resize(
            whole, (int)Math.Ceiling(whole.Width * scale), (int)Math.Ceiling(whole.Height * scale)));
        picture.Apply(small => Effects.WithPremultipliedAlpha(small, x => x.Gaussblur(ReducedSigma)));
        picture.Materialize();
        picture.Apply(small => Resampling.Resize(small, width, height, Interpolation.Linear));
        return picture.Image.Copy();
    }

    private static Image Blur(Image image, List<PixelRectangle> regions, double sigma)
    {
        using var blurred = Effects.WithPremultipliedAlpha(image, x => x.Gaussblur(sigma));
        var painted = image.Copy();
        foreach (var region in regions)
        {
            using var before = painted;
            using var part = blurred.ExtractArea(region.X, region.Y, region.Width, region.Height);
            painted = before.Insert(part, region.X, region.Y);
        }
        return painted;
    }

    // Maps an area to output pixels, including partly covered ones. Returns null if the area is outside the output.
    private static PixelRectangle? MapToRegion(WorkingImage picture, SourceArea area)
    {
        var (width, height) = picture.SourceSize;
        var from = new Vector2((float)area.Left * width, (float)area.Top * height);
        var to = from + new Vector2((float)area.Width * width, (float)area.Height * height);
        var corners = Array.ConvertAll<Vector2, Vector2>(
            [from, to, new(from.X, to.Y), new(to.X, from.Y)], corner => Vector2.Transform(corner, picture.FromSource));
        var (first, last) = (corners.Aggregate(Vector2.Min), corners.Aggregate(Vector2.Max));
        var (left, right) = ToPixelRange(first.X, last.X, picture.Width);
        var (top, bottom) = ToPixelRange(first.Y, last.Y, picture.Height);
        return right > left && bottom > top ? new PixelRectangle(left, top, right - left, bottom - top) : null;
    }

    // The margin of 0.001 pixels absorbs floating-point rounding errors.
    private static (int First, int End) ToPixelRange(float first, float end, int side) =>
        ((int)Math.Clamp(Math.Floor(first + 0.001f), 0, side), (int)Math.Clamp(Math.Ceiling(end - 0.001f), 0, side));
}
