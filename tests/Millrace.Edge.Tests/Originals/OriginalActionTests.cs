using Millrace.Core.Identity;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests copying, moving and deleting originals, and what an import must not disturb.</summary>
public sealed class OriginalActionTests : IDisposable
{
    private readonly DirectoryInfo _cache = Directory.CreateTempSubdirectory("millrace-originals-");

    public void Dispose() => _cache.Delete(recursive: true);

    [Theory]
    [InlineData("copy", "200")]
    [InlineData("move", "404 source-not-found")]
    public async Task CopyAndMove_ReplaceOnlyOnRequest_AndCanBeRetried(string action, string source)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a.png", 1);
        await server.PutAsync("b.png", 2);
        await server.ViewAsync("a.png");

        Assert.Equal(
            ["412 precondition-failed", "200", "200"],
            [await SendAsync(overwrite: false), await SendAsync(overwrite: true), await SendAsync(overwrite: true)]);

        Assert.Equal(1, (await server.ViewAsync("b.png")).Version);
        Assert.Equal(source, (await server.ViewAsync("a.png")).Outcome);

        async Task<string> SendAsync(bool overwrite) => (await server.SendAsync(
            "POST", "/v1/originals:" + action,
            JsonContent.Create(new { source = "original:///a.png", path = "b.png", overwrite }),
            ("Idempotency-Key", "k"))).Outcome;
    }

    [Theory]
    [InlineData("copy")]
    [InlineData("move")]
    public async Task CopyAndMove_WithIfMatch_ReplaceOnlyThatVersion(string action)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        var stale = (await server.PutAsync("b", 2)).Header("ETag");
        var current = (await server.PutAsync("b", 3)).Header("ETag");

        Assert.Equal((412, 3), (await SendAsync(stale), (await server.ViewAsync("b")).Version));
        Assert.Equal((200, 1), (await SendAsync(current), (await server.ViewAsync("b")).Version));

        async Task<int> SendAsync(string etag) => (await server.SendAsync(
            "POST", "/v1/originals:" + action,
            JsonContent.Create(new { source = "original:///a", path = "b", overwrite = true }), ("If-Match", etag)))
            .Status;
    }

    [Theory]
    [InlineData("b")]
    [InlineData("none")]
    public async Task Move_WithTheIdempotencyKeyOfAnotherSource_Fails(string other)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        await server.PutAsync("b", 2);

        Assert.Equal(["201", "422 idempotency-mismatch"], [await MoveAsync("a"), await MoveAsync(other)]);

        async Task<string> MoveAsync(string from) => (await server.SendAsync(
            "POST", "/v1/originals:move",
            JsonContent.Create(new { source = "original:///" + from, path = "c", overwrite = true }),
            ("Idempotency-Key", "k"))).Outcome;
    }

    [Fact]
    public async Task DecomposedPath_ThatIsMissing_ReadsTheComposedOne()
    {
        const string composed = "caf%C3%A9", decomposed = "cafe%CC%81";
        await using var server = await StartAsync();
        var etag = (await server.PutAsync(composed, 1)).Header("ETag");
        using var copy = JsonContent.Create(new { source = "original:///cafe\u0301", path = "copy" });

        Assert.Equal(1, (await server.ViewAsync(decomposed)).Version);
        Assert.Equal(etag, (await server.SendAsync("GET", "/v1/originals/" + decomposed)).Header("ETag"));
        Assert.Equal(etag, (await server.SendAsync("POST", "/v1/originals:copy", copy)).Header("ETag"));
        Assert.Equal(200, (await server.PutAsync(decomposed, 2, ("If-Match", etag))).Status);

        Assert.Equal(201, (await server.PutAsync(decomposed, 3)).Status);
        Assert.Equal(
            (2, 3), ((await server.ViewAsync(composed)).Version, (await server.ViewAsync(decomposed)).Version));
        foreach (var text in (string[])[composed, decomposed])
            Assert.Equal(["cafe\u0301", "caf\u00e9"], await ListAsync(server, "search=" + text, "originals"));
    }

    [Theory]
    [InlineData("copy", """{"source":"original:///none","path":"b"}""", "404 source-not-found")]
    [InlineData("copy", """{"source":"https://example.com/a.png","path":"b"}""", "403 source-refused")]
    [InlineData("copy", """{"source":"original:///a","path":"../b"}""", "400 bad-original-path")]
    [InlineData("copy", """{"path":"b"}""", "400 bad-parameter")]
    [InlineData("move", """{"source":"original:///a","path":"a"}""", "400 bad-parameter")]
    [InlineData("move", """{"source":"original:///none","path":"b"}""", "404 original-not-found")]
    [InlineData("delete-prefix", """{"prefix":""}""", "400 bad-parameter")]
    [InlineData("copy", """{"source":"original:///a"}""", "400 bad-original-path")]
    [InlineData("copy", """{"source":"original:///none","path":"b","overwrite":null}""", "404 source-not-found")]
    [InlineData("delete-prefix", """{"prefix":"\ud800"}""", "400 bad-request")]
    [InlineData("delete-prefix", "[]", "400 bad-request")]
    public async Task InvalidRequest_ChangesNothing(string action, string body, string outcome)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);

        var reply = await server.SendAsync("POST", "/v1/originals:" + action, new StringContent(body));

        Assert.Equal(outcome, reply.Outcome);
        Assert.Equal(["a"], await ListAsync(server, "", "originals"));
    }

    [Theory]
    [InlineData(KeyScopes.OriginalsWrite | KeyScopes.Convert, "")]
    [InlineData(KeyScopes.OriginalsWrite | KeyScopes.OriginalsDelete, "delete-prefix")]
    [InlineData(KeyScopes.OriginalsWrite | KeyScopes.OriginalsRead, "copy")]
    [InlineData(KeyScopes.OriginalsRead | KeyScopes.Convert, "convert")]
    [InlineData(KeyScopes.Jobs, "copy move delete-prefix")]
    public async Task Key_NeedsTheScopeOfEveryEffect(KeyScopes scopes, string expected)
    {
        var feed = CreateFeed();
        feed.Put(Accounts.Key(KeyServer.Own, KeyServer.Tenant) with { Scopes = scopes });
        await using var server = await StartAsync(feed);
        List<string> allowed = [];

        foreach (var action in "copy move delete-prefix".Split(' '))
        {
            using var body = JsonContent.Create(new { source = "original:///a", path = "b" });
            if ((await server.SendAsync("POST", "/v1/originals:" + action, body)).Status != 403) allowed.Add(action);
        }
        if ((await server.SendAsync("GET", "/v1/sources:convert?source=original:///a")).Status != 403)
            allowed.Add("convert");

        Assert.Equal(expected, string.Join(' ', allowed));
    }

    [Fact]
    public async Task DeletePrefix_DeletesOnlyThatFolder()
    {
        await using var server = await StartAsync();
        foreach (var path in (string[])["a", "a/1", "a/b/2", "ab/3"]) await server.PutAsync(path, 1);
        Assert.Equal(["a/", "ab/"], await ListAsync(server, "delimiter=/", "folders"));
        Assert.Equal(1, (await server.SendAsync("GET", "/v1/sources:convert?source=original:///a/1&width=9")).Version);

        var reply = await server.SendAsync(
            "POST", "/v1/originals:delete-prefix", JsonContent.Create(new { prefix = "a/" }));

        Assert.Equal("""{"deleted":2,"more":false}""", reply.Text);
        Assert.Equal(["a", "ab/3"], await ListAsync(server, "", "originals"));
    }

    [Fact]
    public async Task Upload_OfTheSameBytes_KeepsTheCachedResults()
    {
        await using var server = await StartAsync(
            null, null, ("Pictures:Cache:Folder", _cache.FullName), ("Pictures:Cache:FreeBytesMin", "0"));
        await server.PutAsync("a.png", 1);
        await server.ViewAsync("a.png");

        Assert.Equal(200, (await server.PutAsync("a.png", 1)).Status);

        Assert.Equal("Millrace; hit", (await server.ViewAsync("a.png")).Header("Cache-Status"));
    }

    [Fact]
    public async Task Uploads_AboveTheRateLimit_DoNotAffectVisitors()
    {
        var feed = CreateFeed();
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with
        {
            Extras = Publish(new()),
            Limits = Accounts.Limits with { RequestsPerSecond = 1, Burst = 2 },
        });
        await using var server = await StartAsync(feed);

        await Wait.UntilAsync(async () => (await server.PutAsync("a.png", 1)).Status == 429, "the limit is reached");

        Assert.Equal(1, (await server.ViewAsync("a.png")).Version);
    }

    private static async Task<IEnumerable<string>> ListAsync(OriginalsServer server, string query, string field) =>
        (await server.SendAsync("GET", "/v1/originals?" + query)).Json().GetProperty(field).EnumerateArray()
            .Select(item => $"{(field == "folders" ? item : item.GetProperty("path"))}");
}
