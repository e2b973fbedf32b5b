namespace Millrace.Imaging.Formats;

/// <summary>How much light a number of an encoded image stands for.</summary>
public enum TransferCurve
{
    /// <summary>The curve of sRGB, which stands for that of ordinary video too.</summary>
    Srgb,

    /// <summary>A power: 1 is linear light.</summary>
    Power,

    /// <summary>Perceptual quantisation of HDR, up to 10,000 cd/m² (ITU-R BT.2100).</summary>
    Pq,

    /// <summary>Hybrid log-gamma of HDR (ITU-R BT.2100).</summary>
    Hlg,
}

/// <summary>Where red, green, blue and white lie, as CIE x and y.</summary>
/// <param name="RedX">Of red.</param>
/// <param name="RedY">Of red.</param>
/// <param name="GreenX">Of green.</param>
/// <param name="GreenY">Of green.</param>
/// <param name="BlueX">Of blue.</param>
/// <param name="BlueY">Of blue.</param>
/// <param name="WhiteX">Of white.</param>
/// <param name="WhiteY">Of white.</param>
public readonly record struct Chromaticities(
    double RedX, double RedY, double GreenX, double GreenY, double BlueX, double BlueY, double WhiteX, double WhiteY)
{
    /// <summary>Those of sRGB and ITU-R BT.709.</summary>
    public static Chromaticities Srgb { get; } = new(0.64, 0.33, 0.3, 0.6, 0.15, 0.06, 0.3127, 0.329);

    /// <summary>Whether no value is further than that from its like.</summary>
    internal bool IsNear(Chromaticities other, double distance) =>
        Math.Abs(RedX - other.RedX) <= distance && Math.Abs(RedY - other.RedY) <= distance
        && Math.Abs(GreenX - other.GreenX) <= distance && Math.Abs(GreenY - other.GreenY) <= distance
        && Math.Abs(BlueX - other.BlueX) <= distance && Math.Abs(BlueY - other.BlueY) <= distance
        && Math.Abs(WhiteX - other.WhiteX) <= distance && Math.Abs(WhiteY - other.WhiteY) <= distance;
}

/// <summary>
/// Which colours an image's numbers stand for, where its file says so without an ICC profile: by code points (ITU-T
/// H.273) in AVIF and PNG, by gamma and chromaticities in PNG.
/// </summary>
/// <param name="Primaries">Of its red, green, blue and white.</param>
/// <param name="Curve">From number to light.</param>
/// <param name="Exponent">Of <see cref="TransferCurve.Power"/>; else 1.</param>
public sealed record ColorCoding(Chromaticities Primaries, TransferCurve Curve, double Exponent = 1)
{
    private static readonly ColorCoding Srgb = new(Chromaticities.Srgb, TransferCurve.Srgb);

    // What a decoder's rounding leaves of 1/2.2, and of chromaticities with two decimals.
    private const double SameExponent = 0.1;
    private const double SamePlace = 0.005;

    /// <summary>
    /// By code points; null where they say sRGB, nothing, or what nobody uses: viewers take those for sRGB.
    /// </summary>
    /// <param name="primaries">Table 2 of ITU-T H.273.</param>
    /// <param name="transfer">Table 3 of ITU-T H.273.</param>
    public static ColorCoding? Of(int primaries, int transfer)
    {
        var coding = new ColorCoding(PrimariesOf(primaries), CurveOf(transfer), ExponentOf(transfer));
        return coding == Srgb ? null : coding;
    }

    /// <summary>By a PNG's gamma; null where that is sRGB's.</summary>
    /// <param name="gamma">What light was raised to.</param>
    /// <param name="primaries">Null: those of sRGB.</param>
    public static ColorCoding? OfGamma(double gamma, Chromaticities? primaries)
    {
        if (gamma is < 0.1 or > 10) return null;
        var exponent = 1 / gamma;
        var isSrgb = Math.Abs(exponent - 2.2) < SameExponent;
        var isNear = primaries is not { } named || named.IsNear(Chromaticities.Srgb, SamePlace);
        if (isSrgb && isNear) return null;
        var places = isNear ? Chromaticities.Srgb : primaries!.Value;
        return isSrgb ? new(places, TransferCurve.Srgb) : new(places, TransferCurve.Power, exponent);
    }

    private static Chromaticities PrimariesOf(int code) => code switch
    {
        5 => new(0.64, 0.33, 0.29, 0.6, 0.15, 0.06, 0.3127, 0.329),
        6 or 7 => new(0.63, 0.34, 0.31, 0.595, 0.155, 0.07, 0.3127, 0.329),
        9 => new(0.708, 0.292, 0.17, 0.797, 0.131, 0.046, 0.3127, 0.329),
        11 => new(0.68, 0.32, 0.265, 0.69, 0.15, 0.06, 0.314, 0.351),
        12 => new(0.68, 0.32, 0.265, 0.69, 0.15, 0.06, 0.3127, 0.329),
        _ => Chromaticities.Srgb,
    };

    private static TransferCurve CurveOf(int code) => code switch
    {
        4 or 5 or 8 => TransferCurve.Power,
        16 => TransferCurve.Pq,
        18 => TransferCurve.Hlg,
        _ => TransferCurve.Srgb,
    };

    private static double ExponentOf(int code) => code switch
    {
        4 => 2.2,
        5 => 2.8,
        _ => 1,
    };
}
