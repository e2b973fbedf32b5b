namespace Millrace.Imaging.Transforms;

/// <summary>An image or a text laid over the result.</summary>
/// <param name="Source">
/// <c>upload</c>: the part named watermark of the same request; or <c>sha256:</c> and 64 hex digits of its bytes, which
/// is what the edge puts in place of upload so that equal text means equal pixels; or <c>text:</c> and the text itself.
/// </param>
public sealed record Watermark(string Source)
{
    /// <summary>The source that stands for the watermark part of the same request.</summary>
    public const string Upload = "upload";

    /// <summary>What stands before the 64 hex digits, in lower case, of a source known by its bytes.</summary>
    public const string Sha256 = "sha256:";

    /// <summary>What stands before a text, which may have Pango's markup.</summary>
    public const string Text = "text:";

    /// <summary>Longest text, in UTF-16 characters.</summary>
    public const int TextLengthMax = 300;

    /// <summary>Whether it is a text, and needs no bytes.</summary>
    public bool IsText => Source.StartsWith(Text, StringComparison.Ordinal);

    /// <summary>Where it stands on the result, with distances. Default centre; smart is not allowed.</summary>
    public Gravity Gravity { get; init; } = Gravity.Center;

    /// <summary>Opacity in percent, 0.01 to 100, two decimals. Default 100.</summary>
    public decimal OpacityPercent { get; init; } = 100;

    /// <summary>
    /// Width of the watermark in percent of the result's width, 1 to 100; 0: its own size. Less where it does not fit.
    /// </summary>
    public int ScalePercent { get; init; }

    /// <summary>Distance from the edges that gravity names, in device pixels, 0 to 10,000. Default 0.</summary>
    public int Margin { get; init; }

    /// <summary>
    /// The box that it is scaled to, whatever its own size; null: <see cref="ScalePercent"/> says. What then reaches
    /// past the result is cut off.
    /// </summary>
    public MarkSize? Size { get; init; }

    /// <summary>The gaps between the tiles that cover the result; null: there is one.</summary>
    public MarkGaps? Tiles { get; init; }

    /// <summary>Degrees that it is turned clockwise, 0 to 359. Default 0.</summary>
    public int Rotate { get; init; }

    /// <summary>Sigma of a black shadow behind it in pixels, 0.3 to 100, two decimals. Default 0: none.</summary>
    public decimal Shadow { get; init; }
}

/// <summary>The box of a watermark, which it fills with one of its sides.</summary>
/// <param name="Width">In device pixels, or as a share of the result's up to ten times that; 0: any.</param>
/// <param name="Height">As the width; where both are 0, the watermark has its own size.</param>
public readonly record struct MarkSize(Extent Width, Extent Height);

/// <summary>What is left free between the tiles of a watermark.</summary>
/// <param name="X">From left to right, in device pixels, or as a share of the result's width.</param>
/// <param name="Y">From top to bottom.</param>
public readonly record struct MarkGaps(Extent X, Extent Y);
