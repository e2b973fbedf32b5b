using Millrace.Imaging.Formats.Video;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The operations to apply to an image. Regardless of the parameter order, they run in the order of the table in
/// <c>ConversionSteps</c>.
/// </summary>
/// <remarks>
/// Two canonical transforms are equal if and only if <see cref="ToString"/> returns the same text, which is used in
/// cache keys and fingerprints. <see cref="TransformParser"/> validates all ranges and returns canonical transforms.
/// Normalize any other instance with <see cref="CanonicalTransform"/>.
/// <para>
/// To add an option, add a property here, a parameter to <see cref="TransformParameters"/>, and a row to that table.
/// Tests fail if the parameter, the row or the implementation is missing. Presets need no change. An imgproxy-style URL
/// option is one more entry in <c>UrlOptionCatalogue</c>.
/// </para>
/// </remarks>
public sealed record Transform
{
    /// <summary>The maximum width or height that can be requested, in pixels.</summary>
    public const int SideMax = 65_535;

    private CachedText _text;

    /// <summary>
    /// The default transform, which auto-orients the image, strips metadata and keeps the source format.
    /// </summary>
    public static Transform None { get; } = new();

    /// <summary>
    /// The target width in device pixels (already multiplied by dpr), from 1 to <see cref="SideMax"/>. If null, the
    /// width is derived from the height.
    /// </summary>
    public int? Width { get; init; }

    /// <summary>The target height. See <see cref="Width"/>.</summary>
    public int? Height { get; init; }

    /// <summary>How the image is resized to the target size. Default: <see cref="Fit.Inside"/>.</summary>
    public Fit Fit { get; init; }

    /// <summary>
    /// The minimum width in device pixels, which applies even without enlarge. Any part that exceeds the target size is
    /// cropped.
    /// </summary>
    public int? MinWidth { get; init; }

    /// <summary>The minimum height. See <see cref="MinWidth"/>.</summary>
    public int? MinHeight { get; init; }

    /// <summary>
    /// The maximum width and height of the output including padding, or null for no limit. A larger result is scaled
    /// down proportionally, with a rounding error of up to one pixel.
    /// </summary>
    public int? SideLimit { get; init; }

    /// <summary>
    /// The factors that multiply the image size and the target size after fitting, or null for no zoom.
    /// </summary>
    public Zoom? Zoom { get; init; }

    /// <summary>
    /// The multiplier for the output size, padding and gravity offsets, from 0.01 to 100 with up to four decimal
    /// places. Without enlarge, the source resolution limits the effective value. Default: 1.
    /// </summary>
    public decimal Density { get; init; } = 1;

    /// <summary>Whether an image smaller than the target size is scaled up. Default: false.</summary>
    public bool Enlarge { get; init; }

    /// <summary>
    /// Whether a result smaller than the target size is extended with the background color. Default: false.
    /// </summary>
    public bool Extend { get; init; }

    /// <summary>Whether the canvas is extended to the aspect ratio of the target size. Default: false.</summary>
    public bool ExtendRatio { get; init; }

    /// <summary>The position of the image on an extended canvas, or null to use <see cref="Gravity"/>.</summary>
    public Gravity? ExtendGravity { get; init; }

    /// <summary>How centered crops, canvases and sized watermarks are rounded to whole pixels.</summary>
    public Centering Centering { get; init; }

    /// <summary>The resampling algorithm for scaling. Default: lanczos3.</summary>
    public Interpolation Interpolation { get; init; }

    /// <summary>
    /// The zero-based index of the PDF or TIFF page, or of the animation frame, used for still output. Range: 0 to
    /// 99,999. Default: 0.
    /// </summary>
    public int Page { get; init; }

    /// <summary>
    /// The maximum number of pages or frames to stack vertically in still output, from 1 to 100. Default: 1.
    /// </summary>
    public int Pages { get; init; } = 1;

    /// <summary>Whether to use the embedded thumbnail of an AVIF image, if present. Default: false.</summary>
    public bool Thumbnail { get; init; }

    /// <summary>The frame to use if the source is a video.</summary>
    public VideoStill Still { get; init; } = VideoStill.Default;

    /// <summary>The area of the oriented source image to keep before scaling, or null for the whole image.</summary>
    public Crop? Crop { get; init; }

    /// <summary>
    /// The aspect ratio for a <see cref="Crop"/> that is positioned by gravity, or null to leave the area unchanged.
    /// </summary>
    public CropRatio? CropRatio { get; init; }

