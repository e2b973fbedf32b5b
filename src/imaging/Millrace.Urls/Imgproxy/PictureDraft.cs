using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>How a picture meets the size asked for, as URLs have it.</summary>
internal enum ResizingType
{
    /// <summary>Whole, within the size.</summary>
    Fit,

    /// <summary>Covers the size; the rest is cropped.</summary>
    Fill,

    /// <summary>Stretched to the size; what may not grow shrinks the other side alike.</summary>
    Force,

    /// <summary>Covers the size, or has its ratio where the picture is smaller.</summary>
    FillDown,

    /// <summary>Fill where picture and size are both wide or both tall, else fit.</summary>
    Auto,

    /// <summary>Stretched, each side capped by itself: what presets in the API's form mean by fill.</summary>
    Stretch,
}

/// <summary>
/// What the options of a URL have said so far. Fields of a struct that goes by reference: options set them in place,
/// and a URL costs no object for it.
/// </summary>
internal struct PictureDraft()
{
    public ResizingType Resizing;

    /// <summary>0: follows the other side. As <see cref="Height"/>, before <see cref="Dpr"/>.</summary>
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

    /// <summary>0: its own.</summary>
    public double CropRatio;

    public bool CropGrows;

    /// <summary>Null: that of <see cref="Gravity"/>.</summary>
    public Gravity? CropGravity;

    /// <summary>0: none.</summary>
    public int Trim;

    /// <summary>Null: that of the top left pixel.</summary>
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

    /// <summary>Null: colours stay as they are.</summary>
    public Tones? Tones;

    /// <summary>0: by format.</summary>
    public int Quality;

    public Dictionary<ImageFormat, int>? Qualities;

    /// <summary>0: any.</summary>
    public int BytesMax;

    public AutoQuality? AutoQuality;

    /// <summary>0: the format's default.</summary>
    public int Dpi;

    public JpegDetails? Jpeg;

    /// <summary>0: all.</summary>
    public int Colors;

    public bool NearLossless;
    public Subsampling Subsampling;
    public FormatChoices Choices;

    public ImageFormat? Format;

    /// <summary>Whether the smallest of several formats is taken.</summary>
    public bool IsBest;

    public FormatSet OrFormats;

    /// <summary>Whether a preset leaves the format to the Accept header.</summary>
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
    public MarkDraft Mark = new();

    /// <summary>What is told of a picture instead of showing it.</summary>
    public InfoDraft Info = new();
}
