using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

public sealed class SignedUploadTests
{
    private static readonly (string, string) OtherOrigin = ("Origin", "https://shop.example");

    [Fact]
    public async Task SignedUrl_ByDefault_AcceptsOneAllowedImageAndItsRetry()
    {
        await using var server = await StartAsync();
        string[] formats = ["PNG", "jpg", "pdf"];
        var url = await server.SignAsync(new { path = "a", formats, pixelsMax = 300 });

        Assert.Equal("415 format-not-allowed", await PutAsync(FakeImages.Body(FakeImages.Gif(1, 1, 1))));
        Assert.Equal("422 too-many-pixels", await PutAsync(Image(11)));
        Assert.Equal("412 precondition-failed", await PutAsync(Image(1), ("If-Match", "*")));
        var race = await Task.WhenAll(Enumerable.Range(1, 10).Select(SendVersionAsync));
        Assert.Equal("201", Assert.Single(race, outcome => outcome != "403 upload-url-used"));
        var winner = Array.IndexOf(race, "201") + 1;
        Assert.Equal("200", await SendVersionAsync(winner));
        await server.SendAsync("DELETE", "/v1/originals/a");
        Assert.Equal("403 upload-url-used", await SendVersionAsync(winner));

        Task<string> SendVersionAsync(int version) => PutAsync(Image(version));

        async Task<string> PutAsync(HttpContent image, params (string, string)[] headers) =>
            (await server.SendAnonymouslyAsync("PUT", url, image, headers)).Outcome;
    }

    [Fact]
    public async Task Rejection_TellsTheHolderOfTheUrlWhatTheUrlAllows()
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        string[] formats = ["jpeg", "png"];
        var url = await server.SignAsync(new { path = "a", formats, overwrite = false });

        string[] details =
        [
            await PutAsync(FakeImages.Body([.. "This is a shopping list."u8])),
            await PutAsync(FakeImages.Body(FakeImages.Gif(1, 1, 1))),
            await PutAsync(Image(2)),
        ];

        Assert.Equal(
            [
                "Text is not supported. Use one of these formats: jpeg, png.",
                "The image is GIF. Use one of these formats: jpeg, png.",
                "A file already exists at this path, and this upload is not allowed to replace it.",
            ],
            details);

