using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>
/// Recognizes the steps that add, hide or move content. Unlike a resize or an encoder option, such a step must never be
/// skipped, because the response would show what the URL is meant to hide or mark.
/// </summary>
internal static class ContentEdits
{
    public static bool EditsContent(this ImageUrl url) =>
        url.Transform.EditsContent() || url.Layout is { EditsContent: true };

    public static bool EditsContent(this Transform transform)
    {
        var adds = transform.Watermark is not null;
        var covers = transform.Tones is { Colorize: not null } or { Gradient: not null };
        var blurs = transform is not { Blur: 0, BlurFaces: 0, BlurAreas: null, ProgressiveBlur: null, Pixelate: 0 };
        var cuts = transform is not { Crop: null, FaceCrop: 0, Corners: null };
        var moves = transform is not { Rotate: 0, Tilt: 0, Flip: Flip.None };
        return adds || covers || blurs || cuts || moves;
    }
}
