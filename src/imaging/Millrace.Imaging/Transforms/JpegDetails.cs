namespace Millrace.Imaging.Transforms;

/// <summary>Whether colours are stored at half the sides, in JPEG and AVIF.</summary>
public enum Subsampling
{
    /// <summary>Below quality 90.</summary>
    Auto,

    /// <summary>Always.</summary>
    On,

    /// <summary>Never.</summary>
    Off,
}

/// <summary>What the encoder of JPEGs can be told beside quality and effort.</summary>
public sealed record JpegDetails
{
    /// <summary>The encoder's own.</summary>
    public static JpegDetails None { get; } = new();

    /// <summary>Trellis quantisation: smaller, and slower. Default false.</summary>
    public bool Trellis { get; init; }

    /// <summary>Less ringing beside black letters on white. Default false.</summary>
    public bool Deringing { get; init; }

    /// <summary>Looks for the smallest scans of a progressive JPEG. Default false.</summary>
    public bool OptimizeScans { get; init; }

    /// <summary>Quantisation table, 0 to 8, as mozjpeg counts them. Default 0: that of the standard.</summary>
    public int QuantTable { get; init; }
}

/// <summary>What a quality is chosen by.</summary>
public enum QualityMeasure
{
    /// <summary>How unlike the result is: (1 − SSIM) ÷ 2 of its brightness.</summary>
    Dssim,

    /// <summary>The bytes of the result.</summary>
    Size,
}

/// <summary>A quality that is found by encoding several times.</summary>
/// <param name="Measure">What it is chosen by.</param>
/// <param name="Target">What that shall be: 0.0001 to 0.5 with four decimals, or whole bytes.</param>
/// <param name="Min">Least quality, 1 to 100; null: <see cref="EncodingDefaults.QualityRange"/>.</param>
/// <param name="Max">Highest quality, as the least.</param>
/// <param name="Error">How far from the target is near enough; of <see cref="QualityMeasure.Dssim"/> alone.</param>
public sealed record AutoQuality(QualityMeasure Measure, decimal Target, int? Min, int? Max, decimal Error)
{
    /// <summary>What is near enough where nobody says.</summary>
    public const decimal ErrorDefault = 0.001m;
}