        async Task<string> PutAsync(HttpContent file)
        {
            var reply = await server.SendAnonymouslyAsync("PUT", url, file);
            return JsonSerializer.Deserialize<JsonElement>(reply.Body).GetProperty("detail").GetString()!;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Retry_WhileTheFirstAttemptIsStalledOrAfterItFailed_Succeeds(bool fails)
    {
        await using var server = await StartAsync();
        var url = await server.SignAsync(new { path = "a", overwrite = false });
        var (stalled, resumed) = (new TaskCompletionSource(), new TaskCompletionSource());
        server.Store.OnPut = key => key.ToString().Contains("/contents/", StringComparison.Ordinal)
            && stalled.TrySetResult() ? resumed.Task : Task.CompletedTask;
        var first = PutAsync(1);
        await stalled.Task;
        if (fails) resumed.SetException(new ObjectStoreException(ObjectStoreFault.Unavailable, "The store is down."));

        string[] outcomes = [await PutAsync(2), await PutAsync(1), await PutAsync(2)];
        resumed.TrySetResult();

        Assert.Equal(["403 upload-url-used", "201", "403 upload-url-used"], outcomes);
        Assert.Equal(fails ? "503 store-unavailable" : "200", await first);

        async Task<string> PutAsync(int version) =>
            (await server.SendAnonymouslyAsync("PUT", url, Image(version))).Outcome;
    }

    [Fact]
    public async Task SignedUrl_FromAnotherOriginOnAnotherEdge_StoresTheSignersOriginal()
    {
        await using var signer = await StartAsync();
        await using var edge = await StartAsync(
            null, services => services.AddSingleton<IObjectStore>(signer.Store),
            ("Pictures:AllowOrigins:0", "https://admin.example"));
        var url = await signer.SignAsync(new { path = new string('é', 512) });

        var preflight = await edge.SendAnonymouslyAsync(
            "OPTIONS", url, null, OtherOrigin, ("Access-Control-Request-Method", "PUT"),
            ("Access-Control-Request-Headers", "content-type"));
        var stored = await edge.SendAnonymouslyAsync(
            "PUT", url, Image(7), OtherOrigin, ("Authorization", "Bearer " + Accounts.KeyText(KeyServer.Other)));
        var listing = await edge.SendAsync("GET", "/v1/originals", null, OtherOrigin);

        Assert.Equal((204, "*"), (preflight.Status, preflight.Header("Access-Control-Allow-Origin")));
        Assert.Equal((201, "*"), (stored.Status, stored.Header("Access-Control-Allow-Origin")));
        Assert.Equal(FakeImages.Png(7), (await signer.SendAsync("GET", stored.Header("Location"))).Body);
        Assert.Equal("", listing.Header("Access-Control-Allow-Origin"));
        Assert.Equal(405, (await edge.SendAnonymouslyAsync("GET", url)).Status);
    }

    [Fact]
    public async Task SignedUrl_EnforcesItsSizeOverwriteRuleAndExpiry()
    {
        await using var server = await StartAsync();
        var url = await server.SignAsync(
            new { path = "a", bytesMax = 200, overwrite = false, singleUse = false, expiresInSeconds = 600 });

        Assert.Equal("413 too-many-bytes", await PutAsync(Image(1, 201)));
        Assert.Equal("413 too-many-bytes", await PutAsync(FakeImages.Chunked(FakeImages.Png(bytes: 201))));
        Assert.Equal("413 too-many-bytes", await PutAsync(FakeImages.Form(("file", FakeImages.Png(bytes: 201)))));
        Assert.Equal("201", await PutAsync(Image(1)));
        Assert.Equal("200", await PutAsync(Image(1)));
        Assert.Equal("412 precondition-failed", await PutAsync(Image(2)));
        server.Keys.Server.Parts.Time.Shift(TimeSpan.FromSeconds(600));
        Assert.Equal("403 upload-url-expired", await PutAsync(Image(2)));

        async Task<string> PutAsync(HttpContent image) =>
            (await server.SendAnonymouslyAsync("PUT", url, image)).Outcome;
    }

    [Fact]
    public async Task SignedUrl_WithAPixelLimit_CountsAllFrames()
    {
        await using var server = await StartAsync();
        var url = await server.SignAsync(new { path = "a", pixelsMax = 200 });

        Assert.Equal("422 too-many-pixels", await PutAsync(frames: 3));
        Assert.Equal("201", await PutAsync(frames: 2));

        async Task<string> PutAsync(int frames) =>
            (await server.SendAnonymouslyAsync("PUT", url, FakeImages.Body(FakeImages.Gif(10, 10, frames)))).Outcome;
    }

    [Fact]
    public async Task SignedUrl_OutsideTheTenantsRegions_IsRejected()
    {
        await using var signer = await StartAsync();
        await using var edge = await StartAsync(
            CreateFeed(new() { Regions = ["eu"] }), services => services.AddSingleton<IObjectStore>(signer.Store),
            ("Metering:Region", "us"));
        var url = await signer.SignAsync(new { path = "a" });

        var reply = await edge.SendAnonymouslyAsync("PUT", url, Image(1));

        Assert.Equal("403 region-not-allowed", reply.Outcome);
    }

    [Fact]
    public async Task SignedUrl_AlteredOrOfARevokedKey_IsRejected()
    {
        await using var server = await StartAsync();
        var url = await server.SignAsync(new { path = "a" });
        var start = url.IndexOf('=', StringComparison.Ordinal) + 1;
        var altered = Enumerable.Range(0, 20).Select(i => start + (i * (url.Length - start) / 20))
            .SelectMany(at => new[] { url[..at], url[..at] + (url[at] == 'A' ? 'B' : 'A') + url[(at + 1)..] });

        foreach (var target in altered)
            Assert.Equal("403 upload-url-invalid", (await server.SendAnonymouslyAsync("PUT", target)).Outcome);
        server.Keys.Feed.Put(Accounts.Key(KeyServer.Own, KeyServer.Tenant) with { IsRemoved = true });
        await server.Keys.UntilAsync(KeyServer.Own, HttpStatusCode.Unauthorized);
        Assert.Equal("403 upload-url-invalid", (await server.SendAnonymouslyAsync("PUT", url, Image(1))).Outcome);
    }

    [Fact]
    public async Task Sign_WithAnInvalidBody_IsRejected()
    {
        await using var server = await StartAsync();
        string[] bodies =
        [
            "", "[]", "{}", """{"path":1}""", """{"path":"../a"}""", """{"path":"\ud800"}""",
            """{"path":"a","bytesMax":0}""", """{"path":"a","expiresInSeconds":604801}""",
            """{"path":"a","overwrite":"no"}""", """{"path":"a","tenant":"tenant-b"}""",
            """{"path":"a","formats":[]}""", """{"path":"a","formats":["exe"]}""", """{"path":"a","formats":"png"}""",
        ];

        foreach (var body in bodies)
        {
            var content = new StringContent(body, Encoding.UTF8, "application/json");
            var reply = await server.SendAsync("POST", "/v1/originals:sign-upload", content);
            Assert.Equal((body, 400), (body, reply.Status));
        }
    }

    [Theory]
    [InlineData("""{"path":"a","formats":["\ud800"]}""", "400 bad-request", null)]
    [InlineData("""{"path":"a","formats":[null]}""", "400 bad-parameter", "formats")]
    [InlineData("""{"path":"a","bytesMax":0,"bytesMax":null}""", "400 bad-parameter", "bytesMax")]
    public async Task Sign_WithUnusualJson_NamesTheProblem(string body, string outcome, string? parameter)
    {
        await using var server = await StartAsync();
        var content = new StringContent(body, Encoding.UTF8, "application/json");

        var reply = await server.SendAsync("POST", "/v1/originals:sign-upload", content);

        var named = JsonElement.Parse(reply.Body).TryGetProperty("parameter", out var name) ? name.GetString() : null;
        Assert.Equal((outcome, parameter), (reply.Outcome, named));
    }
}
