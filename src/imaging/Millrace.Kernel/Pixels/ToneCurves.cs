using Millrace.Imaging.Formats;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Converts encoded sample values to linear light, both in the range 0 to 1. HDR is tone-mapped to SDR with the ITU-R
/// BT.2390 EETF, which preserves shadows and midtones and compresses highlights.
/// </summary>
internal static class ToneCurves
{
    public const double HlgSystemGamma = 1.2;

    /// <summary>The peak of an HLG signal, relative to reference white.</summary>
    public const double HlgPeak = Peak / White;

    // The assumed mastering peak luminance and the HDR reference white (ITU-R BT.2408), in cd/m².
    private const double Peak = 1_000;
    private const double White = 203;
    private const double PqFull = 10_000;
    private const double M1 = 2610 / 16384.0;
    private const double M2 = 2523 / 32.0;
    private const double C1 = 3424 / 4096.0;
    private const double C2 = 2413 / 128.0;
    private const double C3 = 2392 / 128.0;

    /// <summary>Returns the light of a PQ sample, or the scene light of an HLG sample. Reference white is 1.</summary>
    public static double ToHdrLight(TransferCurve curve, double number) =>
        (curve == TransferCurve.Pq ? FromPq(number) : Peak * FromHlg(number)) / White;

    /// <summary>Returns the factor that compresses the light of a display into the range 0 to 1.</summary>
    public static double GetGain(double light) => light > 0 ? ToneMap(light * White) / light : 1;

    /// <summary>Converts a single channel. For HDR, the result is exact only for grays.</summary>
    public static double ToLinear(ColorDescription coding, double number) => coding.Curve switch
    {
        TransferCurve.Power => Math.Pow(number, coding.Exponent),
        TransferCurve.Pq => ToneMap(FromPq(number)),
        TransferCurve.Hlg => ToneMap(Peak * Math.Pow(FromHlg(number), HlgSystemGamma)),
        _ => number <= 0.04045 ? number / 12.92 : Math.Pow((number + 0.055) / 1.055, 2.4),
    };

    private static double FromPq(double number)
    {
        var power = Math.Pow(number, 1 / M2);
        return PqFull * Math.Pow(Math.Max(power - C1, 0) / (C2 - (C3 * power)), 1 / M1);
    }

    private static double ToPq(double light)
    {
        var power = Math.Pow(light / PqFull, M1);
        return Math.Pow((C1 + (C2 * power)) / (1 + (C3 * power)), M2);
    }

    private static double FromHlg(double number)
    {
        const double a = 0.17883277, b = 0.28466892, c = 0.55991073;
        return number <= 0.5 ? number * number / 3 : (Math.Exp((number - c) / a) + b) / 12;
    }

    private static double ToneMap(double light)
    {
        var peak = ToPq(Peak);
        var number = Math.Min(ToPq(light) / peak, 1);
        var full = ToPq(White) / peak;
        var knee = (1.5 * full) - 0.5;
        if (number > knee)
        {
            var t = (number - knee) / (1 - knee);
            var (t2, t3) = (t * t, t * t * t);
            number = (((2 * t3) - (3 * t2) + 1) * knee) + ((t3 - (2 * t2) + t) * (1 - knee))
                + (((3 * t2) - (2 * t3)) * full);
        }
        return Math.Clamp(FromPq(number * peak) / White, 0, 1);
    }
}
