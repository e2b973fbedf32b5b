using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Renders text. The sandbox prevents opening font files, so fonts are loaded at startup. They remain usable at any
/// size as long as the resolution does not change.
/// </summary>
internal static class Fonts
{
    private const string Sans = "sans 16";
    private const string Bold = "sans bold 16";

    // A narrow and a wide letter are compared to detect missing fonts. Without fonts, every letter is rendered as a box
    // of the same width.
    private const string Narrow = "i";
    private const string Wide = "W";

    private static bool AreAvailable;

    /// <summary>Loads the fonts that text watermarks can use. Takes about 40 ms.</summary>
    public static void Load()
    {
        // Suppress the warning that Pango logs for every missing glyph.
        Log.SetLogHandler("Pango", Enums.LogLevelFlags.Warning, (_, _, _) => { });
        using var bold = Image.Text(Narrow, font: Bold, rgba: true);
        using var narrow = Image.Text(Narrow, font: Sans, rgba: true);
        using var wide = Image.Text(Wide, font: Sans, rgba: true);
        AreAvailable = narrow.Width != wide.Width;
    }

    /// <summary>Renders text in Pango markup. The default color is black.</summary>
    /// <exception cref="VipsException">
    /// The markup is invalid, the text is too large, or no fonts are installed.
    /// </exception>
    public static Image Render(string markup) => AreAvailable
        ? Image.Text($"<span fallback='false'>{markup}</span>", font: Sans, rgba: true)
        : throw new VipsException("No fonts are installed.");
}
