using System.Globalization;
using System.Security;
using Millrace.Imaging.Svg;
using Millrace.Kernel.Typefaces;
using NetVips;

namespace Millrace.Kernel.Svg;

/// <summary>Measures and draws text with Pango, which librsvg uses too. One instance serves one file.</summary>
internal sealed class SvgFonts : ISvgFonts
{
    private const int Size = 128;
    private const int Dpi = 72;

    // Cairo cannot draw a longer text at this size, so it is measured in parts.
    private const int PartLength = 64;

    private readonly Dictionary<(string Text, SvgFont Font), int> _widths = [];

    public string? FindMissing(string text) => FontCoverage.FindMissing(text);

    // libvips crops an image to its ink, so bars enclose the text.
    public double Measure(string text, SvgFont font)
    {
        if (InstalledFonts.Fingerprint is null) return 0;
        var width = text.EnumerateRunes().Chunk(PartLength)
            .Sum(part => GetInkWidth($"|{string.Concat(part)}|", font) - GetInkWidth("||", font));
        return (double)width / Size;
    }

    public SvgEmoji? DrawEmoji(string character)
    {
        if (InstalledFonts.Fingerprint is null || character.Length > PartLength) return null;
        try
        {
            // Only a glyph with colors of its own has other colors than that of the text.
            using var image = Draw($"<span color='#00f'>{Escape(character)}</span>");
            using var redAndGreen = image.ExtractBand(0, n: 2);
            if (redAndGreen.Max() == 0) return null;
            return new(image.PngsaveBuffer(compression: 1), (double)image.Width / Size, (double)image.Height / Size);
        }
        catch (VipsException)
        {
            // libvips rejects a text without ink, such as a variation selector after a space.
            return null;
        }
    }

    private int GetInkWidth(string text, SvgFont font)
    {
        if (_widths.TryGetValue((text, font), out var known)) return known;
        var families = string.Join(',', font.Families.Split(',').Select(family => family.Trim(' ', '"', '\'')));
        var style = font.IsItalic ? "italic" : "normal";
        var markup = string.Create(
            CultureInfo.InvariantCulture,
            $"<span face='{Escape(families)}' weight='{font.Weight}' style='{style}'>{Escape(text)}</span>");
        using var image = Draw(markup);
        return _widths[(text, font)] = image.Width;
    }

    private static string Escape(string text) => SecurityElement.Escape(text);

    private static Image Draw(string markup) =>
        Image.Text(markup, font: FormattableString.Invariant($"sans {Size}"), dpi: Dpi, rgba: true);
}
