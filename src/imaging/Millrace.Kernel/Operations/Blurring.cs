using Millrace.Imaging.Faces;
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
    public static void Apply(WorkingImage picture, BlurAreas blur) => Blur(
        picture,
        blur.Areas.Select(area => new FaceBox(
            (float)area.Left, (float)area.Top, (float)area.Width, (float)area.Height, Confidence: 1)),
        blur.Sigma);

    /// <summary>Blurs the heads of <see cref="WorkingImage.Faces"/>.</summary>
    public static void ApplyToFaces(WorkingImage picture, decimal sigma) =>
        Blur(picture, picture.Faces.Select(face => face.GetHead()), sigma);

    /// <summary>Applies a blur that increases along a gradient.</summary>
    public static Image Apply(Image image, ProgressiveBlur blur) => Effects.WithPremultipliedAlpha(image, sharp =>
    {
        using var way = Gradients.Create(sharp.Width, sharp.Height, blur.Fade);
        var mixed = sharp.Copy();
        for (var step = 1; step <= Steps; step++)
        {
            using var before = mixed;
            using var blurred = GaussianBlur.Apply(sharp, (double)blur.Sigma * step / Steps);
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
        picture.Apply(small => Effects.WithPremultipliedAlpha(small, x => GaussianBlur.Apply(x, ReducedSigma)));
        picture.Materialize();
        picture.Apply(small => Resampling.Resize(small, width, height, Interpolation.Linear));
        return picture.Image.Copy();
    }

    // Partly covered pixels are blurred too.
    private static void Blur(WorkingImage picture, IEnumerable<FaceBox> areas, decimal sigma)
    {
        var (width, height) = (picture.Width, picture.Height);
        var covered = new byte[(long)width * height];
        foreach (var bounds in areas.Select(area => area.GetBounds(picture.FromFractions)))
        {
            var (left, right) = ToPixelRange(bounds.Left, bounds.Right, width);
            var (top, bottom) = ToPixelRange(bounds.Top, bounds.Bottom, height);
            for (var y = top; y < bottom && right > left; y++) covered.AsSpan((y * width) + left, right - left).Fill(1);
        }
        using var mask = Image.NewFromMemoryCopy<byte>(covered, width, height, 1, Enums.BandFormat.Uchar);
        picture.ApplyToFrames(image =>
        {
            using var blurred = Effects.WithPremultipliedAlpha(image, x => GaussianBlur.Apply(x, (double)sigma));
            return mask.Ifthenelse(blurred, image);
        });
    }

    // The margin of 0.001 pixels absorbs floating-point rounding errors.
    private static (int First, int End) ToPixelRange(float first, float end, int side) =>
        ((int)Math.Clamp(Math.Floor(first + 0.001f), 0, side), (int)Math.Clamp(Math.Ceiling(end - 0.001f), 0, side));
}
