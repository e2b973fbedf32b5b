using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Typefaces;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Renders the text of watermarks.</summary>
internal static class Fonts
{
    private const string Sans = "sans 16";
    private const int Dpi = 72;

    // Limits for enlarged text. Cairo cannot draw on a surface with more than 32,767 pixels per side.
    private const double SideMax = 16_000;
    private const double PixelsMax = 25_000_000;

    // Text is oversampled three times up to this size, and less beyond it.
    private const double OversampledPixels = 1_000_000;

    /// <summary>Makes fontconfig read its configuration and index the fonts, which the sandbox would prevent.</summary>
    public static void Load()
    {
        // Suppress the warning that Pango logs for every missing glyph.
        Log.SetLogHandler("Pango", Enums.LogLevelFlags.Warning, (_, _, _) => { });
        using var sample = Image.Text("W", font: Sans, rgba: true);
        ThaiWords.Load();
    }

    /// <summary>Returns whether the texts of a transform have letters that no font has.</summary>
    /// <exception cref="ImageDecodeException">Letters are missing, and the transform does not accept that.</exception>
    public static bool LacksLetters(Transform transform)
    {
        var reason = transform.GetWatermarks().Where(watermark => watermark.IsText)
            .Select(watermark => TextMarkup.GetPlainText(watermark.Source[Watermark.Text.Length..]))
            .Select(FontCoverage.FindMissing).FirstOrDefault(each => each is not null);
        return Omissions.Accept(reason, transform, ConversionFailure.WatermarkUnreadable);
    }

    /// <summary>Renders text in Pango markup. The default color is black.</summary>
    /// <exception cref="VipsException">
    /// The markup is invalid, the text is too large, or no fonts are installed.
    /// </exception>
    public static Image Render(string markup, TextBox? box, double scale = 1)
    {
        if (InstalledFonts.Fingerprint is null) throw new VipsException("No fonts are installed.");
        // Pango scales font sizes with the resolution, but not letter spacing.
        var text = TextMarkup.Prepare(WatermarkMarkup.ScaleSpacing(markup, scale), wraps: box is not null);
        var dpi = (int)Math.Ceiling(Dpi * scale);
        if (box is null) return Image.Text(text, font: Sans, dpi: dpi, rgba: true);
        var width = (int)Math.Min((double)box.Width * dpi / Dpi, SideMax);
        return Image.Text(
            text, font: Sans, dpi: dpi, rgba: true, width: width, align: box.Align, wrap: Enums.TextWrap.WordChar);
    }

    /// <summary>
    /// Returns the scale at which to render text that is then resized to a target width. The rendered width is not
    /// exactly predictable, and resizing by a factor near 1 blurs edges, so the text is oversampled.
    /// </summary>
    /// <param name="width">The width of the text at a scale of 1.</param>
    /// <param name="height">The height of the text at a scale of 1.</param>
    public static double GetScale(int width, int height, int targetWidth)
    {
        var exact = (double)targetWidth / width;
        var pixels = (double)width * height;
        var preferred = Math.Clamp(Math.Sqrt(OversampledPixels / pixels), exact * 1.2, exact * 3);
        var most = Math.Min(SideMax / Math.Max(Math.Max(width, height), 16), Math.Sqrt(PixelsMax / pixels));
        return Math.Max(1, Math.Min(preferred, most));
    }
}

/// <summary>The width in which a text wraps, in pixels at a scale of 1, and the alignment of its lines.</summary>
internal sealed record TextBox(int Width, Enums.Align Align);
