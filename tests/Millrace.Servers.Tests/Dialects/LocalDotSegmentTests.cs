using Millrace.Core.Purges;
using Millrace.Servers.Tests.Proxies;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Tests sources such as <c>local:///./photo.png</c>, which applications build from a relative root.</summary>
public sealed class LocalDotSegmentTests
{
    private static readonly (string Source, int Status)[] Cases =
    [
        ("local:///./public/a.png", 200),
        ("local:///public/././a.png", 200),
        ("local%3A%2F%2F%2F.%2Fpublic%2Fa.png", 200),
        ("local:///./listed/a.png", 200),
        ("local:///./a.png", 404),
        ("local:///public/./../a.png", 404),
        ("local:///./thumbs/a.png", 404),
    ];

    [Fact]
    public async Task Get_WithADotSegment_IsTreatedLikeThePathWithoutIt()
    {
        using var images = new TemporaryDirectory();
        var photo = PathDialectServer.CreatePhoto();
        foreach (var name in "a.png public/a.png listed/a.png thumbs/a.png".Split(' ')) images.Write(name, photo);
        await using var service = await Service.StartAsync(["--images", images.Path, "--kernels", "1"], """
            { "Pictures": { "Sources": {
              "Allowed": ["local:///public/", "local:///./listed/", "local:///*/thumbs/"] } } }
            """);

        foreach (var (source, status) in Cases)
        {
            using var response = await service.Client.GetAsync(
                Upstream.ExactUrl(service.Address, "/unsafe/w:9/plain/" + source),
                TestContext.Current.CancellationToken);
            Assert.Equal((source, status), (source, (int)response.StatusCode));
        }
    }

    [Fact]
    public void Purge_OfAFile_CoversItsSpellingsWithDotSegments() =>
        Assert.Equal("local:///public/a.png", PurgeHashes.Normalize("local:///./public/./a.png"));
}