    /// <summary>
    /// The position of a <see cref="Crop"/> that has no offsets, or null to use <see cref="Gravity"/>.
    /// </summary>
    public Gravity? CropGravity { get; init; }

    /// <summary>The anchor for cropping and for positioning the image on an extended canvas. Default: center.</summary>
    public Gravity Gravity { get; init; } = Gravity.Center;

    /// <summary>
    /// How closely <see cref="GravityKind.Face"/> crops around the faces, from 0 (as much of the image as possible, the
    /// default) to 1 (only the heads).
    /// </summary>
    public decimal FaceZoom { get; init; }

    /// <summary>
    /// The size of a crop around the faces as a multiple of their bounds, or 0 for none. If there are faces, this crop
    /// replaces <see cref="Crop"/> and <see cref="Trim"/>.
    /// </summary>
    public decimal FaceCrop { get; init; }

    /// <summary>The position of the faces in a crop around them, or null for a position near the center.</summary>
    public FacePosition? FacePosition { get; init; }

    /// <summary>Whether the EXIF orientation is applied. Default: true.</summary>
    public bool AutoOrient { get; init; } = true;

    /// <summary>The clockwise rotation applied after auto-orientation: 0, 90, 180 or 270 degrees.</summary>
    public int Rotate { get; init; }

    /// <summary>The clockwise rotation in addition to <see cref="Rotate"/>, from 0 to 89.99 degrees.</summary>
    public decimal Tilt { get; init; }

    /// <summary>The mirroring applied after rotation. Default: none.</summary>
    public Flip Flip { get; init; }

    /// <summary>
    /// The trim threshold from 0 to 255, or null to disable trimming. A border is removed if, in every frame, all its
    /// pixels differ from the first frame's top-left pixel by at most this value. All transparent pixels count as
    /// equal.
    /// </summary>
    public int? Trim { get; init; }

    /// <summary>
    /// The border color to trim, or null to use the top-left pixel. An alpha of 0 trims transparent pixels.
    /// </summary>
    public Color? TrimColor { get; init; }

    /// <summary>The axes on which trimming removes the same amount from opposite edges.</summary>
    public Axes TrimEqual { get; init; }

    /// <summary>The number of source pixels of the border that trimming leaves on each side.</summary>
    public int TrimMargin { get; init; }

    /// <summary>Whether trimming compares the median of each 3 × 3 pixels, which ignores noise and specks.</summary>
    public bool TrimDenoise { get; init; }

    /// <summary>Whether animations are also trimmed. Default: true.</summary>
    public bool TrimAnimations { get; init; } = true;

    /// <summary>The padding around the output, in device pixels, filled with the background color.</summary>
    public Padding Padding { get; init; }

    /// <summary>
    /// The color for the extended canvas, padding and transparent pixels. If null, the background is transparent. If
    /// the output format does not support transparency, the background is composited onto white.
    /// </summary>
    public Color? Background { get; init; }

    /// <summary>What fills the extended canvas and padding, or null to use <see cref="Background"/>.</summary>
    public CanvasFill? Fill { get; init; }

    /// <summary>The rounding of the output's corners, or null for square corners.</summary>
    public Corners? Corners { get; init; }

    /// <summary>The Gaussian blur sigma in output pixels, from 0.3 to 1,000, or 0 to disable blurring.</summary>
    public decimal Blur { get; init; }

    /// <summary>The sharpening sigma in output pixels, from 0.3 to 10, or 0 to disable sharpening.</summary>
    public decimal Sharpen { get; init; }

    /// <summary>The unsharp mask that compensates for softening from downscaling, or null if disabled.</summary>
    public Unsharp? Unsharp { get; init; }

    /// <summary>The areas of the source image to blur, or null if there are none.</summary>
    public BlurAreas? BlurAreas { get; init; }

    /// <summary>The sigma with which faces are blurred, in output pixels, from 0.3 to 100, or 0 for no blur.</summary>
    public decimal BlurFaces { get; init; }

    /// <summary>A blur that increases across the image, or null if disabled.</summary>
    public ProgressiveBlur? ProgressiveBlur { get; init; }

    /// <summary>The pixelation block size in output pixels, from 2 to 1,000, or 0 to disable pixelation.</summary>
    public int Pixelate { get; init; }

