using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>The resizing types available in image URLs.</summary>
internal enum ResizingType
{
    /// <summary>Scales the image to fit within the requested size, preserving the aspect ratio.</summary>
    Fit,

    /// <summary>Scales the image to cover the requested size and crops the excess.</summary>
    Fill,

    /// <summary>
    /// Stretches the image to the requested size. If enlarging is disabled, both dimensions are reduced by the same
    /// factor until neither exceeds the source.
    /// </summary>
    Force,

    /// <summary>
    /// Like <see cref="Fill"/>, but an image smaller than the requested size is cropped to the requested aspect ratio.
    /// </summary>
    FillDown,

    /// <summary>
    /// Uses <see cref="Fill"/> if the image and the requested size have the same orientation, and <see cref="Fit"/>
    /// otherwise.
    /// </summary>
    Auto,

    /// <summary>
    /// Stretches the image and limits each dimension independently. Corresponds to <c>fit=fill</c> in a query-string
    /// preset.
    /// </summary>
    Stretch,
}

/// <summary>
/// The option values collected while parsing an image URL. This is a mutable struct passed by reference, so options set
/// its fields in place and parsing does not allocate a draft object.
/// </summary>
internal struct UrlDraft()
{
    public ResizingType Resizing;

    /// <summary>The width before <see cref="Dpr"/> is applied. If 0, the width is derived from the height.</summary>
    public int Width;

    public int Height;
    public double Dpr = 1;
    public int MinWidth;
    public int MinHeight;
    public int SideLimit;
    public double ZoomX = 1;
    public double ZoomY = 1;
    public bool Enlarge;
    public bool Extend;
    public Gravity ExtendGravity = Gravity.Center;
    public bool ExtendRatio;
    public Gravity ExtendRatioGravity = Gravity.Center;
    public Gravity Gravity = Gravity.Center;
    public Interpolation Interpolation;
    public int Page;
    public int Pages = 1;
    public bool Thumbnail;
    public Crop? Crop;

    /// <summary>The aspect ratio of the crop area. If 0, the crop area is not adjusted.</summary>
    public double CropRatio;

    public bool CropGrows;

    /// <summary>The gravity of the crop area. If null, <see cref="Gravity"/> applies.</summary>
    public Gravity? CropGravity;

    /// <summary>The trim threshold. A value of 0 disables trimming.</summary>
    public int Trim;

    /// <summary>The border color to trim. If null, the color of the top-left pixel is used.</summary>
    public Color? TrimColor;

    public bool TrimsEqualSides;
    public bool TrimsEqualEnds;
    public bool TrimsAnimations;

    public Padding Padding;
    public bool AutoRotate = true;
    public int Rotate;
    public bool FlipHorizontal;
    public bool FlipVertical;
    public Color? Background;
    public double BackgroundAlpha = 1;
    public decimal Blur;
    public decimal Sharpen;
    public int Pixelate;
    public Unsharp? Unsharp;
    public BlurAreas? BlurAreas;
    public ProgressiveBlur? ProgressiveBlur;
    public bool Grayscale;

    /// <summary>The color adjustments, or null if there are none.</summary>
    public Tones? Tones;

    /// <summary>The encoder quality. If 0, the quality depends on the output format.</summary>
    public int Quality;

    public Dictionary<ImageFormat, int>? Qualities;

    /// <summary>The maximum output size in bytes, or 0 for no limit.</summary>
    public int BytesMax;

    public AutoQuality? AutoQuality;

    /// <summary>The output resolution in dots per inch, or 0 for the format's default.</summary>
    public int Dpi;

    public JpegDetails? Jpeg;

    /// <summary>The maximum number of PNG palette colors, or 0 for no limit.</summary>
    public int Colors;

    public bool NearLossless;
    public Subsampling Subsampling;
    public FormatChoices Choices;

    public ImageFormat? Format;

    /// <summary>Whether to encode in several formats and return the smallest result.</summary>
    public bool IsBest;

    public FormatSet OrFormats;

    /// <summary>Whether a preset selects the output format from the Accept header.</summary>
    public bool IsNegotiated;

    public bool Progressive;
    public bool Lossless;
    public PaletteUse Palette;
    public bool KeepsDamaged;
    public int? Effort;
    public int? FramesMax;
    public bool IsStill;
    public bool StripMetadata = true;
    public bool KeepCopyright = true;
    public bool StripColorProfile = true;
    public bool KeepsDepth;

    public List<ImageFormat>? SkipFormats;
    public bool IsRaw;
    public DateTimeOffset? ExpiresAt;
    public string? FileName;
    public bool IsAttachment;
    public bool BypassesCache;
    public List<string>? CacheTags;
    public string? FallbackSource;
    public SourceHash? Hash;
    public int SourceBytesMax;
    public double PixelsMax;
    public double FramePixelsMax;
    public WatermarkDraft Watermark = new();

    /// <summary>The options of an info URL, which returns metadata instead of an image.</summary>
    public InfoDraft Info = new();
}
