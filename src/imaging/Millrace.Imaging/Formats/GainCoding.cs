namespace Millrace.Imaging.Formats;

/// <summary>How the samples of a gain map encode gains (ISO 21496-1). A stop is a factor of two.</summary>
/// <param name="Channels">The encoding of red, green and blue.</param>
/// <param name="BaseStops">The display headroom up to which the gain map is not applied.</param>
/// <param name="FullStops">The display headroom from which the gain map is fully applied.</param>
public sealed record GainCoding(IReadOnlyList<GainChannel> Channels, double BaseStops, double FullStops)
{
    /// <summary>Whether all channels have the same encoding.</summary>
    public bool IsUniform => Channels.Distinct().Count() == 1;
}

/// <param name="MinStops">The gain of the darkest sample.</param>
/// <param name="MaxStops">The gain of the brightest sample.</param>
/// <param name="BaseOffset">Added to the light of the base image before the gain is applied.</param>
/// <param name="HdrOffset">Subtracted afterward.</param>
public sealed record GainChannel(double MinStops, double MaxStops, double Gamma, double BaseOffset, double HdrOffset)
{
    /// <summary>The sample that comes closest to leaving a pixel unchanged.</summary>
    public byte Neutral => MaxStops <= MinStops
        ? (byte)0
        : (byte)Math.Round(byte.MaxValue * Math.Pow(Math.Clamp(MinStops / (MinStops - MaxStops), 0, 1), Gamma));
}
