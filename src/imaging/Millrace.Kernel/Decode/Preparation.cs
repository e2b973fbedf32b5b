using Millrace.Imaging.Formats;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// What is done to an encoded image before libvips reads it, and to the numbers that libvips gives, so that every other
/// step meets ordinary ones: of grey, RGB, CMYK or Lab, with at most one channel more, and a profile where they are not
/// sRGB.
/// </summary>
internal sealed class Preparation
{
    private const double LabLightness = 100 / 255.0;
    private const double Middle = 128;
    private const double Wheel = 256;

    // ITU-R BT.601, as TIFF has it by default.
    private static readonly double[,] FromYCbCr = { { 1, 0, 1.402 }, { 1, -0.344136, -0.714136 }, { 1, 1.772, 0 } };

    private readonly ColorCoding? _coding;
    private readonly TiffPhotometric? _photometric;

    private Preparation(byte[] bytes, ImageFormat format)
    {
        Bytes = bytes;
        _coding = HeaderProbe.ReadColor(bytes, format);
        if (format != ImageFormat.Tiff || TiffLayout.Read(bytes) is not { } layout || !IsMisread(layout)) return;
        _photometric = layout.Photometric;
        Bytes = bytes.ToArray();
        // Both bytes of the number, whatever their order: the other one is zero.
        var isLittle = bytes[0] == (byte)'I';
        Bytes[layout.PhotometricAt + (isLittle ? 0 : 1)] = (byte)TiffPhotometric.Rgb;
    }

    /// <summary>What libvips is given.</summary>
    public byte[] Bytes { get; }

    /// <summary>Makes one ready.</summary>
    /// <param name="bytes">The encoded image; not changed.</param>
    /// <param name="header">What the probe found in it.</param>
    /// <param name="pixels">For all results of these bytes; null when there is one.</param>
    public static Preparation Of(byte[] bytes, ImageHeader header, SharedPixels? pixels)
    {
        var repaired = header.Format switch
        {
            ImageFormat.Jpeg => JpegRepair.Apply(bytes),
            ImageFormat.Gif => GifRepair.Apply(bytes),
            ImageFormat.Webp => WebpRepair.Apply(bytes),
            _ => bytes,
        };
        if (header.Format == ImageFormat.Jpeg && (header.Progressive || HeaderProbe.IsDeepJpeg(repaired)))
        {
            var sequential = pixels is null ? SequentialJpeg.Rewrite(repaired) : pixels.Sequential(repaired);
            // libvips takes no other than 8 bits.
            if (sequential is null && HeaderProbe.IsDeepJpeg(repaired))
                throw UnreadableException.Damaged("12-bit JPEG");
            repaired = sequential ?? repaired;
        }
        return new Preparation(repaired, header.Format);
    }

    /// <summary>Makes what libvips opened ordinary; disposes it where the result is another.</summary>
    public Image Apply(Image opened)
    {
        using var picture = new Picture(opened, frames: 1);
        picture.Apply(Ordinary);
        picture.Apply(image => _photometric switch
        {
            TiffPhotometric.YCbCr => YCbCrToRgb(image),
            TiffPhotometric.CieLab => SignedToLab(image),
            TiffPhotometric.IccLab => ToLab(image),
            _ => image,
        });
        if (_coding is { } coding && CodedProfile.Of(coding) is { } profile)
        {
            picture.Apply(InColors);
            picture.Apply(image => Colors.WithProfile(image, profile));
        }
        return picture.Image.Copy();
    }

    // libvips gives these numbers as they are, and calls them RGB or nothing.
    private static bool IsMisread(TiffLayout layout) => layout switch
    {
        { IsJpeg: true } => false,
        { Photometric: TiffPhotometric.YCbCr, IsSubsampled: false } => true,
        { Photometric: TiffPhotometric.CieLab or TiffPhotometric.IccLab, BitsPerSample: 8 } => true,
        _ => false,
    };

    // Of several further channels only the first can be transparency; the others are selections and spot colours.
    private static Image Ordinary(Image image)
    {
        var colors = image.Interpretation switch
        {
            Enums.Interpretation.Bw or Enums.Interpretation.Grey16 => 1,
            Enums.Interpretation.Cmyk => 4,
            _ => 3,
        };
        return image.Bands > colors + 1 ? image.ExtractBand(0, n: colors + 1) : image;
    }

    // The profile is one of RGB.
    private static Image InColors(Image image) => image.Bands >= 3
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
        using var unsigned = shifted.RemainderConst([Wheel]);
        return ToLab(unsigned);
    }

    private static Image ToLab(Image image)
    {
        using var three = image.ExtractBand(0, n: 3);
        using var lab = three.Linear([LabLightness, 1, 1], [0, -Middle, -Middle]);
        return lab.Copy(interpretation: Enums.Interpretation.Lab);
    }
}
