using Millrace.Imaging.Transforms;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Computes the expected results of color conversions with the formulas of IEC 61966-2-1.</summary>
internal static class SrgbMath
{
    // Matrices from linear Display P3 and BT.2020 to linear sRGB (D65), derived from the matrices in the standards.
    private static readonly double[,] FromP3 =
        { { 1.22494, -0.22494, 0 }, { -0.042057, 1.042057, 0 }, { -0.019638, -0.078636, 1.098273 } };

    private static readonly double[,] FromBt2020 =
        { { 1.660491, -0.587641, -0.07285 }, { -0.12455, 1.1329, -0.008349 }, { -0.018151, -0.100579, 1.11873 } };

    /// <summary>Converts an sRGB value to linear light. Both range from 0 to 1.</summary>
    public static double ToLinear(double number) =>
        number <= 0.04045 ? number / 12.92 : Math.Pow((number + 0.055) / 1.055, 2.4);

    /// <summary>Converts linear light to an sRGB value from 0 to 255.</summary>
    public static byte FromLinear(double light)
    {
        var bounded = Math.Clamp(light, 0, 1);
        var number = bounded <= 0.0031308 ? 12.92 * bounded : (1.055 * Math.Pow(bounded, 1 / 2.4)) - 0.055;
        return (byte)Math.Round(255 * number);
    }

    /// <summary>Converts a Display P3 color to sRGB.</summary>
    public static Color FromDisplayP3(Color color) => ApplyMatrix(color, FromP3);

    /// <summary>Converts a color with BT.2020 primaries and the sRGB curve to sRGB.</summary>
    public static Color FromWide(Color color) => ApplyMatrix(color, FromBt2020);

    private static Color ApplyMatrix(Color color, double[,] shares)
    {
        double[] light = [ToLinear(color.Red / 255.0), ToLinear(color.Green / 255.0), ToLinear(color.Blue / 255.0)];
        return new Color(Channel(0), Channel(1), Channel(2));

        byte Channel(int row) =>
            FromLinear((shares[row, 0] * light[0]) + (shares[row, 1] * light[1]) + (shares[row, 2] * light[2]));
    }
}
