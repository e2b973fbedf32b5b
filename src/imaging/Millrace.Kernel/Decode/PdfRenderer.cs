using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using NetVips;
using static Millrace.Kernel.Decode.PdfLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>Renders a PDF page, with its annotations and form fields, on white. One point is one pixel.</summary>
internal sealed unsafe class PdfRenderer : VectorRenderer
{
    private const uint White = 0xFFFF_FFFF;
    private const int Rgb = 3;

    // PDFium reads the file in place until the document is closed.
    private GCHandle _file;
    private nint _document;
    private nint _form;
    private nint _page;
    private VectorArea _bounds;

    private PdfRenderer(byte[] bytes) => _file = GCHandle.Alloc(bytes, GCHandleType.Pinned);

    /// <summary>The crop box of the page, after the page's rotation.</summary>
    public override VectorArea Bounds => _bounds;

    public override bool HasAlpha => false;

    public int PageCount => FPDF_GetPageCount(_document);

    /// <summary>The clockwise rotation that the page declares, in degrees.</summary>
    public int Rotation => FPDFPage_GetRotation(_page) * 90;

    /// <param name="page">The zero-based page number.</param>
    public static PdfRenderer Open(byte[] bytes, int page)
    {
        if (!ExternalCodecs.CanRead(ImageFormat.Pdf)) throw ExternalCodecs.CreateUnavailableError(ImageFormat.Pdf);
        var renderer = new PdfRenderer(bytes);
        try
        {
            renderer.LoadDocument(bytes.Length);
            renderer.LoadPage(page);
            return renderer;
        }
        catch
        {
            renderer.Dispose();
            throw;
        }
    }

    public override ImageWarnings FindWarnings() =>
        PdfTextCheck.HasWrongCharacters(_page) ? ImageWarnings.PdfFont : ImageWarnings.None;

    public override void Dispose()
    {
        if (_page != 0 && _form != 0) FORM_OnBeforeClosePage(_page, _form);
        if (_page != 0) FPDF_ClosePage(_page);
        if (_form != 0) FPDFDOC_ExitFormFillEnvironment(_form);
        if (_document != 0) FPDF_CloseDocument(_document);
        if (_file.IsAllocated) _file.Free();
        (_page, _form, _document) = (0, 0, 0);
    }

    protected override Image Draw(VectorWindow window)
    {
        var (fullWidth, fullHeight, (x, y, width, height)) = window;
        var pixels = Allocate(width, height);
        fixed (byte* start = pixels)
        {
            var bitmap = FPDFBitmap_CreateEx(width, height, FormatBgr, start, width * Rgb);
            if (bitmap == 0) throw ImageDecodeException.Damaged("PDF");
            _ = FPDFBitmap_FillRect(bitmap, 0, 0, width, height, White);
            FPDF_RenderPageBitmap(bitmap, _page, -x, -y, fullWidth, fullHeight, 0, AnnotatedRgb);
            if (_form != 0) FPDF_FFLDraw(_form, bitmap, _page, -x, -y, fullWidth, fullHeight, 0, AnnotatedRgb);
            FPDFBitmap_Destroy(bitmap);
        }
        return Image.NewFromMemoryCopy<byte>(pixels, width, height, Rgb, Enums.BandFormat.Uchar);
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

    private void LoadPage(int number)
    {
        if (number >= PageCount)
        {
            throw new ImageDecodeException(
                ConversionFailure.TransformImpossible,
                $"Page {number} does not exist. The PDF has {PageCount} page(s), numbered from 0.");
        }
        _page = FPDF_LoadPage(_document, number);
        if (_page == 0) throw ImageDecodeException.Damaged("PDF");
        if (_form != 0) FORM_OnAfterLoadPage(_page, _form);
        _bounds = new VectorArea(0, 0, FPDF_GetPageWidthF(_page), FPDF_GetPageHeightF(_page));
        if (_bounds is not { Width: > 0 and < int.MaxValue, Height: > 0 and < int.MaxValue })
            throw ImageDecodeException.Damaged("PDF");
    }
}
