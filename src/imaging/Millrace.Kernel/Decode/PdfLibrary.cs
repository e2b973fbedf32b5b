using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>What is used of PDFium (fpdfview.h), built without scripts and forms.</summary>
internal static unsafe partial class PdfLibrary
{
    public const int ErrorPassword = 4;
    public const int FormatBgr = 2;

    /// <summary>Draws annotations; red comes before blue.</summary>
    public const int AnnotatedRgb = 0x01 | 0x10;

    private const string Library = "pdfium";

    /// <summary>Starts it. Before the sandbox shuts: it may look for nothing later.</summary>
    public static void Load()
    {
        // No folder of fonts: what a file does not embed is drawn in those that PDFium has in itself.
        nint none = 0;
        var settings = new Settings { Version = 2, FontFolders = &none };
        FPDF_InitLibraryWithConfig(in settings);
    }

    [LibraryImport(Library)]
    private static partial void FPDF_InitLibraryWithConfig(in Settings settings);

    [LibraryImport(Library)]
    public static partial nint FPDF_LoadMemDocument64(byte* bytes, nuint size, nint password);

    [LibraryImport(Library)]
    public static partial nuint FPDF_GetLastError();

    [LibraryImport(Library)]
    public static partial int FPDF_GetPageCount(nint document);

    [LibraryImport(Library)]
    public static partial int FPDF_GetPageSizeByIndexF(nint document, int page, out Size size);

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

    /// <summary>FS_SIZEF, in points.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly struct Size
    {
        public readonly float Width;
        public readonly float Height;
    }

    /// <summary>The beginning of FPDF_LIBRARY_CONFIG, as version 2 has it.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Settings
    {
        public int Version;
        public nint* FontFolders;
        public nint ScriptEngine;
        public uint ScriptSlot;
    }
}
