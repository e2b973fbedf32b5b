namespace Millrace.Imaging.Transforms;

/// <summary>
/// The chroma subsampling mode for JPEG, AVIF and HEIC. Subsampling stores color at half the width and height.
/// </summary>
public enum Subsampling
{
    /// <summary>Enables subsampling below quality 90.</summary>
    Auto,

    On,

    Off,
}

/// <summary>Advanced JPEG encoder options.</summary>
public sealed record JpegDetails
{
    /// <summary>The encoder defaults.</summary>
    public static JpegDetails None { get; } = new();

    /// <summary>
    /// Whether to use trellis quantization, which produces smaller files but is slower. Default: false.
    /// </summary>
    public bool Trellis { get; init; }

    /// <summary>Whether to reduce ringing artifacts around black text on a white background. Default: false.</summary>
    public bool Deringing { get; init; }

    /// <summary>Whether to optimize the scans of a progressive JPEG for size. Default: false.</summary>
    public bool OptimizeScans { get; init; }

    /// <summary>
    /// The mozjpeg quantization table index, from 0 to 8. Default: 0, the table from the JPEG standard.
    /// </summary>
    public int QuantTable { get; init; }
}

/// <summary>The metric for automatic quality selection.</summary>
public enum QualityMeasure
{
    /// <summary>The structural dissimilarity of the luminance channel: (1 − SSIM) / 2.</summary>
    Dssim,

    /// <summary>The output size in bytes.</summary>
    Size,
}

/// <summary>
/// Settings for automatic quality selection, which encodes the image several times to reach a target.
/// </summary>
/// <param name="Target">A DSSIM from 0.0001 to 0.5 with up to four decimal places, or a size in bytes.</param>
/// <param name="Min">
/// The minimum quality, from 1 to 100, or null to use <see cref="EncodingDefaults.QualityRange"/>.
/// </param>
/// <param name="Max">The maximum quality, from 1 to 100, or null to use the default range.</param>
/// <param name="Error">
/// The allowed deviation from the target. Applies only to <see cref="QualityMeasure.Dssim"/>.
/// </param>
public sealed record AutoQuality(QualityMeasure Measure, decimal Target, int? Min, int? Max, decimal Error)
{
    /// <summary>The default allowed deviation from a DSSIM target.</summary>
    public const decimal ErrorDefault = 0.001m;
}
