namespace Millrace.Edge.Tests.Delivery;

public sealed class SourceStampTests
{
    [Theory]
    [InlineData("imagesharp", "rnd")]
    [InlineData("imgix", "v")]
    public async Task NewVersionInAUrl_RevalidatesOnce_AndConvertsOnlyAChangedSource(string dialect, string name)
    {
        await using var origin = await ScriptedOrigin.StartAsync(TimeProvider.System);
        await using var edge = await CachingEdge.StartAsync(
            ("Pictures:Dialects:0:Name", dialect), ("Pictures:Dialects:0:AllowUnsigned", "true"),
            ("Pictures:Dialects:0:BaseUrl", origin.Url("")));
        origin.Put("a.png", OriginFile.Image(1));

        Assert.Equal((1, 1), await CountAfterAsync("v=1"));
        Assert.Equal((1, 1), await CountAfterAsync("v=1"));
        Assert.Equal((2, 1), await CountAfterAsync("v=2"));
        origin.Put("a.png", OriginFile.Image(2));
        Assert.Equal((2, 1), await CountAfterAsync("v=2"));
        Assert.Equal((3, 2), await CountAfterAsync(name + "=3"));

        async Task<(int Fetches, int Conversions)> CountAfterAsync(string stamp)
        {
            await edge.GetAsync("/a.png?width=10&" + stamp);
            return (origin.Requests.Count, edge.Conversions);
        }
    }
}
