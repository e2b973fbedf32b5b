using System.Globalization;
using System.Text;

namespace Millrace.Imaging.Formats.Pdf;

/// <summary>
/// Reads the page size of a PDF in points (1/72 inch). One point becomes one pixel unless the transform specifies a
/// size. The size comes from the first uncompressed MediaBox entry; if there is none, US Letter is assumed. The kernel
/// reads the actual page size before rendering.
/// </summary>
internal static class PdfHeader
{
    private const int BoxBytesMax = 100;
    private const int LetterWidth = 612;
    private const int LetterHeight = 792;

    // PDF viewers accept this many bytes before the signature.
    private const int PrefixBytesMax = 1024;

    private static ReadOnlySpan<byte> Signature => "%PDF-"u8;

    /// <summary>
    /// Returns whether the file is a PDF. The signature may follow other bytes, such as a byte order mark or a warning
    /// that a web application printed. Check for all other formats first, because their content can include it.
    /// </summary>
    public static bool Matches(ReadOnlySpan<byte> bytes)
    {
        var start = bytes[..Math.Min(bytes.Length, PrefixBytesMax + Signature.Length)].IndexOf(Signature);
        return start == 0
            || (start > 0 && !UnsupportedFormats.HasSignature(bytes) && StartsDocument(bytes[start..]));
    }

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var (width, height) = FindMediaBox(bytes) ?? (LetterWidth, LetterHeight);
        return ImageHeader.Create(ImageFormat.Pdf, width, height);
    }

    // Distinguishes a PDF from a text that mentions the signature: a version number and an object must follow.
    private static bool StartsDocument(ReadOnlySpan<byte> bytes) =>
        bytes[Signature.Length..] is [>= (byte)'1' and <= (byte)'9', (byte)'.', ..]
        && bytes[..Math.Min(bytes.Length, PrefixBytesMax)].IndexOf(" obj"u8) >= 0;

    private static (long Width, long Height)? FindMediaBox(ReadOnlySpan<byte> bytes)
    {
        var name = bytes.IndexOf("/MediaBox"u8);
        if (name < 0) return null;
        var box = new ByteReader(bytes).Slice(name, BoxBytesMax);
        var (start, end) = (box.IndexOf((byte)'['), box.IndexOf((byte)']'));
        if (start < 0 || end < start) return null;
        var numbers = Encoding.Latin1.GetString(box[(start + 1)..end])
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        var corners = new double[4];
        if (numbers.Length != corners.Length) return null;
        for (var i = 0; i < corners.Length; i++)
        {
            if (!double.TryParse(numbers[i], NumberStyles.Float, CultureInfo.InvariantCulture, out corners[i]))
                return null;
        }
        var (width, height) = (Math.Abs(corners[2] - corners[0]), Math.Abs(corners[3] - corners[1]));
        return width is >= 1 and < int.MaxValue && height is >= 1 and < int.MaxValue
            ? ((long)Math.Ceiling(width), (long)Math.Ceiling(height))
            : null;
    }
}
