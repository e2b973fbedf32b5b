using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// A source whose header libvips has read, before a pixel is decoded. It is opened once where that will do: a JPEG at
/// once as small as its result needs it, going by the sides that the header probe found and libvips confirmed. Dispose
/// it after the pixels were read.
/// </summary>
internal sealed class Source : IDisposable
{
    private const int Upright = 1;
    private const int FirstTurned = 5;

    // Pins the bytes for libvips, which reads them where they are: disposed after the last pixel was read.
    private readonly NetVips.Source _encoded;
    private readonly Preparation _prepared;
    private readonly string _failOn;
    private readonly ImageHeader _header;
    private readonly double _scale;
    private readonly SharedPixels? _pixels;
    private Image? _opened;

    private Source(
        NetVips.Source encoded, Preparation prepared, string failOn, ImageHeader header, Image opened, double scale,
        Transform transform, bool several, SharedPixels? pixels)
    {
        (_encoded, _prepared, _failOn) = (encoded, prepared, failOn);
        (_header, _opened, _scale) = (header, opened, scale);
        Frames = several ? Math.Max(1, opened.Height / opened.PageHeight) : 1;
        _pixels = Frames == 1 ? pixels : null;
        Orientation = transform.AutoOrient && Frames == 1 ? OrientationOf(opened) : Upright;
        NeedsTransform = Colors.NeedTransform(opened, transform);
        IsDeep = DeepPixels.Stay(opened, header.Format, transform);
        HasAlpha = opened.HasAlpha();
        PixelBytes = opened.Bands * NumberBytes(opened.Format);
        var (width, height) = scale == 1 ? (opened.Width, opened.Height / Frames) : (header.Width, header.Height);
        (Width, Height) = IsTurned ? (height, width) : (width, height);
    }

    /// <summary>What the probe found.</summary>
    public ImageHeader Header => _header;

    /// <summary>Whether it has transparency.</summary>
    public bool HasAlpha { get; }

    /// <summary>Bytes that a pixel takes as it is decoded.</summary>
    public int PixelBytes { get; }

    /// <summary>Width once upright.</summary>
    public int Width { get; }

    /// <summary>Height of one frame once upright.</summary>
    public int Height { get; }

    /// <summary>Frames that will be decoded.</summary>
    public int Frames { get; }

    /// <summary>EXIF orientation to apply, 1 to 8; 1 where it is not to be applied.</summary>
    public int Orientation { get; }

    /// <summary>Whether an ICC transform has to bring the colours into sRGB.</summary>
    public bool NeedsTransform { get; }

    /// <summary>Whether its pixels keep more than 8 bits a channel.</summary>
    public bool IsDeep { get; }

    /// <summary>Whether a part was chosen: its pixels are those that were opened, and read once.</summary>
    public bool IsPart { get; private init; }

    public bool IsOriented => Orientation != Upright;

    /// <summary>Whether its stored sides are those of the upright image the other way round.</summary>
    public bool IsTurned => Orientation >= FirstTurned;

    /// <summary>Reads the header; a progressive JPEG is made sequential before.</summary>
    /// <param name="bytes">The encoded image; not to be changed until this is disposed.</param>
    /// <param name="header">What the probe found in it.</param>
    /// <param name="transform">What it is read for.</param>
    /// <param name="framesUsed">Frames that the transform works on at most.</param>
    /// <param name="pixels">For all results of these bytes; null when there is one.</param>
    /// <param name="keepsDamaged">Whether what can be decoded will do.</param>
    public static Source Open(
        byte[] bytes, ImageHeader header, Transform transform, int framesUsed, SharedPixels? pixels = null,
        bool keepsDamaged = false)
    {
        (bytes, header) = ForeignFormats.Open(bytes, header, transform, framesUsed);
        var several = header.Format is ImageFormat.Gif or ImageFormat.Webp && framesUsed > 1;
        var frames = several ? framesUsed : 1;
        var failOn = keepsDamaged ? "fail_on=none" : FailOn(header.Format);
        var scale = 1.0 / DecodeSize.Shrink(header, transform);
        var prepared = Preparation.Of(bytes, header, pixels);
        var encoded = NetVips.Source.NewFromMemory(prepared.Bytes);
        Image? image = null;
        try
        {
            image = SourcePart.Open(prepared, header, transform, failOn);
            if (image is not null)
            {
                return new Source(encoded, prepared, failOn, header, image, 1, transform, several: false, pixels: null)
                {
                    IsPart = true,
                };
            }
            image = Load(encoded, prepared, Options(failOn, header.Format, frames, scale));
            // Where libvips sees other sides than the probe, its own count, and it has to tell them whole.
            var shrink = (int)(1 / scale);
            if (shrink > 1 && (image.Width, image.Height) != (header.Width / shrink, header.Height / shrink))
            {
                image.Dispose();
                scale = 1;
                image = Load(encoded, prepared, Options(failOn, header.Format, frames, scale));
            }
            return new Source(encoded, prepared, failOn, header, image, scale, transform, several, pixels);
        }
        catch
        {
            image?.Dispose();
            encoded.Dispose();
            throw;
        }
    }

