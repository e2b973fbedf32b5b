namespace Millrace.Imaging.Transforms;

/// <summary>An image or text drawn on the output.</summary>
/// <param name="Source">
/// <c>upload</c> for the request's multipart field named watermark, <c>sha256:</c> followed by the checksum of that
/// field, or <c>text:</c> followed by the text. The edge replaces <c>upload</c> with the checksum, so that equal
/// transforms produce equal output.
/// </param>
public sealed record Watermark(string Source)
{
    /// <summary>The source value that refers to the request's multipart field named watermark.</summary>
    public const string Upload = "upload";

    /// <summary>The prefix of a source identified by its SHA-256 checksum, in 64 lowercase hex digits.</summary>
    public const string Sha256 = "sha256:";

    /// <summary>The prefix of a text source. The text can contain Pango markup.</summary>
    public const string Text = "text:";

    /// <summary>The maximum text length, in UTF-16 code units.</summary>
    public const int TextLengthMax = 300;

    /// <summary>The maximum number of watermarks in a transform.</summary>
    public const int CountMax = 4;

    /// <summary>Whether the watermark is text, which needs no image data.</summary>
    public bool IsText => Source.StartsWith(Text, StringComparison.Ordinal);

    /// <summary>The position and offsets on the output. Smart gravity is not allowed. Default: center.</summary>
    public Gravity Gravity { get; init; } = Gravity.Center;

    /// <summary>The opacity in percent, from 0.01 to 100. Default: 100.</summary>
    public decimal OpacityPercent { get; init; } = 100;

    /// <summary>
    /// The width as a percentage of the output width, from 1 to 100, or 0 for the original size. The watermark is
    /// reduced if it does not fit.
    /// </summary>
    public int ScalePercent { get; init; }

    /// <summary>The distance from the edges selected by gravity, from 0 to 10,000 device pixels. Default: 0.</summary>
    public int Margin { get; init; }

    /// <summary>
    /// The size that the watermark is scaled up or down to fit, or null to use <see cref="ScalePercent"/>. Any part
    /// outside the output is clipped.
    /// </summary>
    public WatermarkSize? Size { get; init; }

    /// <summary>The gaps between tiles, or null if the watermark is not tiled.</summary>
    public WatermarkGaps? Tiles { get; init; }

    /// <summary>The axes on which the watermark is repeated from edge to edge. Default: none.</summary>
    public Axes Repeat { get; init; }

    /// <summary>The watermark that is drawn after this one, or null.</summary>
    public Watermark? Next { get; init; }

    /// <summary>The clockwise rotation, from 0 to 359 degrees. Default: 0.</summary>
    public int Rotate { get; init; }

    /// <summary>
    /// The sigma of a black shadow behind the watermark, from 0.3 to 100 pixels. Default: 0 (no shadow).
    /// </summary>
    public decimal Shadow { get; init; }

    /// <summary>
    /// The width at which a text wraps before it is scaled, in pixels or as a percentage of the output width. Default:
    /// 0 (no wrapping).
    /// </summary>
    public Extent Wrap { get; init; }
}

/// <summary>
/// The bounding box of a watermark. Each dimension is in device pixels or a percentage of the output size, up to 1000%.
/// A dimension of 0 is unconstrained. If both are 0, the watermark keeps its original size.
/// </summary>
public readonly record struct WatermarkSize(Extent Width, Extent Height);

/// <summary>
/// The horizontal and vertical gaps between watermark tiles, in device pixels or as a percentage of the output size.
/// </summary>
/// <param name="IsChessboard">Whether every second tile is left out, as on a chessboard.</param>
public readonly record struct WatermarkGaps(Extent X, Extent Y, bool IsChessboard = false);
