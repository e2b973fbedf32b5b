using CsCheck;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

/// <summary>
/// Generates random request targets. Most options are valid on their own, and some targets are corrupted.
/// </summary>
internal static class ImageUrlGen
{
    private static readonly Gen<string> Value = Gen.Frequency(
        (8, Gen.OneOf("", "0", "1", "t", "2", "90", "300", "65535", "0.25", "0.5", "1.5", "-90", "1e3")),
        (4, Gen.OneOf("fit", "fill", "force", "ce", "no", "soea", "sm", "fp", "webp", "png", "gif", "ff0")),
        (1, Gen.OneOf("NaN", "-1", "1e999", "99999999999", "%3A", "%zz", "aHR0cHM6Ly9hL2I", "a", "b", "default")));

    private static readonly Gen<string> Name = Gen.OneOf(
        [.. UrlOptionCatalogue.All.Concat(InfoOptions.All)
            .SelectMany(option => option.ShortNames.Append(option.Name)).Distinct()]);

    private static readonly Gen<string> Option =
        Gen.Select(Name, Value.Array[1, 4], (name, values) => $"{name}:{string.Join(':', values)}");

    private static readonly Gen<string> Source = Gen.OneOf(
        "plain/https://example.com/a.jpg", "plain/https:/example.com/a.jpg@png", "plain/local:/a%20b.jpg",
        "aHR0cHM6Ly9hL2I.webp", "aHR0c/HM6Ly/9hL2I=", "enc/aHR0cHM6Ly9hL2IaHR0cHM6Ly9hL2I", "plain/a.jpg",
        "plain/x@@", "");

    /// <summary>Targets with up to six options.</summary>
    public static Gen<string> Target { get; } = Gen.Select(Option.Array[0, 6], Source, Gen.Int[0, 200], Gen.Char,
        Gen.Int[0, 9], (options, source, at, letter, chance) =>
        {
            var target = "/s/" + string.Concat(options.Select(option => option + "/")) + source;
            return chance > 0 ? target : target.Insert(at % target.Length, letter.ToString());
        });
}