    /// <summary>Whether the image is converted to grayscale. Default: false.</summary>
    public bool Grayscale { get; init; }

    /// <summary>The color adjustments, or null if there are none.</summary>
    public Tones? Tones { get; init; }

    /// <summary>The first watermark to draw on the output, or null if there is none.</summary>
    public Watermark? Watermark { get; init; }

    /// <summary>The output format. Default: <see cref="OutputFormat.Source"/>.</summary>
    public OutputFormat Format { get; init; }

    /// <summary>
    /// Additional formats to try. The smallest result that can represent the image is returned. Default: none.
    /// </summary>
    public FormatSet OrFormats { get; init; }

    /// <summary>
    /// Whether the source image, without its metadata, is returned if no pixel changes and the result in
    /// <see cref="Format"/> would be larger. Default: false.
    /// </summary>
    public bool OrSource { get; init; }

    /// <summary>
    /// The encoder quality from 1 to 100, or null for the format's default in <see cref="EncodingDefaults"/>.
    /// </summary>
    public int? Quality { get; init; }

    /// <summary>
    /// The maximum output size in bytes, or null for no limit. The kernel encodes up to 8 times to find the highest
    /// quality that fits, up to the requested quality. If no quality fits, the kernel returns the result at the lowest
    /// quality.
    /// </summary>
    public int? BytesMax { get; init; }

    /// <summary>
    /// The settings for automatic quality selection, which encodes up to 8 times and overrides <see cref="Quality"/>.
    /// Null disables automatic selection.
    /// </summary>
    public AutoQuality? AutoQuality { get; init; }

    /// <summary>
    /// The resolution to record in the output, from 1 to 65,535 dots per inch, or null for the format's default.
    /// </summary>
    public int? Dpi { get; init; }

    /// <summary>Whether to write a progressive JPEG or an interlaced PNG or GIF. Default: false.</summary>
    public bool Progressive { get; init; }

    /// <summary>
    /// Whether to use lossless compression regardless of the quality. PNG and TIFF are always lossless. Default: false.
    /// </summary>
    public bool Lossless { get; init; }

    /// <summary>
    /// Whether to use near-lossless WebP compression. A lower quality allows larger pixel changes. Default: false.
    /// </summary>
    public bool NearLossless { get; init; }

    /// <summary>The chroma subsampling mode for JPEG, AVIF and HEIC. Default: auto.</summary>
    public Subsampling Subsampling { get; init; }

    /// <summary>Advanced JPEG encoder options, or null for the defaults.</summary>
    public JpegDetails? Jpeg { get; init; }

    /// <summary>The maximum number of PNG palette colors (2, 4, 16 or 256), or null for no limit.</summary>
    public int? Colors { get; init; }

    /// <summary>
    /// The encoder effort from 0 (fastest) to 9 (smallest), or null for the format's default in
    /// <see cref="EncodingDefaults"/>.
    /// </summary>
    public int? Effort { get; init; }

    /// <summary>The metadata to keep in the output. Default: none.</summary>
    public MetadataPolicy Metadata { get; init; }

    /// <summary>Whether the image is converted to sRGB or keeps its color profile. Default: converted.</summary>
    public ColorPolicy Color { get; init; }

    /// <summary>
    /// Whether PNG, TIFF or AVIF output keeps a source bit depth above 8 bits per channel. Has no effect if the
    /// transform uses filters, trim, padding, extend, a background or a watermark. Default: false.
    /// </summary>
    public bool KeepsDepth { get; init; }

    /// <summary>
    /// Whether high dynamic range is kept: a gain map in JPEG output, and PQ or HLG in AVIF output. Default: false.
    /// </summary>
    public bool KeepsHdr { get; init; }

    /// <summary>
    /// The maximum number of animation frames to keep, from 1 to 1,000. If null, all frames are kept if the output
    /// format supports animation.
    /// </summary>
    public int? FramesMax { get; init; }

    /// <summary>
    /// Whether an image with missing or corrupt pixel data is converted and marked as damaged. Default: false, which
    /// rejects the image.
    /// </summary>
    public bool KeepsDamaged { get; init; }

    /// <summary>When PNG output uses a palette of up to 256 colors.</summary>
    public PaletteUse Palette { get; init; }

    /// <summary>Returns the canonical text: a query string of the non-default parameters, in a fixed order.</summary>
    public override string ToString() => _text.Get(this);
}
