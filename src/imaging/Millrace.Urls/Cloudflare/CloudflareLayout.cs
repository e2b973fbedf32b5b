using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Cloudflare;

/// <summary>The options of a Cloudflare URL that depend on the source's dimensions.</summary>
internal sealed record CloudflareLayout : ISourceLayout
{
    public static CloudflareLayout None { get; } = new();

    /// <summary>The number of pixels to remove from each side, before multiplying by <see cref="Dpr"/>.</summary>
    public Padding Trim { get; init; }

    /// <summary>The maximum width that remains after trimming, or 0 for no limit.</summary>
    public int TrimWidth { get; init; }

    public int TrimHeight { get; init; }

    public decimal Dpr { get; init; } = 1;

    /// <summary>Whether the fit mode is <c>scale-up</c>, which never reduces the image.</summary>
    public bool OnlyEnlarges { get; init; }

    bool ISourceLayout.EditsContent => Trims();

    public bool Trims() => Trim != default || TrimWidth > 0 || TrimHeight > 0;

    public Transform Apply(Transform transform, int width, int height)
    {
        if (Trims())
        {
            (var x, width) = GetRange(width, Trim.Left, Trim.Right, TrimWidth);
            (var y, height) = GetRange(height, Trim.Top, Trim.Bottom, TrimHeight);
            // The kernel reports a crop area that starts outside the image.
            transform = transform with { Crop = SourceLayouts.ToCrop(new(x, y, width, height)) };
        }
        if (transform.Rotate is 90 or 270) (width, height) = (height, width);
        return OnlyEnlarges && (width >= transform.Width || height >= transform.Height)
            ? transform with { Width = null, Height = null }
            : transform;
    }

    // If nothing remains, the range starts at the end of the side.
    private (int Start, int Length) GetRange(int side, int before, int after, int lengthMax)
    {
        var length = Math.Min(side - Scale(before) - Scale(after), lengthMax > 0 ? Scale(lengthMax) : side);
        return length > 0 ? (Scale(before), length) : (side, 1);
    }

    private int Scale(int pixels) => (int)Math.Round(pixels * Dpr, MidpointRounding.AwayFromZero);
}
