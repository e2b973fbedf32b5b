namespace Millrace.Imaging.Svg;

/// <summary>What the rewriting of text needs to know about the installed fonts.</summary>
public interface ISvgFonts
{
    /// <summary>Returns a message about a letter that no font has, or null if none is missing.</summary>
    string? FindMissing(string text);

    /// <summary>Returns the width of a line of text in multiples of the font size.</summary>
    double Measure(string text, SvgFont font);

    /// <summary>Returns a character's picture, or null if the character has no colors of its own.</summary>
    SvgEmoji? DrawEmoji(string character);
}

/// <param name="Families">A list of font families in the syntax of CSS.</param>
public readonly record struct SvgFont(string Families, int Weight, bool IsItalic);

/// <summary>A PNG image and its size in multiples of the font size.</summary>
public sealed record SvgEmoji(byte[] Png, double Width, double Height);
