using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Recognises ICC profiles that are sRGB already, by what they make of some hundred colours, not by their names:
/// converting those costs time and changes nothing. The last ones are remembered, as most images have one of a few.
/// </summary>
internal static class SrgbProfiles
{
    private const int RememberedMax = 8;

    // Levels of 255. Small copies of sRGB, as services make them, are that near.
    private const int DifferenceMax = 3;

    private const int Step = 51;
    private const int GrayStep = 5;
    private static readonly List<Judged> Remembered = [];

    /// <summary>Whether it changes nothing that is seen; a broken one does not either, as it is ignored.</summary>
    /// <param name="profile">Of RGB or grey.</param>
    /// <param name="isGray">Which of them.</param>
    public static bool Contain(byte[] profile, bool isGray)
    {
        var at = Remembered.FindIndex(one => one.IsGray == isGray && one.Profile.AsSpan().SequenceEqual(profile));
        var found = at < 0 ? new Judged(profile, isGray, IsSrgb(profile, isGray)) : Remembered[at];
        if (at >= 0) Remembered.RemoveAt(at);
        else if (Remembered.Count == RememberedMax) Remembered.RemoveAt(RememberedMax - 1);
        Remembered.Insert(0, found);
        return found.IsSrgb;
    }

    private static bool IsSrgb(byte[] profile, bool isGray)
    {
        var numbers = isGray ? Grays(1) : [.. Grays(3), .. Cube()];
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

    private static byte[] Grays(int bands) =>
        [.. Enumerable.Range(0, 52).SelectMany(level => Enumerable.Repeat((byte)(level * GrayStep), bands))];

    private static IEnumerable<byte> Cube()
    {
        for (var color = 0; color < 216; color++)
        {
            yield return (byte)(color % 6 * Step);
            yield return (byte)(color / 6 % 6 * Step);
            yield return (byte)(color / 36 * Step);
        }
    }

    private sealed record Judged(byte[] Profile, bool IsGray, bool IsSrgb);
}
