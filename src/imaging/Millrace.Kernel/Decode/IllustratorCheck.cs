using Millrace.Imaging.Formats;
using static Millrace.Kernel.Decode.PdfLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>Recognizes an Illustrator file whose PDF page has only a notice instead of the artwork.</summary>
internal static unsafe class IllustratorCheck
{
    private const string Reason = "The Illustrator file was saved without PDF content. Save it again with the option "
        + "\"Create PDF Compatible File\".";

    private const int CharactersMax = 2_000;
    private const int OpeningLength = 30;
    private const int SentenceLength = 150;

    private static readonly string[] UntranslatedWords = ["Adobe", "Illustrator", "PDF"];

    /// <summary>Returns why the artwork is missing, or null if the file has no such notice.</summary>
    public static string? FindOmission(ReadOnlySpan<byte> file, ImageFormat format)
    {
        if (format != ImageFormat.Pdf || file.IndexOf("/AIPrivateData"u8) < 0) return null;
        return ExternalCodecs.CanRead(format) && IsNotice(ReadFirstPage(file)) ? Reason : null;
    }

    // The notice is in the language of the application, which repeats it to fill the page.
    private static bool IsNotice(string text)
    {
        var sentence = text[..Math.Min(text.Length, SentenceLength)];
        if (!UntranslatedWords.All(word => sentence.Contains(word, StringComparison.Ordinal))) return false;
        if (sentence.Contains("withoutPDFContent", StringComparison.OrdinalIgnoreCase)) return true;
        return text.Length > OpeningLength && text.IndexOf(text[..OpeningLength], 1, StringComparison.Ordinal) > 0;
    }

    // Returns the text without whitespace. The renderer reports a file that cannot be opened.
    private static string ReadFirstPage(ReadOnlySpan<byte> file)
    {
        fixed (byte* start = file)
        {
            var document = FPDF_LoadMemDocument64(start, (nuint)file.Length, 0);
            if (document == 0) return "";
            var page = FPDF_LoadPage(document, 0);
            var text = page == 0 ? "" : PdfTextCheck.ReadText(page, CharactersMax);
            if (page != 0) FPDF_ClosePage(page);
            FPDF_CloseDocument(document);
            return string.Concat(text.Where(letter => !char.IsWhiteSpace(letter)));
        }
    }
}
