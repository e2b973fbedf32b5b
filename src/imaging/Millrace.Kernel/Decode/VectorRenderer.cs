using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using NetVips;
using static Millrace.Kernel.Decode.PdfLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Renders SVG and PDF. Vector images are rendered directly at the target size of the transform, even if that is larger
/// than their declared size.
/// </summary>
internal static unsafe class VectorRenderer
{
    private const uint White = 0xFFFF_FFFF;
    private const int Rgb = 3;

    /// <summary>
    /// Renders an SVG to an uncompressed PNG. librsvg does not run scripts, and it cannot load external resources
    /// because the document has no base URL.
    /// </summary>
    /// <param name="pixelsMax">The maximum number of pixels to render.</param>
    public static byte[] RenderSvg(byte[] bytes, Transform transform, long pixelsMax)
    {
        double scale;
        using (var drawing = Image.SvgloadBuffer(bytes))
        {
            scale = GetScale(transform, drawing.Width, drawing.Height, pixelsMax);
        }
        using var scaled = Image.SvgloadBuffer(bytes, scale: scale);
        return scaled.PngsaveBuffer(compression: 0, keep: Enums.ForeignKeep.None);
    }

    /// <summary>Renders a PDF page on a white background to an uncompressed PNG.</summary>
    /// <param name="number">The zero-based page number.</param>
    /// <param name="pixelsMax">The maximum number of pixels to render.</param>
    public static byte[] RenderPdf(byte[] bytes, int number, Transform transform, long pixelsMax)
    {
        fixed (byte* start = bytes)
        {
            var document = FPDF_LoadMemDocument64(start, (nuint)bytes.Length, 0);
            if (document == 0)
            {
                throw FPDF_GetLastError() == ErrorPassword
                    ? ImageDecodeException.Unsupported("The PDF is password-protected. Save it without a password.")
                    : ImageDecodeException.Damaged("PDF");
            }
            try
            {
                return RenderPage(document, number, transform, pixelsMax);
            }
            finally
            {
                FPDF_CloseDocument(document);
            }
        }
    }

    private static byte[] RenderPage(nint document, int number, Transform transform, long pixelsMax)
    {
        var count = FPDF_GetPageCount(document);
        if (number >= count)
        {
            throw new ImageDecodeException(
                ConversionFailure.TransformImpossible,
                $"Page {number} does not exist. The PDF has {count} page(s), numbered from 0.");
        }
        if (FPDF_GetPageSizeByIndexF(document, number, out var size) == 0 || !(size.Width * size.Height > 0))
            throw ImageDecodeException.Damaged("PDF");
        var page = FPDF_LoadPage(document, number);
        if (page == 0) throw ImageDecodeException.Damaged("PDF");
        try
        {
            var (wide, high) = (Math.Max(1, Math.Round(size.Width)), Math.Max(1, Math.Round(size.Height)));
            var scale = GetScale(transform, (int)wide, (int)high, pixelsMax);
            return RenderPage(
                page, Math.Max(1, (int)Math.Round(wide * scale)), Math.Max(1, (int)Math.Round(high * scale)));
        }
        finally
        {
            FPDF_ClosePage(page);
        }
    }

    private static byte[] RenderPage(nint page, int width, int height)
    {
        var stride = ((width * Rgb) + 3) / 4 * 4;
        var pixels = new byte[(long)stride * height];
        fixed (byte* start = pixels)
        {
            var bitmap = FPDFBitmap_CreateEx(width, height, FormatBgr, start, stride);
            if (bitmap == 0) throw ImageDecodeException.Damaged("PDF");
            _ = FPDFBitmap_FillRect(bitmap, 0, 0, width, height, White);
            FPDF_RenderPageBitmap(bitmap, page, 0, 0, width, height, 0, AnnotatedRgb);
            FPDFBitmap_Destroy(bitmap);
        }
        using var png = new UncompressedPngWriter(width, height, Rgb, 8, EmbeddedMetadata.None);
        for (var y = 0; y < height; y++) png.Add(pixels.AsSpan(y * stride, png.RowBytes));
        return png.Finish();
    }

    /// <summary>
    /// Returns the rendering scale. Trim, crop and zoom values are relative to the size that the document declares, so
    /// the document is rendered at that size if the transform uses them.
    /// </summary>
    private static double GetScale(Transform transform, int width, int height, long pixelsMax)
    {
        var most = Math.Sqrt((double)pixelsMax / ((long)width * height));
        if (transform is not { Trim: null, Crop: null, Zoom: null } || (transform.Width ?? transform.Height) is null)
            return Math.Min(1, most);
        var (_, sides) = DecodeSize.PlanUpright(transform with { Enlarge = true }, width, height);
        return Math.Min(most, Math.Max((double)sides.Width / width, (double)sides.Height / height));
    }
}
