using Millrace.Imaging.Formats.Tiff;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>Converts the YCbCr or Lab samples of a TIFF that libvips has loaded as RGB.</summary>
internal static class TiffColors
{
    private const double LabLightness = 100 / 255.0;
    private const double Middle = 128;
    private const double ByteModulus = 256;

    // The ITU-R BT.601 matrix, which is the TIFF default.
    private static readonly double[,] FromYCbCr = { { 1, 0, 1.402 }, { 1, -0.344136, -0.714136 }, { 1, 1.772, 0 } };

    public static Image Convert(Image image, TiffPhotometric? photometric)
    {
        using var three = image.ExtractBand(0, n: 3);
        using var colors = photometric switch
        {
            TiffPhotometric.YCbCr => YCbCrToRgb(three),
            TiffPhotometric.CieLab => SignedToLab(three),
            _ => ToLab(three),
        };
        if (image.Bands == 3) return colors.Copy();
        using var alpha = image.ExtractBand(3);
        return colors.Bandjoin(alpha);
    }

    private static Image YCbCrToRgb(Image image)
    {
        using var centered = image.Linear([1, 1, 1], [0, -Middle, -Middle]);
        using var matrix = Image.NewFromArray(FromYCbCr);
        using var colors = centered.Recomb(matrix);
        using var bytes = Colors.ToBytes(colors);
        return bytes.Copy(interpretation: Enums.Interpretation.Srgb);
    }

    private static Image SignedToLab(Image image)
    {
        using var shifted = image.Linear([1, 1, 1], [0, Middle, Middle]);
        using var unsigned = shifted.RemainderConst([ByteModulus]);
        return ToLab(unsigned);
    }

    private static Image ToLab(Image image)
    {
        using var lab = image.Linear([LabLightness, 1, 1], [0, -Middle, -Middle]);
        return lab.Copy(interpretation: Enums.Interpretation.Lab);
    }
}
