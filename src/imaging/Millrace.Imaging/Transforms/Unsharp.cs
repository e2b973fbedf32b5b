namespace Millrace.Imaging.Transforms;

/// <summary>How pixels are mixed where an image is scaled.</summary>
public enum Interpolation
{
    /// <summary>Sharp and smooth: six pixels wide.</summary>
    Lanczos3,

    /// <summary>Takes one pixel and mixes none.</summary>
    Nearest,

    /// <summary>Mixes two pixels of each axis.</summary>
    Linear,

    /// <summary>Mixes four.</summary>
    Cubic,

    /// <summary>As lanczos3, four pixels wide.</summary>
    Lanczos2,
}

/// <summary>Sharpening of what scaling down has softened.</summary>
/// <param name="Weight">
/// What neighbours count for: the more, the sharper. 0.0001 to 1,000, four decimals.
/// </param>
/// <param name="Divider">The less, the sharper. 0.0001 to 1,000, four decimals.</param>
/// <param name="Always">Whether an image gets it too that was not scaled down, or is sharpened already.</param>
public sealed record Unsharp(decimal Weight, decimal Divider, bool Always = false);

/// <summary>Where something begins and is whole that comes in gradually.</summary>
/// <param name="Angle">Degrees clockwise from downwards, 0 to 359: 90 leads to the left.</param>
/// <param name="Start">Where it begins, as a share of the way, 0 to 1, four decimals.</param>
/// <param name="Stop">From where on it is whole, more than <paramref name="Start"/>, at most 1.</param>
public readonly record struct Fade(int Angle, decimal Start, decimal Stop);

/// <summary>A Gaussian blur that grows along the way.</summary>
/// <param name="Sigma">At the end, in pixels of the result, 0.3 to 100, two decimals.</param>
/// <param name="Fade">The way.</param>
public sealed record ProgressiveBlur(decimal Sigma, Fade Fade);

/// <summary>A part of the upright source, in shares of its sides, 0 to 1, four decimals.</summary>
/// <param name="Left">From the left.</param>
/// <param name="Top">From the top.</param>
/// <param name="Width">More than 0; what reaches past the image is cut off.</param>
/// <param name="Height">As the width.</param>
public readonly record struct SourceArea(decimal Left, decimal Top, decimal Width, decimal Height);

/// <summary>A Gaussian blur of parts of the source, wherever they are in the result.</summary>
/// <param name="Sigma">In pixels of the result, 0.3 to 100, two decimals.</param>
/// <param name="Areas">1 to <see cref="AreasMax"/>.</param>
public sealed record BlurAreas(decimal Sigma, IReadOnlyList<SourceArea> Areas)
{
    /// <summary>Most areas of one image.</summary>
    public const int AreasMax = 16;

    /// <summary>Whether both blur the same.</summary>
    public bool Equals(BlurAreas? other) =>
        other is not null && Sigma == other.Sigma && Areas.SequenceEqual(other.Areas);

    public override int GetHashCode() => HashCode.Combine(Sigma, Areas.Count, Areas[0]);
}
