using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Draws texts. Fonts are files, which a kernel can no longer open once it serves: those that were used before stay
/// open, in any size, as long as the resolution stays the same.
/// </summary>
internal static class Fonts
{
    private const string Sans = "sans 16";
    private const string Bold = "sans bold 16";

    // Without fonts, letters are boxes of one width.
    private const string Narrow = "i";
    private const string Wide = "W";

    private static bool AreThere;

    /// <summary>Opens the fonts that texts may have; takes 40 ms.</summary>
    public static void Load()
    {
        // It would tell of each box that stands for a letter that the font has not.
        Log.SetLogHandler("Pango", Enums.LogLevelFlags.Warning, (_, _, _) => { });
        using var bold = Image.Text(Narrow, font: Bold, rgba: true);
        using var narrow = Image.Text(Narrow, font: Sans, rgba: true);
        using var wide = Image.Text(Wide, font: Sans, rgba: true);
        AreThere = narrow.Width != wide.Width;
    }

    /// <summary>Draws a text in Pango's markup, black where that names no colour.</summary>
    /// <exception cref="VipsException">The markup is wrong, the text too large, or there are no fonts.</exception>
    public static Image Write(string markup) => AreThere
        ? Image.Text($"<span fallback='false'>{markup}</span>", font: Sans, rgba: true)
        : throw new VipsException("There are no fonts.");
}
