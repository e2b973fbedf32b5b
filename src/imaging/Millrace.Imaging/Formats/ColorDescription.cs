namespace Millrace.Imaging.Formats;

/// <summary>The transfer function that maps encoded sample values to light intensity.</summary>
public enum TransferCurve
{
    /// <summary>The sRGB curve, which is also used for standard dynamic range video.</summary>
    Srgb,

    /// <summary>A power function. An exponent of 1 is linear light.</summary>
    Power,

    /// <summary>The HDR perceptual quantizer, up to 10,000 cd/m² (ITU-R BT.2100).</summary>
    Pq,

    /// <summary>HDR hybrid log-gamma (ITU-R BT.2100).</summary>
    Hlg,
}

/// <summary>The CIE xy coordinates of the red, green and blue primaries and of the white point.</summary>
public readonly record struct Chromaticities(
    double RedX, double RedY, double GreenX, double GreenY, double BlueX, double BlueY, double WhiteX, double WhiteY)
{
    /// <summary>The chromaticities of sRGB and ITU-R BT.709.</summary>
    public static Chromaticities Srgb { get; } = new(0.64, 0.33, 0.3, 0.6, 0.15, 0.06, 0.3127, 0.329);

    /// <summary>Returns whether every coordinate is within the given distance of its counterpart.</summary>
    internal bool IsNear(Chromaticities other, double distance) =>
        Math.Abs(RedX - other.RedX) <= distance && Math.Abs(RedY - other.RedY) <= distance
        && Math.Abs(GreenX - other.GreenX) <= distance && Math.Abs(GreenY - other.GreenY) <= distance
        && Math.Abs(BlueX - other.BlueX) <= distance && Math.Abs(BlueY - other.BlueY) <= distance
        && Math.Abs(WhiteX - other.WhiteX) <= distance && Math.Abs(WhiteY - other.WhiteY) <= distance;
}

/// <summary>
/// The color encoding of an image without an ICC profile. AVIF and PNG can declare it with code points (ITU-T H.273),
/// and PNG also with gamma and chromaticities.
/// </summary>
/// <param name="Primaries">The primaries and white point.</param>
/// <param name="Curve">The transfer function.</param>
/// <param name="Exponent">The exponent for <see cref="TransferCurve.Power"/>; otherwise 1.</param>
public sealed record ColorDescription(Chromaticities Primaries, TransferCurve Curve, double Exponent = 1)
{
    internal static readonly ColorDescription Srgb = new(Chromaticities.Srgb, TransferCurve.Srgb);

    // Tolerances for a rounded gamma of 1/2.2 and for chromaticities rounded to two decimal places.
    private const double ExponentTolerance = 0.1;
    private const double ChromaticityTolerance = 0.005;

    public bool IsHdr => Curve is TransferCurve.Pq or TransferCurve.Hlg;

    /// <summary>Reads the cicp tag of an ICC profile. Returns null unless it declares PQ or HLG.</summary>
    public static ColorDescription? FromHdrProfile(ReadOnlySpan<byte> profile)
    {
        const int TableAt = 128, EntryBytes = 12, TagsMax = 100;
        var reader = new ByteReader(profile);
        reader.TryUInt32(TableAt, out var tags);
        for (var i = 0; i < Math.Min(tags, TagsMax); i++)
        {
            var entry = TableAt + 4 + (i * EntryBytes);
            if (reader.MatchesAt(entry, "cicp"u8) && reader.TryUInt32(entry + 4, out var at)
                && reader.From(at + 8L) is [var primaries, var transfer, ..])
            {
                return FromCodePoints(primaries, transfer) is { IsHdr: true } coding ? coding : null;
            }
        }

        return null;
    }

    /// <summary>Returns the code points of an HDR encoding.</summary>
    public (byte Primaries, byte Transfer) GetHdrCodePoints() => (
        (byte)Enumerable.Range(1, 12).First(code => GetPrimaries(code) == Primaries),
        (byte)(Curve == TransferCurve.Pq ? 16 : 18));

    /// <summary>
    /// Creates an encoding from code points. Returns null for sRGB and for unspecified or rare values, which viewers
    /// treat as sRGB.
    /// </summary>
    /// <param name="primaries">A value from Table 2 of ITU-T H.273.</param>
    /// <param name="transfer">A value from Table 3 of ITU-T H.273.</param>
    public static ColorDescription? FromCodePoints(int primaries, int transfer)
    {
        var coding = new ColorDescription(GetPrimaries(primaries), GetCurve(transfer), GetExponent(transfer));
        return coding == Srgb ? null : coding;
    }

    /// <summary>Creates an encoding from the gamma of a PNG. Returns null if it is equivalent to sRGB.</summary>
    /// <param name="gamma">The encoding exponent from the gAMA chunk.</param>
    /// <param name="primaries">The chromaticities, or null for sRGB.</param>
    public static ColorDescription? FromGamma(double gamma, Chromaticities? primaries)
    {
        if (gamma is < 0.1 or > 10) return null;
        var exponent = 1 / gamma;
        var isSrgb = Math.Abs(exponent - 2.2) < ExponentTolerance;
        var isNear = primaries is not { } named || named.IsNear(Chromaticities.Srgb, ChromaticityTolerance);
        if (isSrgb && isNear) return null;
        var places = isNear ? Chromaticities.Srgb : primaries!.Value;
        return isSrgb ? new(places, TransferCurve.Srgb) : new(places, TransferCurve.Power, exponent);
    }

    private static Chromaticities GetPrimaries(int code) => code switch
    {
        5 => new(0.64, 0.33, 0.29, 0.6, 0.15, 0.06, 0.3127, 0.329),
        6 or 7 => new(0.63, 0.34, 0.31, 0.595, 0.155, 0.07, 0.3127, 0.329),
        9 => new(0.708, 0.292, 0.17, 0.797, 0.131, 0.046, 0.3127, 0.329),
        11 => new(0.68, 0.32, 0.265, 0.69, 0.15, 0.06, 0.314, 0.351),
        12 => new(0.68, 0.32, 0.265, 0.69, 0.15, 0.06, 0.3127, 0.329),
        _ => Chromaticities.Srgb,
    };

    private static TransferCurve GetCurve(int code) => code switch
    {
        4 or 5 or 8 => TransferCurve.Power,
        16 => TransferCurve.Pq,
        18 => TransferCurve.Hlg,
        _ => TransferCurve.Srgb,
    };

    private static double GetExponent(int code) => code switch
    {
        4 => 2.2,
        5 => 2.8,
        _ => 1,
    };
}
