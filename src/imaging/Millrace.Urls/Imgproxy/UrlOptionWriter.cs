using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>The URL options that correspond to a transform.</summary>
/// <param name="Options">The options in URL syntax, such as <c>w:300</c>.</param>
/// <param name="Unsupported">The names of the transform parameters that the options do not reproduce.</param>
public sealed record WrittenUrlOptions(IReadOnlyList<string> Options, IReadOnlyList<string> Unsupported);

/// <summary>
/// Translates a transform into the options of an image URL. The options are parsed again and compared with the
/// transform, so a parameter that URLs cannot express is reported instead of being dropped silently.
/// </summary>
public static class UrlOptionWriter
{
    private static readonly ImageFormat[] CommonFormats =
        [ImageFormat.Jpeg, ImageFormat.Png, ImageFormat.Webp, ImageFormat.Avif];

    /// <param name="transform">A canonical transform from <see cref="TransformParser"/>.</param>
    /// <param name="overridesFocalPoint">Whether a centered crop must stay centered if there is a focal point.</param>
    public static WrittenUrlOptions Write(Transform transform, bool overridesFocalPoint = false)
    {
        var equivalent = ToUrlTerms(transform);
        var written = TurnedCrop.FromSource(equivalent);
        string[] options = [.. UrlOptionSyntax.Write(CanonicalTransform.Normalize(written))];
        var isCentered = transform.Gravity == Gravity.Center && transform.CropGravity is null;
        if (overridesFocalPoint && isCentered && FocalPoint.CanAffect(transform)) options = [.. options, "g:ce"];
        return new(options, FindDifferences(equivalent, options));
    }

    // Replaces the parameters that URLs express in another way, and applies the defaults in which URLs differ.
    private static Transform ToUrlTerms(Transform t)
    {
        if (t.Grayscale) t = t with { Grayscale = false, Tones = (t.Tones ?? Tones.None) with { Saturation = 0 } };
        if (t.Crop is { X: { } x, Y: { } y } crop)
        {
            t = t with
            {
                Crop = crop with { X = null, Y = null },
                CropGravity = new Gravity(GravityKind.Point, 0, 0) { OffsetX = x, OffsetY = y },
            };
        }
        return CanonicalTransform.Normalize(t with
        {
            // The two modes differ only if the target is larger than the source and enlarge is not set.
            Fit = t.Fit == Fit.Fill ? Fit.Stretch : t.Fit,
            Centering = Centering.Imgproxy,
            Metadata = t.Metadata == MetadataPolicy.Strip ? MetadataPolicy.Copyright : t.Metadata,
            TrimDenoise = true,
            TrimAnimations = false,
            KeepsDepth = t.KeepsDepth || t.KeepsHdr,
            KeepsHdr = t.KeepsDepth || t.KeepsHdr,
            Watermark = t.Watermark is { } mark ? ToUrlTerms(mark) : null,
        });
    }

    private static Watermark ToUrlTerms(Watermark mark)
    {
        var scale = mark.ScalePercent == 0 ? default : new Extent(mark.ScalePercent * 100, IsShare: true);
        var gravity = mark.Margin == 0 ? mark.Gravity : mark.Gravity with
        {
            OffsetX = mark.Gravity.X == Gravity.Center.X ? default : new Extent(mark.Margin),
            OffsetY = mark.Gravity.Y == Gravity.Center.Y ? default : new Extent(mark.Margin),
        };
        return mark with { Gravity = gravity, Margin = 0, ScalePercent = 0, Size = mark.Size ?? new(scale, scale) };
    }

    private static string[] FindDifferences(Transform expected, string[] options)
    {
        // The format is left out of the comparison, because the URL's encoder options depend on the chosen format.
        var path = string.Concat(options.Where(option => option != UrlOptionSyntax.AutoFormat).Select(o => "/" + o));
        var parsed = ImageUrlReader.Read($"/unsafe{path}/plain/local:///image", ImageUrlRules.Default);
        if (!parsed.IsSuccess) return [parsed.Error.Option];
        var url = parsed.Value;
        ImageFormat[] formats = url.Format is { } named ? [named] : CommonFormats;
        var pairs = formats
            .Select(format => (CanonicalTransform.WithFormat(expected, format), url.GetTransformFor(format))).ToList();
        return
        [
            .. TransformParameters.Accepted
                .Where(parameter => pairs.Exists(pair => parameter.Write(pair.Item1) != parameter.Write(pair.Item2)))
                .Select(parameter => parameter.Name),
        ];
    }
}