    /// <summary>
    /// The image for one pass from top to bottom, as small as its decoder makes it for a result of these sides. The
    /// caller disposes it.
    /// </summary>
    /// <param name="width">Of the result, upright.</param>
    /// <param name="height">Of the result, upright.</param>
    public Image Read(int width, int height)
    {
        var scale = ScaleFor(width, height);
        var options = Options(_failOn, _header.Format, Frames, scale);
        return _pixels?.Read(scale, () => Load(_encoded, _prepared, options)) ?? Take(scale, options);
    }

    /// <summary>The whole image, to be read in any order. The caller disposes it.</summary>
    public Image ReadWhole()
    {
        var options = Options(_failOn, _header.Format, Frames, 1);
        return IsPart ? Take(1, options) : Load(_encoded, _prepared, options, Enums.Access.Random);
    }

    public void Dispose()
    {
        _opened?.Dispose();
        _encoded.Dispose();
    }

    // A decoder of JPEG divides by whole numbers, one of WebP scales; that of an animation would mix its frames.
    private double ScaleFor(int width, int height)
    {
        if (IsPart) return 1;
        if (_header.Format != ImageFormat.Webp || Frames > 1)
            return _header.Lossless ? 1 : 1.0 / DecodeSize.Shrink(_header.Format, (Width, Height), (width, height));
        return Math.Min(1, Math.Max((double)width / Width, (double)height / Height));
    }

    private Image Take(double scale, string options)
    {
        if (scale != _scale || _opened is not { } opened) return Load(_encoded, _prepared, options);
        _opened = null;
        return opened;
    }

    /// <summary>
    /// Every decoding error counts: a picture that is half there is no picture. Warnings count too, but for TIFF, where
    /// most are of tags: <see cref="TiffWarnings"/> judges those.
    /// </summary>
    private static string FailOn(ImageFormat format) =>
        format == ImageFormat.Tiff ? "fail_on=error" : "fail_on=warning";

    private static string Options(string options, ImageFormat format, int frames, double scale)
    {
        if (frames > 1) options += FormattableString.Invariant($",n={frames}");
        if (scale == 1) return options;
        return format == ImageFormat.Webp
            ? options + FormattableString.Invariant($",scale={scale:R}")
            : options + FormattableString.Invariant($",shrink={(int)(1 / scale)}");
    }

    private static Image Load(
        NetVips.Source encoded, Preparation prepared, string options,
        Enums.Access access = Enums.Access.Sequential) =>
        prepared.Apply(Image.NewFromSource(encoded, options, access: access));

    private static int NumberBytes(Enums.BandFormat format) => format switch
    {
        Enums.BandFormat.Uchar or Enums.BandFormat.Char => 1,
        Enums.BandFormat.Ushort or Enums.BandFormat.Short => 2,
        Enums.BandFormat.Double => 8,
        _ => 4,
    };

    private static int OrientationOf(Image image) =>
        image.Contains("orientation") && image.Get("orientation") is int orientation ? orientation : Upright;
}
