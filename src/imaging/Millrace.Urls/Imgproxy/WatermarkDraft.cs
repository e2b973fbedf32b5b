using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>The watermark option values collected while parsing a URL.</summary>
internal struct WatermarkDraft()
{
    /// <summary>The server's base watermark opacity, which multiplies <see cref="Opacity"/>.</summary>
    public double OpacityMax = 1;

    /// <summary>The opacity, from 0 to 1. A value of 0 disables the watermark.</summary>
    public double Opacity;

    /// <summary>The position and offsets. For a tiled watermark, the offsets are the gaps between tiles.</summary>
    public Gravity Position = Gravity.Center;

    public bool IsTiled;
    public bool IsChessboard;

    /// <summary>
    /// The size as a fraction of the image size. If 0, <see cref="Width"/> and <see cref="Height"/> apply, or the
    /// watermark keeps its original size.
    /// </summary>
    public double Scale;

    public int Width;
    public int Height;
    public int Rotate;
    public decimal Shadow;
    public string? Url;
    public string? Text;

    /// <summary>Builds the watermark, or returns null if the effective opacity is 0.</summary>
    public readonly Watermark? Build()
    {
        var percent = decimal.Round((decimal)(Opacity * OpacityMax * 100), 2);
        return percent == 0 ? null : new Watermark(Text is null ? Watermark.Upload : Watermark.Text + Text)
        {
            OpacityPercent = percent,
            Gravity = IsTiled ? Gravity.Center : Position,
            Tiles = IsTiled ? new WatermarkGaps(ToGap(Position.OffsetX), ToGap(Position.OffsetY), IsChessboard) : null,
            Size = Scale > 0
                ? new WatermarkSize(ToFraction(Scale), ToFraction(Scale))
                : new WatermarkSize(new(Width), new(Height)),
            Rotate = ((Rotate % 360) + 360) % 360,
            Shadow = Shadow,
        };
    }

    private static Extent ToGap(Extent offset) => offset.Value > 0 ? offset : default;

    private static Extent ToFraction(double part) =>
        new(Math.Max(1, (int)Math.Round(part * Geometry.FullScale)), IsShare: true);
}
