using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>Bindings for PDFium (fpdfview.h and fpdf_formfill.h), built without JavaScript and XFA.</summary>
internal static unsafe partial class PdfLibrary
{
    public const int ErrorPassword = 4;
    public const int FormatBgr = 2;

    /// <summary>Rendering flags that include annotations and select RGB byte order.</summary>
    public const int AnnotatedRgb = 0x01 | 0x10;

    private const string Library = "pdfium";

    // FPDF_FORMFILLINFO is a version number followed by fewer than this many callbacks.
    private const int FormCallbacksMax = 64;

    // PDFium keeps this pointer. All callbacks are null, because nothing interacts with the form.
    private static readonly int* FormCallbacks = (int*)NativeMemory.AllocZeroed(FormCallbacksMax, (nuint)sizeof(nint));

    /// <summary>Initializes PDFium. Must be called before the sandbox blocks file access.</summary>
    /// <param name="fontDirectories">Where to look for fonts that a PDF does not embed.</param>
    public static void Load(IReadOnlyList<string> fontDirectories)
    {
        // The list ends with a null pointer. It is never freed, because PDFium may keep it.
        var list = (nint*)NativeMemory.AllocZeroed((nuint)fontDirectories.Count + 1, (nuint)sizeof(nint));
        for (var i = 0; i < fontDirectories.Count; i++) list[i] = Marshal.StringToCoTaskMemUTF8(fontDirectories[i]);
        var settings = new Settings { Version = 2, FontFolders = list };
        FPDF_InitLibraryWithConfig(in settings);
        PdfFonts.Install();
    }

    /// <summary>Creates the environment without which PDFium does not draw form fields. Returns 0 on failure.</summary>
    public static nint OpenForm(nint document)
    {
        *FormCallbacks = 1;
        return FPDFDOC_InitFormFillEnvironment(document, FormCallbacks);
    }

    [LibraryImport(Library)]
    private static partial nint FPDFDOC_InitFormFillEnvironment(nint document, int* callbacks);

    [LibraryImport(Library)]
    public static partial void FPDFDOC_ExitFormFillEnvironment(nint form);

    [LibraryImport(Library)]
    public static partial void FORM_OnAfterLoadPage(nint page, nint form);

    [LibraryImport(Library)]
    public static partial void FORM_OnBeforeClosePage(nint page, nint form);

    [LibraryImport(Library)]
    public static partial void FPDF_FFLDraw(
        nint form, nint bitmap, nint page, int left, int top, int width, int height, int rotate, int flags);

    [LibraryImport(Library)]
    private static partial void FPDF_InitLibraryWithConfig(in Settings settings);

    [LibraryImport(Library)]
    public static partial nint FPDF_LoadMemDocument64(byte* bytes, nuint size, nint password);

    [LibraryImport(Library)]
    public static partial nuint FPDF_GetLastError();

    [LibraryImport(Library)]
    public static partial int FPDF_GetPageCount(nint document);

    [LibraryImport(Library)]
    public static partial float FPDF_GetPageWidthF(nint page);

    [LibraryImport(Library)]
    public static partial float FPDF_GetPageHeightF(nint page);

    [LibraryImport(Library)]
    public static partial int FPDFPage_GetRotation(nint page);

    [LibraryImport(Library)]
    public static partial nint FPDF_LoadPage(nint document, int page);

    [LibraryImport(Library)]
    public static partial void FPDF_ClosePage(nint page);

    [LibraryImport(Library)]
    public static partial void FPDF_CloseDocument(nint document);

    [LibraryImport(Library)]
    public static partial nint FPDFBitmap_CreateEx(int width, int height, int format, byte* buffer, int stride);

    [LibraryImport(Library)]
    public static partial int FPDFBitmap_FillRect(nint bitmap, int left, int top, int width, int height, uint color);

    [LibraryImport(Library)]
    public static partial void FPDFBitmap_Destroy(nint bitmap);

    [LibraryImport(Library)]
    public static partial void FPDF_RenderPageBitmap(
        nint bitmap, nint page, int left, int top, int width, int height, int rotate, int flags);

    /// <summary>The leading fields of FPDF_LIBRARY_CONFIG, version 2.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Settings
    {
        public int Version;
        public nint* FontFolders;
        public nint ScriptEngine;
        public uint ScriptSlot;
    }
}
