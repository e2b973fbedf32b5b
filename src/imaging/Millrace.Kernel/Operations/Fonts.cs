using Millrace.Kernel.Typefaces;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Renders the text of watermarks.</summary>
internal static class Fonts
{
    private const string Sans = "sans 16";

    /// <summary>Makes fontconfig read its configuration and index the fonts, which the sandbox would prevent.</summary>
    public static void Load()
    {
        // Suppress the warning that Pango logs for every missing glyph.
        Log.SetLogHandler("Pango", Enums.LogLevelFlags.Warning, (_, _, _) => { });
        using var sample = Image.Text("W", font: Sans, rgba: true);
    }

    /// <summary>Renders text in Pango markup. The default color is black.</summary>
    /// <exception cref="VipsException">
    /// The markup is invalid, the text is too large, or no fonts are installed.
    /// </exception>
    public static Image Render(string markup) => InstalledFonts.Fingerprint is not null
        ? Image.Text(markup, font: Sans, rgba: true)
        : throw new VipsException("No fonts are installed.");
}
