using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests that a validator is used only for the URL that sent it.</summary>
public sealed class RedirectValidatorTests
{
    // nginx derives an ETag from the size and the modification time, so different files can share one.
    private const string SharedTag = "\"5f00-c8\"";

    [Theory]
    [InlineData(302, SharedTag)]
    [InlineData(301, SharedTag)]
    [InlineData(302, null)]
    [InlineData(301, null)]
    public async Task Get_WhenTheTargetChangesToOneWithEqualValidators_ReturnsTheNewImage(int status, string? tag)
    {
        await using var edge = await StartAsync();
        var url = Redirect(edge, "1.png", CreateFile(1, tag), status);
        var before = await edge.GetAsync(url);

        Redirect(edge, "2.png", CreateFile(2, tag), status);
        var byTag = await edge.GetAsync(url, ("If-None-Match", before.Header("ETag")));
        var byDate = await edge.GetAsync(url, ("If-Modified-Since", Start.ToString("R")));

        Assert.Equal(["200", "200"], [byTag.Outcome, byDate.Outcome]);
        Assert.Equal([1, 2, 2], [before.Version, byTag.Version, byDate.Version]);
    }

    [Fact]
    public async Task Get_WhenARedirectAppearsAndDisappears_ReturnsEachImage()
    {
        await using var edge = await StartAsync();
        var url = Url("w:20", edge.Origin.Put("avatar", CreateFile(1, SharedTag)));
        var direct = await edge.GetAsync(url);

        Redirect(edge, "2.png", CreateFile(2, SharedTag));
        var redirected = await edge.GetAsync(url);
        edge.Origin.Put("avatar", CreateFile(3, SharedTag));
        var directAgain = await edge.GetAsync(url);

        Assert.Equal([1, 2, 3], [direct.Version, redirected.Version, directAgain.Version]);
    }

    [Theory]
    [InlineData(SharedTag)]
    [InlineData(null)]
    public async Task Get_OfAnUnchangedFile_DownloadsOnlyFromANewUrlAndConvertsOnce(string? tag)
    {
        await using var edge = await StartAsync();
        List<int> statuses = [];
        edge.Origin.Responding = (_, status, _) => statuses.Add(status);
        var url = Redirect(edge, "1.png", CreateFile(1, tag));
        await edge.GetAsync(url);

        await edge.GetAsync(url);
        edge.Origin.Put("avatar", new([]) { Location = edge.Origin.Url("1.png?signature=2") });
        await edge.GetAsync(url);
        await edge.GetAsync(url);

        Assert.Equal([302, 200, 302, 304, 302, 200, 302, 304], statuses);
        Assert.Equal(1, edge.Conversions);
    }

    private static OriginFile CreateFile(int version, string? tag) =>
        OriginFile.Image(version, null) with { ETag = tag, ModifiedAt = Start.AddDays(-1) };

    // Points the source at a file, and returns the image URL.
    private static string Redirect(CachingEdge edge, string name, OriginFile target, int status = 302)
    {
        var redirect = new OriginFile([]) { Location = edge.Origin.Put(name, target), RedirectStatus = status };
        return Url("w:20", edge.Origin.Put("avatar", redirect));
    }
}
