namespace Millrace.Imaging.Transforms;

/// <summary>
/// What to do with an image. Order of work, whatever the order in the query: orient, trim, crop, rotate, flip,
/// scale, crop to the box, filters (<c>Effects</c> of the kernel has their order), extend, padding, background,
/// watermark, colour, encode.
/// A value: two transforms in normal form are equal exactly when <see cref="ToString"/> gives the same text, which is
/// part of cache keys and fingerprints. Made by <see cref="TransformParser"/>, which checks every range named here;
/// who makes one in another way passes it through <see cref="CanonicalTransform"/>.
/// </summary>
public sealed record Transform
{
    /// <summary>Widest side of one axis that can be asked for, in pixels.</summary>
    public const int SideMax = 65_535;

    /// <summary>No change but auto-orientation, stripped metadata and the source's own format.</summary>
    public static Transform None { get; } = new();

    /// <summary>
    /// Width of the box in device pixels (dpr already multiplied in), 1 to <see cref="SideMax"/>; null: follows the
    /// other side.
    /// </summary>
    public int? Width { get; init; }

    /// <summary>Height of the box, as <see cref="Width"/>.</summary>
    public int? Height { get; init; }

    /// <summary>How the image meets the box. Default <see cref="Fit.Inside"/>.</summary>
    public Fit Fit { get; init; }

    /// <summary>Least width in device pixels, whatever enlarge says; what exceeds the box is cropped.</summary>
    public int? MinWidth { get; init; }

    /// <summary>Least height, as <see cref="MinWidth"/>.</summary>
    public int? MinHeight { get; init; }

    /// <summary>
    /// Longest side of the result with its padding, to a pixel of rounding; all is scaled down together to it. Null:
    /// any.
    /// </summary>
    public int? SideLimit { get; init; }

    /// <summary>Multiplies image and box after fitting; null: by 1.</summary>
    public Zoom? Zoom { get; init; }

    /// <summary>
    /// Multiplies the result, its padding and the offsets of gravity, 0.01 to 8, four decimals. Without enlarge no more
    /// than the image has pixels for. Default 1.
    /// </summary>
    public decimal Density { get; init; } = 1;

    /// <summary>Whether an image smaller than the box is scaled up. Default false.</summary>
    public bool Enlarge { get; init; }

    /// <summary>Whether a result smaller than the box is extended to it with the background. Default false.</summary>
    public bool Extend { get; init; }

    /// <summary>Whether the result is extended to the aspect of the box, as far as needed. Default false.</summary>
    public bool ExtendRatio { get; init; }

    /// <summary>Where an image stands on a larger canvas; null: by <see cref="Gravity"/>.</summary>
    public Gravity? ExtendGravity { get; init; }

    /// <summary>How pixels are mixed where the image is scaled. Default lanczos3.</summary>
    public Interpolation Interpolation { get; init; }

    /// <summary>
    /// Page of a PDF or TIFF, or frame of an animation, that a result is made of which does not move. From 0, the
    /// default, to 99,999.
    /// </summary>
    public int Page { get; init; }

    /// <summary>
    /// How many pages or frames such a result is made of, one below the other, 1 to 100; fewer where there are fewer.
    /// Default 1.
    /// </summary>
    public int Pages { get; init; } = 1;

    /// <summary>
    /// Whether the thumbnail that an AVIF holds is taken for the image, where there is one. Default false.
    /// </summary>
    public bool Thumbnail { get; init; }

    /// <summary>The part of the upright source to keep, before anything is scaled; null: all.</summary>
    public Crop? Crop { get; init; }

    /// <summary>The ratio that <see cref="Crop"/> is given where gravity places it; null: its own.</summary>
    public CropRatio? CropRatio { get; init; }

    /// <summary>What <see cref="Crop"/> is placed by where it has no place; null: <see cref="Gravity"/>.</summary>
    public Gravity? CropGravity { get; init; }

    /// <summary>Which part survives a crop, and where an image stands on a larger canvas. Default centre.</summary>
    public Gravity Gravity { get; init; } = Gravity.Center;

    /// <summary>Whether the EXIF orientation is applied. Default true.</summary>
    public bool AutoOrient { get; init; } = true;

    /// <summary>Clockwise turn after orientation: 0, 90, 180 or 270 degrees.</summary>
    public int Rotate { get; init; }

    /// <summary>Mirroring after the turn. Default none.</summary>
    public Flip Flip { get; init; }

    /// <summary>
    /// Cuts borders of which every pixel, in every frame, differs from the first top left one by at most this, 1
    /// to 255; transparent pixels are alike. Null: no trim.
    /// </summary>
    public int? Trim { get; init; }

    /// <summary>The colour that trim cuts; of alpha 0: transparent pixels. Null: that of the top left one.</summary>
    public Color? TrimColor { get; init; }

    /// <summary>The axes on which trim cuts as much from one side as from the other.</summary>
    public TrimAxes TrimEqual { get; init; }

    /// <summary>Whether animations are trimmed too. Default true.</summary>
    public bool TrimAnimations { get; init; } = true;

    /// <summary>Border added around the result, in device pixels, filled with the background.</summary>
    public Padding Padding { get; init; }

