using System.Text;
using Millrace.Imaging.Signing;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Imgproxy;

/// <summary>Tests URLs that npm packages generated and signed (see builders/make.mjs).</summary>
public sealed class BuilderTests
{
    private const string BuildersDirectory = "tests/Millrace.Urls.Tests/Imgproxy/builders/";
    private const string Origin = "https://pictures.example.com";
    private const int ShortSignature = 11;

    private static readonly UrlSigningPair Pair = new(
        "pair", "943b421c9eb07c830af81030552c86009268de4e532ba2ee2eab8247c6da0881",
        "520f986b998545b4785e0defbc4f3c1203f22de2374a3d53cb7a7fe9fea309c5");

    private static readonly ImageUrlRules Rules = new()
    {
        Presets = new Dictionary<string, string> { ["thumb"] = "rs:fill:30:20", ["sharp"] = "sh:1" },
    };

    private static readonly string[] Urls =
        [.. Golden.Read(BuildersDirectory + "urls.txt").Split('\n').Where(line => line.Length > 0 && line[0] != '#')];

    [Fact]
    public void IsValid_WithBuilderSignature_ReturnsTrue() => Assert.All(Urls, url =>
    {
        var path = Path(url);

        Assert.True(UrlSignature.IsValid(path, [Pair], path.Signature.Length == ShortSignature ? 8 : 32), url);
    });

    /// <summary>
    /// The golden file also records rejected URLs, so it must be updated when support for an option is added.
    /// </summary>
    [Fact]
    public void Read_WithBuilderUrl_MatchesGoldenFile()
    {
        var text = new StringBuilder();
        foreach (var url in Urls)
        {
            var path = Path(url);
            text.Append($"{path.Path}\n    {(IsInfo(url) ? DescribeInfoUrl(path) : DescribeImageUrl(path))}\n");
        }

        Golden.Check(BuildersDirectory + "readings.txt", text.ToString());
    }

    private static bool IsInfo(string url) => url.StartsWith(InfoUrlReader.Prefix, StringComparison.Ordinal);

    private static SignedPath Path(string url) => SignedPath.Read(
        url.Replace(Origin, "", StringComparison.Ordinal), IsInfo(url) ? InfoUrlReader.Prefix : "")!.Value;

    private static string DescribeImageUrl(SignedPath path) => ImageUrlReader.Read(path, Rules).Value is { } url
        ? $"{url.Source} {url.Transform}"
        : $"{ImageUrlReader.Read(path, Rules).Error}";

    private static string DescribeInfoUrl(SignedPath path) => InfoUrlReader.Read(path, Rules).Value is { } url
        ? $"{url.Source} {url.Parts}"
        : $"{InfoUrlReader.Read(path, Rules).Error}";
}
