using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests requests that spell a path in the decomposed form, while its composed form is stored.</summary>
public sealed class DecomposedPathTests
{
    private const string Composed = "caf\u00E9";
    private const string Decomposed = "cafe\u0301";

    [Fact]
    public async Task Delete_FallsBack()
    {
        await using var server = await StoreAsync(Composed);

        Assert.Equal((204, 404), (await DeleteAsync(server), await DeleteAsync(server)));

        Assert.Empty(await ListAsync(server, ""));
    }

    [Theory]
    [InlineData(3600, false)]
    [InlineData(3600, true)]
    [InlineData(0, false)]
    public async Task Delete_ThatIsRepeated_SparesTheTwin(int keepSeconds, bool isConditional)
    {
        await using var server = await StoreAsync(Composed, Decomposed);
        (await PostAsync(server, "configure-trash", new { keepSeconds })).Json();
        (string, string)[] headers = isConditional ? [("If-Match", await GetETagAsync(server))] : [];

        Assert.Equal(204, await DeleteAsync(server, headers));
        Assert.Equal(isConditional ? 412 : 404, await DeleteAsync(server, headers));

        Assert.Equal([Composed], await ListAsync(server, ""));
    }

    [Fact]
    public async Task Delete_WithTheETagOfTheTwin_IsNoRetry()
    {
        await using var server = await StoreAsync(Decomposed);
        await DeleteAsync(server);
        await server.PutAsync(Uri.EscapeDataString(Composed), 2);

        Assert.Equal(204, await DeleteAsync(server, ("If-Match", await GetETagAsync(server))));
    }

    [Theory]
    [InlineData("new", false, 201, "new")]
    [InlineData("new", true, 404, Composed)]
    [InlineData(Composed, false, 404, Composed)]
    public async Task Move_FallsBackOnlyWithoutOverwriting(string path, bool overwrite, int status, string stored)
    {
        await using var server = await StoreAsync(Composed);

        var reply = await PostAsync(server, "move", new { source = "original:///" + Decomposed, path, overwrite });

        Assert.Equal(status, reply.Status);
        Assert.Equal([stored], await ListAsync(server, ""));
    }

    [Fact]
    public async Task Prefix_FallsBackOnlyInListings()
    {
        await using var server = await StoreAsync($"{Composed}/a", $"{Composed}/b", "other");

        await PostAsync(server, "delete-prefix", new { prefix = Decomposed + "/" });

        Assert.Equal([$"{Composed}/a", $"{Composed}/b"], await ListAsync(server, Decomposed + "/"));
    }

    [Fact]
    public async Task Listing_WhoseOriginalsAreDeletedMeanwhile_DoesNotContinueInTheTwinFolder()
    {
        await using var server = await StoreAsync($"{Composed}/a", $"{Decomposed}/a", $"{Decomposed}/b");

        var paths = await ListAsync(
            server, Decomposed + "/", () => PostAsync(server, "delete-prefix", new { prefix = Decomposed + "/" }));

        Assert.Equal([$"{Decomposed}/a"], paths);
    }

    // All files are identical, so their ETags cannot tell them apart.
    private static async Task<OriginalsServer> StoreAsync(params string[] paths)
    {
        var server = await StartAsync();
        foreach (var path in paths) (await server.PutAsync(Uri.EscapeDataString(path), 1)).Json();
        return server;
    }

    private static Task<ImageReply> PostAsync(OriginalsServer server, string action, object body) =>
        server.SendAsync("POST", "/v1/originals:" + action, JsonContent.Create(body));

    private static async Task<int> DeleteAsync(OriginalsServer server, params (string, string)[] headers) =>
        (await server.SendAsync("DELETE", "/v1/originals/cafe%CC%81", null, headers)).Status;

    private static async Task<string> GetETagAsync(OriginalsServer server) =>
        (await server.SendAsync("HEAD", "/v1/originals/cafe%CC%81")).Header("ETag");

    private static async Task<List<string>> ListAsync(
        OriginalsServer server, string prefix, Func<Task>? afterPage = null)
    {
        List<string> paths = [];
        for (var cursor = ""; cursor is not null;)
        {
            var query = $"limit=1&prefix={Uri.EscapeDataString(prefix)}&cursor={cursor}";
            var page = (await server.SendAsync("GET", "/v1/originals?" + query)).Json();
            foreach (var each in page.GetProperty("originals").EnumerateArray())
                paths.Add($"{each.GetProperty("path")}");
            cursor = page.TryGetProperty("next", out var next) ? next.GetString() : null;
            if (afterPage is not null) await afterPage();
        }
        return paths;
    }
}
