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

/// <summary>The options that an encoder supports, and their defaults.</summary>
/// <param name="Quality">
/// The default quality, from 1 to 100, or null if the output is lossless or uses a palette.
/// </param>
/// <param name="Effort">The default effort, from 0 to 9, or null if the encoder has no effort setting.</param>
/// <param name="Progressive">Whether progressive or interlaced output is supported.</param>
/// <param name="Lossless">Whether the encoder has both a lossy and a lossless mode.</param>
/// <param name="AlwaysLossless">Whether the output is always lossless, so the lossless option has no effect.</param>
public sealed record EncoderCapabilities(
    int? Quality, int? Effort, bool Progressive = false, bool Lossless = false, bool AlwaysLossless = false);

/// <summary>
/// Defines the capabilities and defaults of each encoder, and maps effort from 0 (fastest) to 9 (smallest) to each
/// encoder's native scale. The default qualities of WebP and AVIF have about the SSIMULACRA 2 score of JPEG quality 80,
/// which most services use. TIFF output uses lossless Deflate compression.
/// </summary>
public static class EncodingDefaults
{
    /// <summary>The minimum encoder effort (fastest).</summary>
    public const int EffortMin = 0;

    /// <summary>The maximum encoder effort (smallest output).</summary>
    public const int EffortMax = 9;

    private static readonly EncoderCapabilities Jpeg = new(Quality: 80, Effort: 3, Progressive: true);
    private static readonly EncoderCapabilities Png =
        new(Quality: null, Effort: 6, Progressive: true, AlwaysLossless: true);

    // Efforts up to 4 use Millrace's own encoder for most images. Higher efforts use libwebp.
    private static readonly EncoderCapabilities Webp = new(Quality: 79, Effort: 3, Lossless: true);

    // Effort 1 takes 2.5 times as long and saves 4%.
    private static readonly EncoderCapabilities Avif = new(Quality: 64, Effort: 0, Lossless: true);

    // At 300 pixels, effort 3 takes 78 ms (60 KB) and effort 6 takes 256 ms (56 KB).
    private static readonly EncoderCapabilities Gif = new(Quality: null, Effort: 3, Progressive: true);
    private static readonly EncoderCapabilities Plain = new(Quality: null, Effort: null, AlwaysLossless: true);

    // At 1024 pixels, encoding takes 0.2 s, and the output is 53% of the size of a JPEG of similar quality. Effort 1
    // takes three times as long and saves 3%.
    private static readonly EncoderCapabilities Heic = new(Quality: 50, Effort: 0, Lossless: true);

    // At 1024 pixels, encoding takes 0.1 s, and the output is 73% of the size of a JPEG. Effort 5 takes twice as long
    // and saves 4%.
    private static readonly EncoderCapabilities Jxl = new(Quality: 86, Effort: 3, Lossless: true);

    /// <summary>Returns the capabilities and defaults of a format's encoder.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The format is not an output format.</exception>
    public static EncoderCapabilities GetCapabilities(ImageFormat format) => format switch
    {
        ImageFormat.Jpeg => Jpeg,
        ImageFormat.Png => Png,
        ImageFormat.Webp => Webp,
        ImageFormat.Avif => Avif,
        ImageFormat.Gif => Gif,
        ImageFormat.Tiff or ImageFormat.Bmp or ImageFormat.Ico or ImageFormat.Svg => Plain,
        ImageFormat.Heic => Heic,
        ImageFormat.Jxl => Jxl,
        _ => throw new ArgumentOutOfRangeException(nameof(format), format, null),
    };

    /// <summary>Returns the maximum width or height that the format's encoder supports, in pixels.</summary>
    public static int SideMax(this ImageFormat format) => format switch
    {
        ImageFormat.Webp or ImageFormat.Avif => 16_383,
        ImageFormat.Jpeg => 65_500,
        ImageFormat.Heic => 16_384,
        ImageFormat.Ico => 256,
        _ => Transform.SideMax,
    };

    /// <summary>Returns the default quality range for automatic quality selection.</summary>
    public static (int Min, int Max) QualityRange(ImageFormat format) =>
        format == ImageFormat.Avif ? (40, 50) : (70, 80);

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
