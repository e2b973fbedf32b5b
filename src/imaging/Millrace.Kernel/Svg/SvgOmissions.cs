using Millrace.Imaging.Conversions;
using Millrace.Imaging.Svg;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Svg;

/// <summary>Decides whether the gaps of a drawing are visible, by rendering their placeholders in two colors.</summary>
internal static class SvgOmissions
{
    private const int Side = 256;
    private const ImageWarnings MayHideAll = ImageWarnings.SvgCss | ImageWarnings.SvgAnimation;

    /// <summary>Returns the reason of a visible gap, or null if there is none.</summary>
    /// <param name="document">A normalized document, which is modified.</param>
    /// <param name="matters">Selects the reasons to check.</param>
    public static string? Find(SvgDocument document, Predicate<string> matters)
    {
        var bounds = new VectorArea(0, 0, document.Size.Width, document.Size.Height);
        var mayBeBlank = (document.Warnings & MayHideAll) != ImageWarnings.None && matters(SvgGap.Blank);
        var isBlank = mayBeBlank && !Render(document.ToBytes(), bounds).AsSpan().ContainsAnyExcept((byte)0);
        return FindGap(document, bounds, matters) ?? (isBlank ? SvgGap.Blank : null);
    }

    private static string? FindGap(SvgDocument document, VectorArea bounds, Predicate<string> matters)
    {
        document.Gaps.RemoveAll(gap => !matters(gap.Reason));
        if (document.Gaps.Count == 0) return null;
        var placeholders = new SvgPlaceholders(document);
        return placeholders.Reasons.Find(reason =>
        {
            var black = Render(placeholders.Paint(reason, isWhite: false), bounds);
            var white = Render(placeholders.Paint(reason, isWhite: true), bounds);
            return !black.AsSpan().SequenceEqual(white);
        });
    }

    private static byte[] Render(byte[] drawing, VectorArea bounds)
    {
        var window = new VectorWindow(Side, Side, new(0, 0, Side, Side));
        using var image = SvgRenderer.Load(new SvgViewport(drawing, bounds).Show(window));
        return image.WriteToMemory<byte>();
    }
}
