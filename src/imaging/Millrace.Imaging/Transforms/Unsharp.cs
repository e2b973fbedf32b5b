namespace Millrace.Imaging.Transforms;

/// <summary>The resampling algorithm used to scale an image.</summary>
public enum Interpolation
{
    /// <summary>A Lanczos filter that is six pixels wide. Produces sharp and smooth results.</summary>
    Lanczos3,

    /// <summary>Nearest-neighbor sampling, without interpolation.</summary>
    Nearest,

    /// <summary>Linear interpolation between two pixels on each axis.</summary>
    Linear,

    /// <summary>Cubic interpolation between four pixels on each axis.</summary>
    Cubic,

    /// <summary>A Lanczos filter that is four pixels wide.</summary>
    Lanczos2,
}

/// <summary>An unsharp mask that compensates for softening from downscaling.</summary>
/// <param name="Weight">The weight of neighboring pixels, from 0.0001 to 1,000. Higher values sharpen more.</param>
/// <param name="Divider">The divisor of the mask, from 0.0001 to 1,000. Lower values sharpen more.</param>
/// <param name="Always">
/// Whether the mask also applies to images that were not scaled down or are already sharpened.
/// </param>
public sealed record Unsharp(decimal Weight, decimal Divider, bool Always = false);

/// <summary>The direction and range over which an effect fades in.</summary>
/// <param name="Angle">
/// The direction in degrees clockwise from down, from 0 to 359. For example, 90 points left.
/// </param>
/// <param name="Start">The position at which the effect begins, from 0 to 1.</param>
/// <param name="Stop">
/// The position at which the effect reaches full strength. Greater than <paramref name="Start"/> and at most 1.
/// </param>
public readonly record struct Fade(int Angle, decimal Start, decimal Stop);

/// <summary>A Gaussian blur that increases across the image.</summary>
/// <param name="Sigma">The maximum sigma in output pixels, from 0.3 to 100.</param>
/// <param name="Fade">The direction and range over which the blur increases.</param>
public sealed record ProgressiveBlur(decimal Sigma, Fade Fade);

/// <summary>
/// An area of the oriented source image, in fractions of the image size from 0 to 1. The width and height are greater
/// than 0, and the area is clipped to the image.
/// </summary>
public readonly record struct SourceArea(decimal Left, decimal Top, decimal Width, decimal Height);

/// <summary>A Gaussian blur of areas that are specified in source image coordinates.</summary>
/// <param name="Sigma">The sigma in output pixels, from 0.3 to 100.</param>
/// <param name="Areas">The areas to blur; at least 1 and at most <see cref="AreasMax"/>.</param>
public sealed record BlurAreas(decimal Sigma, IReadOnlyList<SourceArea> Areas)
{
    /// <summary>The maximum number of blurred areas per image.</summary>
    public const int AreasMax = 16;

    /// <summary>Compares the sigma and the areas by value.</summary>
    public bool Equals(BlurAreas? other) =>
        other is not null && Sigma == other.Sigma && Areas.SequenceEqual(other.Areas);

    public override int GetHashCode() => HashCode.Combine(Sigma, Areas.Count, Areas[0]);
}
