using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Webp;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Repairs an encoded image before libvips loads it and normalizes the loaded pixels. Later steps receive only
/// grayscale, RGB, CMYK or Lab, with at most one extra channel, and with an ICC profile if the colors are not sRGB.
/// </summary>
internal sealed class SourceNormalizer
{
    private const double LabLightness = 100 / 255.0;
    private const double Middle = 128;
    private const double ByteModulus = 256;

    // The ITU-R BT.601 matrix, which is the TIFF default.
    private static readonly double[,] FromYCbCr = { { 1, 0, 1.402 }, { 1, -0.344136, -0.714136 }, { 1, 1.772, 0 } };

    private readonly ColorDescription? _coding;
    private readonly TiffPhotometric? _photometric;
    private readonly AvifNormalizer? _avif;

    private SourceNormalizer(byte[] bytes, ImageFormat format, bool prefersThumbnail)
    {
        _avif = format == ImageFormat.Avif ? new AvifNormalizer(bytes, prefersThumbnail) : null;
        Bytes = _avif?.Bytes ?? bytes;
        _coding = HeaderProbe.ReadColor(bytes, format);
        if (format != ImageFormat.Tiff || TiffLayout.Read(bytes) is not { } layout || !IsMisread(layout)) return;
        _photometric = layout.Photometric;
        Bytes = bytes.ToArray();
        // The higher bytes of the value are already zero.
        Bytes[layout.PhotometricAt] = (byte)TiffPhotometric.Rgb;
    }

    /// <summary>The bytes to pass to libvips.</summary>
    public byte[] Bytes { get; }

    /// <summary>Whether libvips must load the image for random access.</summary>
    public bool NeedsRandomAccess => _avif is { NeedsRandomAccess: true };

    /// <summary>Repairs an encoded image and determines how to normalize its pixels.</summary>
    /// <param name="bytes">The encoded image. The array is not modified.</param>
    /// <param name="pixels">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
    /// <param name="prefersThumbnail">Whether an embedded thumbnail is loaded instead of the image.</param>
    public static SourceNormalizer Create(byte[] bytes, ImageHeader header, DecodeCache? pixels, bool prefersThumbnail)
    {
        var repaired = header.Format switch
        {
            ImageFormat.Jpeg => JpegRepair.Apply(bytes),
            ImageFormat.Gif => GifRepair.Apply(bytes),
            ImageFormat.Webp => WebpRepair.Apply(bytes),
            _ => bytes,
        };
        if (header.Format == ImageFormat.Jpeg && (header.Progressive || HeaderProbe.Is12BitJpeg(repaired)))
        {
            var sequential = pixels is null
                ? SequentialTranscoder.Rewrite(repaired)
                : pixels.GetSequentialJpeg(repaired);
            // libvips supports only 8-bit JPEG.
            if (sequential is null && HeaderProbe.Is12BitJpeg(repaired))
                throw ImageDecodeException.Damaged("12-bit JPEG");
            repaired = sequential ?? repaired;
        }
        return new SourceNormalizer(repaired, header.Format, prefersThumbnail);
    }

    /// <summary>Normalizes an image that libvips has loaded. Takes ownership of <paramref name="opened"/>.</summary>
    public Image Apply(Image opened)
    {
        using var picture = new WorkingImage(opened, frames: 1);
        picture.Apply(DropExtraChannels);
        _avif?.Apply(picture);
        picture.Apply(image => _photometric switch
        {
            TiffPhotometric.YCbCr => YCbCrToRgb(image),
            TiffPhotometric.CieLab => SignedToLab(image),
            TiffPhotometric.IccLab => ToLab(image),
            _ => image,
        });
        if (_coding is { } coding && IccProfileBuilder.Build(coding) is { } profile)
        {
            picture.Apply(EnsureRgb);
            picture.Apply(image => Colors.WithProfile(image, profile));
        }
        return picture.Image.Copy();
    }

    // Returns whether libvips loads this TIFF layout without converting its colors, and mislabels them as RGB or
    // unknown.
    private static bool IsMisread(TiffLayout layout) => layout switch
    {
        { IsJpeg: true } => false,
        { Photometric: TiffPhotometric.YCbCr, IsSubsampled: false } => true,
        { Photometric: TiffPhotometric.CieLab or TiffPhotometric.IccLab, BitsPerSample: 8 } => true,
        _ => false,
    };

    // Only the first extra channel can be alpha. The others are selection masks or spot colors, and are dropped.
    private static Image DropExtraChannels(Image image)
    {
        var colors = image.Interpretation switch
        {
            Enums.Interpretation.Bw or Enums.Interpretation.Grey16 => 1,
            Enums.Interpretation.Cmyk => 4,
            _ => 3,
        };
        return image.Bands > colors + 1 ? image.ExtractBand(0, n: colors + 1) : image;
    }

    // The generated profile is an RGB profile, so grayscale images must be converted to RGB.
    private static Image EnsureRgb(Image image) => image.Bands >= 3
        ? image
        : image.Colourspace(image.Interpretation == Enums.Interpretation.Grey16
            ? Enums.Interpretation.Rgb16
            : Enums.Interpretation.Srgb);

    private static Image YCbCrToRgb(Image image)
    {
        using var three = image.ExtractBand(0, n: 3);
        using var centered = three.Linear([1, 1, 1], [0, -Middle, -Middle]);
        using var matrix = Image.NewFromArray(FromYCbCr);
        using var colors = centered.Recomb(matrix);
        using var bytes = Colors.ToBytes(colors);
        return bytes.Copy(interpretation: Enums.Interpretation.Srgb);
    }

    private static Image SignedToLab(Image image)
    {
        using var three = image.ExtractBand(0, n: 3);
        using var shifted = three.Linear([1, 1, 1], [0, Middle, Middle]);
        using var unsigned = shifted.RemainderConst([ByteModulus]);
        return ToLab(unsigned);
    }

    private static Image ToLab(Image image)
    {
        using var three = image.ExtractBand(0, n: 3);
        using var lab = three.Linear([LabLightness, 1, 1], [0, -Middle, -Middle]);
        return lab.Copy(interpretation: Enums.Interpretation.Lab);
    }
}
