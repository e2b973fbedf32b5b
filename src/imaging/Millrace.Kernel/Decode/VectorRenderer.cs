using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>An open SVG drawing or PDF page, of which any region can be rendered at any resolution.</summary>
internal abstract class VectorRenderer : IDisposable
{
    // The renderers use fixed-point and single-precision coordinates, which are inexact beyond this size.
    private const int FullSideMax = 8_000_000;

    /// <summary>The size that the image declares, at the origin.</summary>
    public abstract VectorArea Bounds { get; }

    /// <summary>Whether the rendered image has an alpha channel.</summary>
    public abstract bool HasAlpha { get; }

    /// <summary>Returns the features of the image that cannot be rendered.</summary>
    public virtual ImageWarnings FindWarnings() => ImageWarnings.None;

    /// <summary>Opens a file in a format for which <see cref="ImageFormats.IsVector"/> is true.</summary>
    /// <param name="page">The zero-based page number of a PDF.</param>
    /// <param name="pages">The maximum number of pages, which are stacked vertically.</param>
    /// <exception cref="VipsException">The file cannot be read, or the page does not exist.</exception>
    public static VectorRenderer Open(byte[] bytes, ImageFormat format, int page, int pages = 1) =>
        format == ImageFormat.Pdf ? PdfRenderer.Open(bytes, page, pages) : SvgRenderer.Open(bytes);

    /// <summary>Renders a window in 8-bit sRGB. The result remains valid after this instance is disposed.</summary>
    /// <exception cref="VipsException">The image cannot be rendered.</exception>
    public Image Render(VectorWindow window)
    {
        if (Math.Max(window.FullWidth, window.FullHeight) > FullSideMax)
        {
            throw new ImageDecodeException(
                ConversionFailure.TransformImpossible,
                FormattableString.Invariant($"The whole image would be scaled to more than {FullSideMax:N0} pixels ")
                + "per side. Select a larger area or request a smaller size.");
        }
        using var image = Draw(window);
        return image.Copy(
            interpretation: Enums.Interpretation.Srgb, xres: Vips.DefaultResolution, yres: Vips.DefaultResolution,
            xoffset: 0, yoffset: 0);
    }

    public abstract void Dispose();

    protected abstract Image Draw(VectorWindow window);
}
