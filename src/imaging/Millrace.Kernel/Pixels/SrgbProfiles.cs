using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Detects ICC profiles that are equivalent to sRGB, so that a costly conversion without visible effect can be skipped.
/// Profiles are tested by converting a few hundred colors, not by name. Recent results are cached because most images
/// use one of a few profiles.
/// </summary>
internal static class SrgbProfiles
{
    private const int CacheCapacity = 8;

    // The tolerance in 8-bit levels. It covers the compact sRGB profiles that web services embed.
    private const int DifferenceMax = 3;

    private const int Step = 51;
    private const int GrayStep = 5;
    private static readonly List<CachedProfile> RecentProfiles = [];

    /// <summary>
    /// Returns whether converting from a profile to sRGB has no visible effect. This includes invalid profiles, which
    /// are ignored.
    /// </summary>
    /// <param name="profile">An RGB or grayscale profile.</param>
    /// <param name="isGray">Whether the profile is a grayscale profile.</param>
    public static bool IsEquivalent(byte[] profile, bool isGray)
    {
        var at = RecentProfiles.FindIndex(one => one.IsGray == isGray && one.Profile.AsSpan().SequenceEqual(profile));
        var found = at < 0 ? new CachedProfile(profile, isGray, IsSrgb(profile, isGray)) : RecentProfiles[at];
        if (at >= 0) RecentProfiles.RemoveAt(at);
        else if (RecentProfiles.Count == CacheCapacity) RecentProfiles.RemoveAt(CacheCapacity - 1);
        RecentProfiles.Insert(0, found);
        return found.IsSrgb;
    }

    private static bool IsSrgb(byte[] profile, bool isGray)
    {
        var numbers = isGray ? CreateGrayRamp(1) : [.. CreateGrayRamp(3), .. CreateColorCube()];
        var bands = isGray ? 1 : 3;
        using var plain = Image.NewFromMemoryCopy(numbers, numbers.Length / bands, 1, bands, Enums.BandFormat.Uchar);
        using var typed = plain.Copy(interpretation: isGray ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb);
        using var profiled = Colors.WithProfile(typed, profile);
        using var converted = Colors.ToSrgb(profiled);
        var colors = converted.WriteToMemory<byte>();
        for (var i = 0; i < colors.Length; i++)
        {
            var number = numbers[isGray ? i / converted.Bands : i];
            if (Math.Abs(colors[i] - number) > DifferenceMax) return false;
        }
        return true;
    }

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

    private sealed record CachedProfile(byte[] Profile, bool IsGray, bool IsSrgb);
}
