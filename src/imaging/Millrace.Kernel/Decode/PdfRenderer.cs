using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using NetVips;
using static Millrace.Kernel.Decode.PdfLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Renders PDF pages below each other, with their annotations and form fields, on white. One point is one pixel.
/// </summary>
internal sealed unsafe class PdfRenderer : VectorRenderer
{
    private const uint White = 0xFFFF_FFFF;
    private const int Rgb = 3;

    private readonly List<(nint Handle, VectorArea Area)> _pages = [];

    // PDFium reads the file in place until the document is closed.
    private GCHandle _file;
    private nint _document;
    private nint _form;
    private VectorArea _bounds;

    private PdfRenderer(byte[] bytes) => _file = GCHandle.Alloc(bytes, GCHandleType.Pinned);

    /// <summary>The area around the crop boxes of the pages, after their rotation.</summary>
    public override VectorArea Bounds => _bounds;

    public override bool HasAlpha => false;

    public int PageCount => FPDF_GetPageCount(_document);

    /// <summary>The clockwise rotation that the first page declares, in degrees.</summary>
    public int Rotation => FPDFPage_GetRotation(_pages[0].Handle) * 90;

    /// <param name="page">The zero-based number of the first page.</param>
    /// <param name="pages">The maximum number of pages.</param>
    public static PdfRenderer Open(byte[] bytes, int page, int pages)
    {
        if (!ExternalCodecs.CanRead(ImageFormat.Pdf)) throw ExternalCodecs.CreateUnavailableError(ImageFormat.Pdf);
        var renderer = new PdfRenderer(bytes);
        try
        {
            renderer.LoadDocument(bytes.Length);
            renderer.LoadPages(page, pages);
            return renderer;
        }
        catch
        {
            renderer.Dispose();
            throw;
        }
    }

    public override ImageWarnings FindWarnings() =>
        _pages.Exists(page => PdfTextCheck.HasWrongCharacters(page.Handle))
            ? ImageWarnings.PdfFont
            : ImageWarnings.None;

    public override void Dispose()
    {
        foreach (var (page, _) in _pages)
        {
            if (_form != 0) FORM_OnBeforeClosePage(page, _form);
            FPDF_ClosePage(page);
        }
        _pages.Clear();
        if (_form != 0) FPDFDOC_ExitFormFillEnvironment(_form);
        if (_document != 0) FPDF_CloseDocument(_document);
        if (_file.IsAllocated) _file.Free();
        (_form, _document) = (0, 0);
    }

    protected override Image Draw(VectorWindow window)
    {
        var (width, height) = (window.Region.Width, window.Region.Height);
        var pixels = Allocate(width, height);
        fixed (byte* start = pixels)
        {
            var bitmap = FPDFBitmap_CreateEx(width, height, FormatBgr, start, width * Rgb);
            if (bitmap == 0) throw ImageDecodeException.Damaged("PDF");
            _ = FPDFBitmap_FillRect(bitmap, 0, 0, width, height, White);
            foreach (var (page, area) in _pages) DrawPage(bitmap, page, area, window);
            FPDFBitmap_Destroy(bitmap);
        }
        return Image.NewFromMemoryCopy<byte>(pixels, width, height, Rgb, Enums.BandFormat.Uchar);
    }

    private void DrawPage(nint bitmap, nint page, VectorArea area, VectorWindow window)
    {
        var (across, down) = (window.FullWidth / _bounds.Width, window.FullHeight / _bounds.Height);
        var (top, bottom) = ((int)Math.Round(area.Y * down), (int)Math.Round((area.Y + area.Height) * down));
        var (x, y) = (-window.Region.X, top - window.Region.Y);
        var (width, height) = ((int)Math.Round(area.Width * across), bottom - top);
        if (y >= window.Region.Height || y + height <= 0) return;
        FPDF_RenderPageBitmap(bitmap, page, x, y, width, height, 0, AnnotatedRgb);
        if (_form != 0) FPDF_FFLDraw(_form, bitmap, page, x, y, width, height, 0, AnnotatedRgb);
    }

    private static byte[] Allocate(int width, int height)
    {
        try
        {
            return new byte[(long)width * height * Rgb];
        }
        catch (Exception exception) when (exception is OutOfMemoryException or OverflowException)
        {
            throw ImageDecodeException.OutOfMemory();
        }
    }

    private void LoadDocument(int length)
    {
        _document = FPDF_LoadMemDocument64((byte*)_file.AddrOfPinnedObject(), (nuint)length, 0);
        if (_document == 0)
        {
            throw FPDF_GetLastError() == ErrorPassword
                ? ImageDecodeException.Unsupported("The PDF is password-protected. Save it without a password.")
                : ImageDecodeException.Damaged("PDF");
        }
        _form = OpenForm(_document);
    }

    private void LoadPages(int first, int count)
    {
        if (first >= PageCount)
        {
            throw new ImageDecodeException(
                ConversionFailure.TransformImpossible,
                $"Page {first} does not exist. The PDF has {PageCount} page(s), numbered from 0.");
        }
        for (var number = first; number < Math.Min(first + count, PageCount); number++) LoadPage(number);
    }

    private void LoadPage(int number)
    {
        var page = FPDF_LoadPage(_document, number);
        if (page == 0) throw ImageDecodeException.Damaged("PDF");
        if (_form != 0) FORM_OnAfterLoadPage(page, _form);
        var area = new VectorArea(0, _bounds.Height, FPDF_GetPageWidthF(page), FPDF_GetPageHeightF(page));
        _pages.Add((page, area));
        _bounds = new(0, 0, Math.Max(_bounds.Width, area.Width), area.Y + area.Height);
        if (area is not { Width: > 0 and < int.MaxValue, Height: > 0 } || _bounds.Height >= int.MaxValue)
            throw ImageDecodeException.Damaged("PDF");
    }
}
