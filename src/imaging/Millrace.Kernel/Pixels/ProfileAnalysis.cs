using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Finds the cheapest way to convert from an ICC profile to sRGB. libvips needs up to 10 ms to prepare a conversion,
/// and prepares it again for every image. Profiles are tested by converting a few hundred colors, not by name. Recent
/// results are cached because most images use one of a few profiles.
/// </summary>
internal sealed class ProfileAnalysis
{
    private const int CacheCapacity = 8;

    // The tolerances in 8-bit levels. The first covers the compact sRGB profiles that web services embed.
    private const int SrgbDifferenceMax = 3;
    private const int MatrixDifferenceMax = 2;

    private const int Step = 51;
    private const int GrayStep = 5;
    private static readonly List<ProfileAnalysis> Recent = [];

    private readonly bool _isGray;
    private readonly Lazy<ColorMatrix?> _matrix;

    private ProfileAnalysis(byte[] profile, bool isGray)
    {
        (Profile, _isGray) = (profile, isGray);
        var samples = isGray ? CreateGrayRamp(1) : [.. CreateGrayRamp(3), .. CreateColorCube()];
        var converted = Convert(samples, Colors.ToSrgb).Select(value => (byte)value).ToArray();
        var repeats = converted.Length / samples.Length;
        IsSrgb =
            AreClose([.. samples.SelectMany(one => Enumerable.Repeat(one, repeats))], converted, SrgbDifferenceMax);
        _matrix = new(() =>
        {
            var matrix = isGray ? null : ColorMatrix.Measure(colors => Convert(colors, Colors.ToDeepSrgb));
            matrix?.Apply(samples);
            return matrix is not null && AreClose(samples, converted, MatrixDifferenceMax) ? matrix : null;
        });
    }

    public byte[] Profile { get; }

    /// <summary>
    /// Whether the conversion has no visible effect. This includes invalid profiles, which are ignored.
    /// </summary>
    public bool IsSrgb { get; }

    /// <summary>An equivalent of the conversion, or null if the profile needs libvips.</summary>
    public ColorMatrix? Matrix => _matrix.Value;

    /// <param name="profile">An RGB or grayscale profile.</param>
    public static ProfileAnalysis Get(ReadOnlySpan<byte> profile, bool isGray)
    {
        var at = 0;
        while (at < Recent.Count && !(Recent[at]._isGray == isGray && profile.SequenceEqual(Recent[at].Profile))) at++;
        var found = at < Recent.Count ? Recent[at] : new ProfileAnalysis(profile.ToArray(), isGray);
        if (at < Recent.Count || at == CacheCapacity) Recent.RemoveAt(Math.Min(at, Recent.Count - 1));
        Recent.Insert(0, found);
        return found;
    }

    private static bool AreClose(byte[] one, byte[] other, int differenceMax) =>
        one.Zip(other).All(pair => Math.Abs(pair.First - pair.Second) <= differenceMax);

    private static byte[] CreateGrayRamp(int bands) =>
        [.. Enumerable.Range(0, 52).SelectMany(level => Enumerable.Repeat((byte)(level * GrayStep), bands))];

    private static IEnumerable<byte> CreateColorCube()
    {
        for (var color = 0; color < 216; color++)
        {
            yield return (byte)(color % 6 * Step);
            yield return (byte)(color / 6 % 6 * Step);
            yield return (byte)(color / 36 * Step);
        }
    }

    private ushort[] Convert(byte[] samples, Func<Image, Image> conversion)
    {
        var bands = _isGray ? 1 : 3;
        using var picture = new WorkingImage(
            Image.NewFromMemoryCopy(samples, samples.Length / bands, 1, bands, Enums.BandFormat.Uchar), frames: 1);
        picture.Apply(
            image => image.Copy(interpretation: _isGray ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb));
        picture.Apply(image => Colors.WithProfile(image, Profile));
        picture.Apply(conversion);
        picture.Apply(image => image.Cast(Enums.BandFormat.Ushort));
        return picture.Image.WriteToMemory<ushort>();
    }
}