    /// <summary>
    /// Fill for extension, padding and transparent pixels; null: transparent where the format can, else white. One that
    /// lets light through lies on white where the format has no transparency.
    /// </summary>
    public Color? Background { get; init; }

    /// <summary>Gaussian blur, sigma in pixels of the result, 0.3 to 100, two decimals; 0: none.</summary>
    public decimal Blur { get; init; }

    /// <summary>Sharpening, sigma in pixels of the result, 0.3 to 10, two decimals; 0: none.</summary>
    public decimal Sharpen { get; init; }

    /// <summary>Sharpening of what scaling has softened; null: none.</summary>
    public Unsharp? Unsharp { get; init; }

    /// <summary>Blur of parts of the source; null: none.</summary>
    public BlurAreas? BlurAreas { get; init; }

    /// <summary>A blur that grows from one side to the other; null: none.</summary>
    public ProgressiveBlur? ProgressiveBlur { get; init; }

    /// <summary>Side of a mosaic tile in pixels of the result, 2 to 1000; 0: none.</summary>
    public int Pixelate { get; init; }

    /// <summary>Whether colours are dropped. Default false.</summary>
    public bool Grayscale { get; init; }

    /// <summary>What is done to colours; null: nothing.</summary>
    public Tones? Tones { get; init; }

    /// <summary>An image laid over the result; null: none.</summary>
    public Watermark? Watermark { get; init; }

    /// <summary>Format of the result. Default <see cref="OutputFormat.Source"/>: the source's own.</summary>
    public OutputFormat Format { get; init; }

    /// <summary>
    /// Further formats in which the result is made; the smallest that holds it is taken. Default none.
    /// </summary>
    public FormatSet OrFormats { get; init; }

    /// <summary>Encoder quality, 1 to 100; null: the format's default, see <see cref="EncodingDefaults"/>.</summary>
    public int? Quality { get; init; }

    /// <summary>
    /// Most bytes of the result, 1 to <see cref="int.MaxValue"/>: the highest quality below the one asked for that fits
    /// is found by at most 8 encodings; where not even the lowest does, that is the result. Null: any.
    /// </summary>
    public int? BytesMax { get; init; }

    /// <summary>
    /// Chooses the quality by what becomes of it, within at most 8 encodings, in place of <see cref="Quality"/>; null:
    /// that is what holds.
    /// </summary>
    public AutoQuality? AutoQuality { get; init; }

    /// <summary>Dots in an inch that the result names, 1 to 65,535; null: the format's default.</summary>
    public int? Dpi { get; init; }

    /// <summary>Progressive JPEG, interlaced PNG or GIF. Default false.</summary>
    public bool Progressive { get; init; }

    /// <summary>Lossless WebP or AVIF, whatever the quality. Default false; PNG and TIFF always are.</summary>
    public bool Lossless { get; init; }

    /// <summary>
    /// WebP that is lossless but for what it changes before, the more the lower the quality. Default false.
    /// </summary>
    public bool NearLossless { get; init; }

    /// <summary>Whether a JPEG or AVIF has fewer colours than brightnesses. Default auto.</summary>
    public Subsampling Subsampling { get; init; }

    /// <summary>More for the encoder of JPEGs; null: nothing.</summary>
    public JpegDetails? Jpeg { get; init; }

    /// <summary>Most colours of a PNG, which then has a palette: 2, 4, 16 or 256; null: all.</summary>
    public int? Colors { get; init; }

    /// <summary>
    /// Encoder effort, 0 (fastest) to 9 (smallest); null: the format's default, see <see cref="EncodingDefaults"/>.
    /// </summary>
    public int? Effort { get; init; }

    /// <summary>Which metadata survives. Default none.</summary>
    public MetadataPolicy Metadata { get; init; }

    /// <summary>Whether colours are converted to sRGB or stay in the source's profile. Default converted.</summary>
    public ColorPolicy Color { get; init; }

    /// <summary>
    /// Whether a PNG, TIFF or AVIF has more than 8 bits a channel where the source does, and nothing is asked for that
    /// looks at colours or adds some. Default false.
    /// </summary>
    public bool KeepsDepth { get; init; }

    /// <summary>
    /// Most frames to keep of an animation, 1 to 1,000: 1 keeps the first frame; null: all that the result's format
    /// holds, which is one unless it is WebP or GIF.
    /// </summary>
    public int? FramesMax { get; init; }

    /// <summary>
    /// Whether an image with missing or broken pixels is made of what there is, and told to be damaged. Default false:
    /// it is refused.
    /// </summary>
    public bool KeepsDamaged { get; init; }

    /// <summary>Whether a PNG has a palette of at most 256 colours.</summary>
    public PaletteUse Palette { get; init; }

    /// <summary>
    /// What is told of the image, in the place of a result; null: a result is made. No parameter sets it.
    /// </summary>
    public string? Told { get; init; }

    /// <summary>The transform by which an image is told of and not changed.</summary>
    /// <param name="what">Letters, digits and hyphens.</param>
    public static Transform Telling(string what) => None with { Format = OutputFormat.Jpeg, Told = what };

    /// <summary>The canonical text: a query string of what differs from the defaults, in fixed order.</summary>
    public override string ToString() => TransformText.Write(this);
}
