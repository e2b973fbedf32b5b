namespace Millrace.Jpeg.Codec;

/// <summary>
/// The quantization tables. They are based on the steps that jpegli (by the JPEG XL Project Authors) uses at quality
/// 80, which are much flatter than the examples in T.81 K.1.
/// </summary>
internal static class QuantizationTables
{
    private const int StepMax = 255;

    // Coarser steps for color and for high frequencies save another 1% at equal SSIMULACRA 2 scores.
    private const double ColorWeight = 1.3;
    private const double FrequencyWeight = 1.02;

    // Below quality 80, the steps grow more slowly than libjpeg's, so that a quality looks the same with both encoders.
    private const double LowQualityExponent = 0.78;

    private static readonly byte[] Luminance =
    [
        5, 8, 13, 12, 15, 15, 17, 17, 8, 9, 13, 12, 15, 14, 18, 18, 13, 13, 13, 15, 16, 17, 17, 19,
        12, 12, 15, 15, 18, 21, 21, 20, 15, 15, 16, 18, 20, 22, 25, 24, 15, 14, 17, 21, 22, 24, 22, 27,
        17, 18, 17, 21, 25, 22, 24, 24, 17, 18, 19, 20, 24, 27, 24, 19,
    ];

    private static readonly byte[] Chrominance =
    [
        5, 6, 11, 10, 12, 11, 13, 14, 6, 9, 11, 9, 11, 10, 12, 13, 11, 11, 11, 10, 11, 11, 12, 13,
        10, 9, 10, 9, 12, 12, 13, 14, 12, 11, 11, 12, 9, 14, 11, 14, 11, 10, 11, 12, 14, 12, 14, 21,
        13, 12, 12, 13, 11, 14, 22, 20, 14, 13, 13, 14, 14, 21, 20, 170,
    ];

    /// <summary>Returns a quantization table in row-major order.</summary>
    /// <param name="isColor">True for the chrominance table, false for the luminance table.</param>
    /// <param name="quality">The JPEG quality, 1 to 100.</param>
    public static byte[] Create(bool isColor, int quality)
    {
        var scale = (quality < 50 ? 50.0 / quality : 2 - (quality / 50.0)) / 0.4;
        if (scale > 1) scale = Math.Pow(scale, LowQualityExponent);
        return [.. (isColor ? Chrominance : Luminance).Select((step, place) =>
            (byte)Math.Clamp(Math.Round(step * scale * GetWeight(isColor, place)), 1, StepMax))];
    }

    private static double GetWeight(bool isColor, int place) => place == 0
        ? 1
        : (isColor ? ColorWeight : 1) * Math.Pow(FrequencyWeight, (place / 8) + (place % 8) - 3);
}
