using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// A source image whose header libvips has read but whose pixels are not decoded yet. To avoid opening it twice, a JPEG
/// is opened with the shrink factor that the output needs, based on the probed dimensions. After the pixels have been
/// read, call <see cref="Verify"/> and dispose the instance.
/// </summary>
internal sealed class SourceImage : IDisposable
{
    private const int Upright = 1;
    private const string Tolerant = "fail_on=none";
    private const int FirstTransposedOrientation = 5;

    private readonly SourceFile _file;
    private readonly SourceNormalizer _prepared;
    private readonly string _failOn;
    private readonly ImageHeader _header;
    private readonly double _scale;
    private readonly DecodeCache? _pixels;
    private readonly bool _scalesWebp;
    private readonly UnreadRows _unread;
    private Image? _opened;
    private bool _hasUncheckedTiles;

    private SourceImage(
        SourceFile file, SourceNormalizer prepared, string failOn, Image opened, double scale, Transform transform,
        bool several, DecodeCache? pixels)
    {
        var header = file.Header;
        (_file, _prepared, _failOn) = (file, prepared, failOn);
        (_header, _opened, _scale) = (header, opened, scale);
        _unread = new(header);
        _hasUncheckedTiles = IsAvifGrid = AvifGrid.IsUsed(file, transform);
        Frames = several ? Math.Max(1, opened.Height / opened.PageHeight) : 1;
        _pixels = Frames == 1 ? pixels : null;
        Orientation = transform.AutoOrient && Frames == 1 ? GetOrientation(opened) : Upright;
        var keepsHdr = HighBitDepth.PreservesHdr(opened, header.Format, transform);
        NeedsTransform = !keepsHdr && Colors.NeedsIccTransform(opened, transform);
        IsToneMapped = NeedsTransform && Colors.GetHdrCoding(opened) is not null;
        IsHighBitDepth = keepsHdr || HighBitDepth.IsPreserved(opened, header.Format, transform);
        HasAlpha = opened.HasAlpha();
        _scalesWebp = header.Format == ImageFormat.Webp && CanAverageOnLoad(transform);
        PixelBytes = opened.Bands * GetSampleSize(opened.Format);
        (Width, Height) = Orient(scale == 1 ? (opened.Width, opened.Height / Frames) : (header.Width, header.Height));
    }

    /// <summary>The header from the header probe.</summary>
    public ImageHeader Header => _header;

    /// <summary>The file that libvips reads, or null if the pixels are cached or decoded already.</summary>
    public byte[]? File => _pixels is null && _file.Pixels is null ? _prepared.Bytes : null;

    /// <summary>Whether the image has an alpha channel.</summary>
    public bool HasAlpha { get; }

    /// <summary>Whether the image is an AVIF that is decoded tile by tile.</summary>
    public bool IsAvifGrid { get; }

    /// <summary>The number of bytes per decoded pixel.</summary>
    public int PixelBytes { get; }

    /// <summary>The width after orientation is applied.</summary>
    public int Width { get; }

    /// <summary>The height of one frame after orientation is applied.</summary>
    public int Height { get; }

    /// <summary>The number of frames that will be decoded.</summary>
    public int Frames { get; }

    /// <summary>The Exif orientation to apply, 1 to 8. The value is 1 if orientation is not applied.</summary>
    public int Orientation { get; }

    /// <summary>Whether an ICC transform to sRGB is needed.</summary>
    public bool NeedsTransform { get; }

    /// <summary>Whether that transform reduces PQ or HLG to the standard dynamic range.</summary>
    public bool IsToneMapped { get; }

    /// <summary>Whether more than 8 bits per channel are preserved.</summary>
    public bool IsHighBitDepth { get; }

    /// <summary>Whether specific pages or frames were selected. Their pixels can be read only once.</summary>
    public bool IsPageSelection { get; private init; }

    public bool IsOriented => Orientation != Upright;

    /// <summary>Whether the orientation swaps the width and height.</summary>
    public bool IsTransposed => Orientation >= FirstTransposedOrientation;

    private (int Width, int Height) StoredSize => Orient((Width, Height));

