using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>What the options of a URL have said of its watermark so far.</summary>
internal struct MarkDraft()
{
    /// <summary>What the server's watermarks have at most.</summary>
    public double OpacityMax = 1;

    /// <summary>0: there is none.</summary>
    public double Opacity;

    /// <summary>With offsets; in tiles, these are the gaps.</summary>
    public Gravity Position = Gravity.Center;

    public bool IsTiled;

    /// <summary>0: by <see cref="Width"/> and <see cref="Height"/>, or its own size.</summary>
    public double Scale;

    public int Width;
    public int Height;
    public int Rotate;
    public decimal Shadow;
    public string? Url;
    public string? Text;

    /// <summary>The watermark; null: there is none.</summary>
    public readonly Watermark? Make()
    {
        var percent = decimal.Round((decimal)(Opacity * OpacityMax * 100), 2);
        return percent == 0 ? null : new Watermark(Text is null ? Watermark.Upload : Watermark.Text + Text)
        {
            OpacityPercent = percent,
            Gravity = IsTiled ? Gravity.Center : Position,
            Tiles = IsTiled ? new MarkGaps(Gap(Position.OffsetX), Gap(Position.OffsetY)) : null,
            Size = Scale > 0 ? new MarkSize(Share(Scale), Share(Scale)) : new MarkSize(new(Width), new(Height)),
            Rotate = ((Rotate % 360) + 360) % 360,
            Shadow = Shadow,
        };
    }

    private static Extent Gap(Extent offset) => offset.Value > 0 ? offset : default;

    private static Extent Share(double part) =>
        new(Math.Max(1, (int)Math.Round(part * Geometry.Whole)), IsShare: true);
}
