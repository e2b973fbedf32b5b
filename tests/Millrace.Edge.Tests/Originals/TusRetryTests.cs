using System.Net;
using Microsoft.Extensions.Logging;
using Millrace.Core.Availability;
using Millrace.Edge.Admission;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;
using static Millrace.Edge.Tests.Originals.TusClient;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests that tus clients get the statuses after which they resume an upload or start a new one.</summary>
public sealed class TusRetryTests
{
    private static readonly byte[] Photo = CreateImage(1_000);

    [Fact]
    public async Task Patch_ThatStalls_CanBeResumedAfterItsLastByte()
    {
        await using var server = await StartAsync(null, null, ("Edge:Convert:BodyTimeout", "00:00:01"));
        var upload = await CreateAsync(server, await server.SignAsync(new { path = "a" }), Photo.Length);
        using var client = await upload.BeginPatchAsync(0, $"Content-Length: {Photo.Length}");

        await client.SendAsync(Photo.AsMemory(..777));

        Assert.Equal("423", await client.ReadStatusAsync());
        Assert.Equal(777, await upload.ReadOffsetAsync());
    }

    [Theory]
    [InlineData("PUT", "Accept: */*", "408")]
    [InlineData("PUT", "Content-Digest: sha-256=:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=:", "408")]
    [InlineData("PATCH", "Tus-Resumable: 1.0.0", "423")]
    public async Task Upload_ThatTimesOut_LogsNoError(string method, string header, string status)
    {
        await using var server = await StartAsync(null, null, ("Edge:Convert:BodyTimeout", "00:00:00.2"));
        var url = await server.SignAsync(new { path = "a" });
        if (method == "PATCH") url = (await CreateAsync(server, url, Photo.Length)).Target;
        using var client = await RawClient.ConnectAsync(server.Keys.Server.Client.BaseAddress!);
        var type = method == "PATCH" ? PatchType : "image/png";
        await client.SendAsync(
            $"{method} {url} HTTP/1.1\r\nHost: localhost\r\n{header}\r\nUpload-Offset: 0\r\nContent-Type: {type}\r\n"
            + "Content-Length: 1\r\n\r\n");

        var received = await client.ReadStatusAsync();
        await client.SendAsync("a");
        await client.ReadToEndAsync();

        Assert.DoesNotContain(server.Keys.Server.Log.All, entry => entry.Level >= LogLevel.Error);
        Assert.Equal(status, received);
    }

    [Fact]
    public async Task Patch_WhenTheListenerCloses_EndsInsteadOfDelayingTheRestart()
    {
        await using var server = await StartAsync(
            null, null, ("Edge:Convert:BodyTimeout", "00:10:00"), ("Edge:Serving:RateGrace", "00:01:00"),
            ("Edge:Serving:DrainDelay", "00:00:00"));
        var upload = await CreateAsync(server, await server.SignAsync(new { path = "a" }), Photo.Length);
        using var client = await upload.BeginPatchAsync(0, $"Content-Length: {Photo.Length}");
        await Wait.UntilAsync(() => server.Get<AdmissionGate>().State.InFlight == 1, "the request is admitted");

        await server.Get<Draining>().StoppingAsync(Cancel);

        Assert.Equal("423", await client.ReadStatusAsync());
    }

    [Fact]
    public async Task Upload_AboveTheRateLimit_IsToldToResumeAndDoesNotAffectVisitors()
    {
        var feed = CreateFeed();
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with
        {
            Extras = Publish(new()),
            Limits = Accounts.Limits with { RequestsPerSecond = 0.001, Burst = 4 },
        });
        await using var server = await StartAsync(feed);
        await server.PutAsync("seen.png", 1);
        var url = await server.SignAsync(new { path = "a" });
        var upload = await CreateAsync(server, url, Photo.Length);

        await Wait.UntilAsync(async () => (await upload.SendAsync("HEAD")).Status != 204, "the limit is reached");

        var refused = await upload.PatchAsync(0, Photo);
        Assert.Equal("423 resume-later", refused.Outcome);
        Assert.Contains("rate limit", refused.Text, StringComparison.Ordinal);
        Assert.NotEmpty(refused.Header("Retry-After"));
        Assert.Equal(423, (await upload.SendAsync("HEAD")).Status);
        Assert.Equal("423 resume-later", (await PostAsync(server, url, Photo.Length)).Outcome);
        Assert.Equal("429 rate-limited", (await server.SendAnonymouslyAsync("PUT", url, Image(1))).Outcome);
        Assert.Equal(1, (await server.ViewAsync("seen.png")).Version);
    }

    [Fact]
    public async Task Head_WhileTheStoreIsDown_IsToldToResumeAndCountsAsAFailure()
    {
        await using var server = await StartAsync();
        var upload = await CreateAsync(server, await server.SignAsync(new { path = "a" }), Photo.Length);
        server.Store.Failure = new(0, Happens: false, Lasts: true);

        Assert.Equal(423, (await upload.SendAsync("HEAD")).Status);

        var counter = server.Get<ResponseCounters>().GetCounter(ServiceDefinition.Edge);
        await Wait.UntilAsync(() => counter.Read()[0].Counts.Bad == 1, "the failure is counted");
    }

    // The Java client creates a new upload only after 404.
    [Fact]
    public async Task Head_AfterARevocation_Returns404()
    {
        await using var server = await StartAsync();
        var revoked = await CreateAsync(server, await server.SignAsync(new { path = "a" }), Photo.Length);

        server.Keys.Feed.Put(Accounts.Key(KeyServer.Own, KeyServer.Tenant) with { IsRemoved = true });
        await server.Keys.UntilAsync(KeyServer.Own, HttpStatusCode.Unauthorized);

        Assert.Equal(404, (await revoked.SendAsync("HEAD")).Status);
        Assert.Equal("403 upload-url-invalid", (await revoked.PatchAsync(0, Photo)).Outcome);
    }

    // The Java client sends an empty chunked request, and fails unless it first gets 100 Continue.
    [Theory]
    [InlineData("0\r\n\r\n", "204")]
    [InlineData("1\r\na\r\n0\r\n\r\n", "413")]
    public async Task Patch_AtTheEndOfAFinishedUpload_GetsContinue(string body, string status)
    {
        await using var server = await StartAsync();
        var upload = await CreateAsync(server, await server.SignAsync(new { path = "a" }), Photo.Length);
        await upload.PatchAsync(0, Photo);

        using var client =
            await upload.BeginPatchAsync(Photo.Length, "Expect: 100-continue", "Transfer-Encoding: chunked");

        Assert.Equal("100", await client.ReadStatusAsync());
        await client.SendAsync(body);
        Assert.Equal(status, await client.ReadStatusAsync());
    }
}