    /// <summary>Opens an encoded image that is used once.</summary>
    public static SourceImage Open(byte[] bytes, ImageHeader header, Transform transform, int framesUsed) =>
        Open(new SourceFile(bytes, header), transform, framesUsed);

    /// <summary>Opens an image and reads its header. A progressive JPEG is first transcoded to sequential.</summary>
    /// <param name="source">The image. Its bytes must not be modified until the instance is disposed.</param>
    /// <param name="framesUsed">The maximum number of frames that the transform uses.</param>
    /// <param name="pixels">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
    /// <param name="keepsDamaged">Whether to accept a partially decoded image.</param>
    public static SourceImage Open(
        SourceFile source, Transform transform, int framesUsed, DecodeCache? pixels = null, bool keepsDamaged = false)
    {
        var file = ExternalCodecs.Open(source, framesUsed, transform.GetPageRange(source.Header), keepsDamaged);
        var header = file.Header;
        var several = header.Format is ImageFormat.Gif or ImageFormat.Webp && framesUsed > 1;
        // The intermediate file of an animated PNG can have fewer frames, because identical frames are merged.
        var frames = several ? Math.Min(framesUsed, header.Frames) : 1;
        var failOn = keepsDamaged ? Tolerant : GetFailOnOption(header.Format);
        var scale = 1.0 / DecodeSize.GetShrinkFactor(header, transform);
        var prepared = SourceNormalizer.Create(file, pixels, transform);
        Image? image = null;
        DecoderWarnings.Reset();
        try
        {
            image = PageSelector.Open(prepared, header, transform, failOn);
            if (image is not null)
            {
                return new SourceImage(file, prepared, failOn, image, 1, transform, several: false, pixels: null)
                {
                    IsPageSelection = true,
                };
            }
            image = Load(prepared, BuildLoadOptions(failOn, header.Format, frames, scale));
            // If libvips disagrees with the probed dimensions, reopen at full size to get the dimensions from libvips.
            var shrink = (int)(1 / scale);
            if (shrink > 1 && (image.Width, image.Height) != (header.Width / shrink, header.Height / shrink))
            {
                image.Dispose();
                scale = 1;
                image = Load(prepared, BuildLoadOptions(failOn, header.Format, frames, scale));
            }
            return new SourceImage(file, prepared, failOn, image, scale, transform, several, pixels);
        }
        catch
        {
            image?.Dispose();
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the image for sequential access, downscaled during decoding as far as the output size allows. The caller
    /// must dispose the image.
    /// </summary>
    /// <param name="width">The output width after orientation is applied.</param>
    /// <param name="height">The output height after orientation is applied.</param>
    public Image Read(int width, int height)
    {
        var scale = GetLoadScale(width, height);
        if (_pixels?.Read(scale, () => Decode(scale)) is not { } verified)
            return IsPageSelection ? ReadWhole() : Stream(scale);
        _hasUncheckedTiles = false;
        return verified;
    }

    /// <summary>
    /// Returns the exact size of the picture in the result of <see cref="Read"/>, before orientation is applied.
    /// Returns null unless the last row or column lies partly outside the picture.
    /// </summary>
    public (double Width, double Height)? GetPartialSize(int width, int height) =>
        GetLoadScale(width, height) is var scale && HasPartialPixels(scale)
            ? (StoredSize.Width * scale, StoredSize.Height * scale)
            : null;

    /// <summary>Returns the full-size image for random access. The caller must dispose it.</summary>
    public Image ReadWhole()
    {
        var options = BuildLoadOptions(_failOn, _header.Format, Frames, 1);
        return UnreadRows.IncludeAll(
            IsPageSelection ? TakeOrLoad(1, options) : Load(_prepared, options, Enums.Access.Random));
    }

    /// <summary>Decodes and verifies all rows of an 8-bit image.</summary>
    public void ReadRows(Action<ReadOnlySpan<byte>> consumer)
    {
        using var image = TakeOrLoad(1, BuildLoadOptions(_failOn, _header.Format, Frames, 1));
        ImageRows.Read(image, consumer);
        Verify();
    }

    /// <summary>Checks the whole image for damage. Call this after the last use of its pixels.</summary>
    /// <exception cref="VipsException">The image is damaged, and was not opened to keep the damage.</exception>
    public void Verify()
    {
        if (_failOn == Tolerant) return;
        _unread.Read();
        DecoderWarnings.Check();
        if (_hasUncheckedTiles) AvifGrid.Verify(_prepared.Bytes);
        _hasUncheckedTiles = false;
    }

    /// <summary>Records that another decoder has read all rows, so that they are not decoded again.</summary>
    public void MarkAsRead() => _unread.Dispose();

    public void Dispose()
    {
        _unread.Dispose();
        _opened?.Dispose();
        _file.Dispose();
    }

    private Image Decode(double scale)
    {
        using var streamed = Stream(scale);
        using var pixels = streamed.CopyMemory();
        Verify();
        return pixels.Copy();
    }

    private Image Stream(double scale)
    {
        var options = BuildLoadOptions(_failOn, _header.Format, Frames, scale);
        if (!HasPartialPixels(scale)) return _unread.Track(TakeOrLoad(scale, options));
        var file = ReducedJpeg.RoundUp(_prepared.Bytes, StoredSize.Width, StoredSize.Height, (int)(1 / scale));
        return _unread.Track(_prepared.Apply(Vips.Load(file, options, Enums.Access.Sequential)));
    }

    private bool HasPartialPixels(double scale) =>
        _header.Format == ImageFormat.Jpeg && !(double.IsInteger(Width * scale) && double.IsInteger(Height * scale));

    // libwebp's scaler would blend the frames of an animation, and mix in the colors of invisible pixels.
    private bool CanAverageOnLoad(Transform transform) =>
        Frames == 1 && !HasAlpha && transform.Interpolation != Interpolation.Nearest;

    // The JPEG decoder shrinks by integer factors, and the WebP decoder by any factor.
    private double GetLoadScale(int width, int height)
    {
        if (IsPageSelection) return 1;
        if (!_scalesWebp)
        {
            return _header.Lossless
                ? 1
                : 1.0 / DecodeSize.GetShrinkFactor(_header.Format, (Width, Height), (width, height));
        }
        return Math.Min(1, Math.Max((double)width / Width, (double)height / Height));
    }

    private Image TakeOrLoad(double scale, string options)
    {
        if (scale != _scale || _opened is not { } opened) return Load(_prepared, options);
        _opened = null;
        return opened;
    }

    /// <summary>
    /// Returns the libvips option that makes loading fail on any decoding error or warning, so that partial images are
    /// rejected. For TIFF, many of them are harmless, so <see cref="DecoderWarnings"/> checks them instead.
    /// </summary>
    private static string GetFailOnOption(ImageFormat format) =>
        format == ImageFormat.Tiff ? "fail_on=truncated" : "fail_on=warning";

    private static string BuildLoadOptions(string options, ImageFormat format, int frames, double scale)
    {
        if (frames > 1) options += FormattableString.Invariant($",n={frames}");
        if (scale == 1) return options;
        return format == ImageFormat.Webp
            ? options + FormattableString.Invariant($",scale={scale:R}")
            : options + FormattableString.Invariant($",shrink={(int)(1 / scale)}");
    }

    private static Image Load(SourceNormalizer prepared, string options, Enums.Access access = Enums.Access.Sequential)
    {
        if (prepared.NeedsRandomAccess) access = Enums.Access.Random;
        return prepared.Apply(Vips.Load(prepared.Bytes, options + prepared.GetPageOption(), access));
    }

    private static int GetSampleSize(Enums.BandFormat format) => format switch
    {
        Enums.BandFormat.Uchar or Enums.BandFormat.Char => 1,
        Enums.BandFormat.Ushort or Enums.BandFormat.Short => 2,
        Enums.BandFormat.Double => 8,
        _ => 4,
    };

    private static int GetOrientation(Image image) =>
        image.Contains("orientation") && image.Get("orientation") is int orientation ? orientation : Upright;

    private (int, int) Orient((int Width, int Height) size) => IsTransposed ? (size.Height, size.Width) : size;
}
