namespace Millrace.Jpeg.Codec;

/// <summary>The example quantization tables from T.81 K.1, scaled by quality in the same way as in libjpeg.</summary>
internal static class QuantizationTables
{
    private const int StepMax = 255;

    private static readonly byte[] Luminance =
    [
        16, 11, 10, 16, 24, 40, 51, 61, 12, 12, 14, 19, 26, 58, 60, 55, 14, 13, 16, 24, 40, 57, 69, 56,
        14, 17, 22, 29, 51, 87, 80, 62, 18, 22, 37, 56, 68, 109, 103, 77, 24, 35, 55, 64, 81, 104, 113, 92,
        49, 64, 78, 87, 103, 121, 120, 101, 72, 92, 95, 98, 112, 100, 103, 99,
    ];

    private static readonly byte[] Chrominance =
    [
        17, 18, 24, 47, 99, 99, 99, 99, 18, 21, 26, 66, 99, 99, 99, 99, 24, 26, 56, 99, 99, 99, 99, 99,
        47, 66, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99,
        99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99, 99,
    ];

    /// <summary>Returns a quantization table in row-major order.</summary>
    /// <param name="isColor">True for the chrominance table, false for the luminance table.</param>
    /// <param name="quality">The JPEG quality, 1 to 100.</param>
    public static byte[] Create(bool isColor, int quality)
    {
        var percent = quality < 50 ? 5000 / quality : 200 - (2 * quality);
        return [.. (isColor ? Chrominance : Luminance)
            .Select(step => (byte)Math.Clamp(((step * percent) + 50) / 100, 1, StepMax))];
    }
}
