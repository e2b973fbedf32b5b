using BenchmarkDotNet.Attributes;
using Millrace.Imaging.Signing;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Bench.Micro;

/// <summary>
/// Measures signature verification and option parsing, which every image URL request performs before the cache lookup.
/// </summary>
public class PictureUrlBenchmarks
{
    private const string Options = "/rs:fill:300:200/g:sm/q:70/";

    /// <summary>The path after the signature, keyed by the encoding of the source URL.</summary>
    public static readonly IReadOnlyDictionary<string, string> Paths = new Dictionary<string, string>
    {
        ["plain"] = Options + "plain/https://example.com/photos/2026/harbour.jpg@webp",
        ["base64"] = Options + "aHR0cHM6Ly9leGFtcGxlLmNvbS9waG90b3MvMjAyNi9oYXJib3VyLmpwZw.webp",
    };

    private static readonly UrlSigningPair[] Pairs = [new("pair", new string('a', 64), new string('b', 64))];

    private string _target = "";

    /// <summary>One of <see cref="Paths"/>.</summary>
    [ParamsSource(nameof(AllPaths))] public string Path { get; set; } = "";

    public static IEnumerable<string> AllPaths => Paths.Values;

    [GlobalSetup]
    public void Sign() => _target = "/" + UrlSignature.Sign(Path, Pairs[0]) + Path;

    [Benchmark]
    public bool CheckAndRead() => SignedPath.Read(_target) is { } path && UrlSignature.IsValid(path, Pairs)
        && ImageUrlReader.Read(path, ImageUrlRules.Default).Url is not null;
}
