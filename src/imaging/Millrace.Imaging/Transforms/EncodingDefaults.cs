using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The JPEG encoding mode. Each successive mode is slower and produces a smaller file at the same visual quality. The
/// measurements are for a photograph that is 1024 pixels wide.
/// </summary>
public enum JpegCoding
{
    /// <summary>Uses the standard Huffman tables (23 ms, 115 KB).</summary>
    Plain,

    /// <summary>Uses Huffman tables optimized for the image (30 ms, 112 KB).</summary>
    Optimised,

    /// <summary>
    /// Adds trellis quantization and scan optimization, which makes the output progressive (107 ms, 97 KB).
    /// </summary>
    Trellis,
}

/// <summary>Maps effort from 0 (fastest) to 9 (smallest), and quality, to each encoder's native scale.</summary>
public static class EncodingDefaults
{
    /// <summary>The minimum encoder effort (fastest).</summary>
    public const int EffortMin = 0;

    /// <summary>The maximum encoder effort (smallest output).</summary>
    public const int EffortMax = 9;

    /// <summary>Returns the default quality range for automatic quality selection.</summary>
    public static (int Min, int Max) QualityRange(ImageFormat format) =>
        format == ImageFormat.Avif ? (60, 65) : (70, 80);

    /// <summary>Maps an effort, clamped to 0 to 9, to the WebP effort scale of 0 to 6.</summary>
    public static int WebpEffort(int effort) => ClampEffort(effort) * 6 / EffortMax;

    /// <summary>Maps an effort, clamped to 0 to 9, to the PNG compression level of 0 to 9.</summary>
    public static int PngCompression(int effort) => ClampEffort(effort);

    /// <summary>Maps an effort, clamped to 0 to 9, to the AVIF effort scale of 0 to 9.</summary>
    public static int AvifEffort(int effort) => ClampEffort(effort);

    /// <summary>Maps an effort, clamped to 0 to 9, to the JPEG XL effort scale of 1 to 9.</summary>
    public static int JxlEffort(int effort) => Math.Max(1, ClampEffort(effort));

    /// <summary>
    /// Maps a quality from 1 to 100 to a JPEG XL distance from 0 (lossless) to 25, with the same formula as the JPEG XL
    /// tools.
    /// </summary>
    public static double JxlDistance(int quality) => quality switch
    {
        >= 100 => 0,
        >= 30 => 0.1 + ((100 - quality) * 0.09),
        _ => (53.0 / 3_000 * quality * quality) - (23.0 / 20 * quality) + 25,
    };

    /// <summary>Maps an effort, clamped to 0 to 9, to the GIF effort scale of 1 to 10.</summary>
    public static int GifEffort(int effort) => ClampEffort(effort) + 1;

    /// <summary>
    /// Maps an effort to a JPEG encoding mode: 0 to 2 is plain, 3 to 6 is optimized, and 7 to 9 is trellis.
    /// </summary>
    public static JpegCoding JpegCoding(int effort) => effort switch
    {
        <= 2 => Transforms.JpegCoding.Plain,
        <= 6 => Transforms.JpegCoding.Optimised,
        _ => Transforms.JpegCoding.Trellis,
    };

    private static int ClampEffort(int effort) => Math.Clamp(effort, EffortMin, EffortMax);
}
