using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Delivery.Sources;
using Millrace.Engines;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Jobs;

/// <summary>Tests jobs whose source image is fetched from a URL, including source servers that misbehave.</summary>
public sealed class UrlSourceTests
{
    [Fact]
    public async Task Post_AllowedUrl_CopiesImageAtAcceptance()
    {
        await using var origin = await StubServer.StartAsync(context => SendAsync(context, FakeImages.Png()));
        await using var server = await StartAsync(origin);

        using var response = await SubmitAsync(server, origin, "/a.png?size=large");

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        var ticket = await server.Queue.TakeAsync();
        var record = (await server.Objects.GetRecordAsync("open", ticket.Id, Cancel))!;
        Assert.Equal(FakeImages.Png(), server.Store.Bytes(record.Source.Key));
    }

    [Theory]
    [InlineData(404, 404, "source-not-found")]
    [InlineData(410, 404, "source-not-found")]
    [InlineData(403, 404, "source-not-found")]
    [InlineData(204, 502, "source-failed")]
    [InlineData(500, 502, "source-failed")]
    public async Task Post_WhenSourceReturnsUnexpectedStatus_ReportsError(int answered, int status, string code)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            context.Response.StatusCode = answered;
            return Task.CompletedTask;
        });
        await using var server = await StartAsync(origin);

        using var response = await SubmitAsync(server, origin);

        await response.ProblemAsync(status, code);
        Assert.Empty(server.Parts.StoredKeys);
    }

    [Theory]
    [InlineData("http://localhost:{0}/a.png")]
    [InlineData("http://127.0.0.1:1/a.png")]
    [InlineData("https://127.0.0.1:{0}/a.png")]
    [InlineData("http://127.0.0.1@127.0.0.1:{0}/a.png")]
    [InlineData("http://127.1:{0}/a.png")]
    [InlineData("http://127.0.0.2:{0}/a.png")]
    public async Task Post_DisallowedUrl_IsRejectedWithoutConnecting(string url)
    {
        var asked = 0;
        await using var origin = await StubServer.StartAsync(context =>
        {
            asked++;
            return SendAsync(context, FakeImages.Png());
        });
        await using var server = await StartAsync(origin);

        using var direct = await server.SubmitJsonAsync(new { source = origin.WithPort(url), transform = "width=10" });

        var problem = await direct.ProblemAsync(403, "source-refused");
        Assert.Equal("source", problem.GetProperty("parameter").GetString());
        Assert.Equal(0, asked);
    }

    [Fact]
    public async Task Post_UrlThatImageUrlsMayNotUse_IsAccepted()
    {
        await using var origin = await StubServer.StartAsync(context => SendAsync(context, FakeImages.Png()));
        await using var server = await StartAsync(origin, ("Pictures:Sources:Allowed:0", "local:///"));

        using var response = await SubmitAsync(server, origin);

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
    }

    [Fact]
    public async Task Post_AfterFailuresThatWouldSuspendImageUrls_StillFetches()
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            if (context.Request.Path == "/a.png") return SendAsync(context, FakeImages.Png());
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return Task.CompletedTask;
        });
        await using var server = await StartAsync(origin);
        for (var failure = 0; failure < HostGate.FailuresMax; failure++)
        {
            using var failed = await SubmitAsync(server, origin, $"/{failure}.png");
            await failed.ProblemAsync(502, "source-failed");
        }

        using var response = await SubmitAsync(server, origin);

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
    }

    [Theory]
    [InlineData("local:///a/photo.png", 202)]
    [InlineData("local:///photo.png", 400)]
    public async Task Post_StoredSourceWithoutApiKeys_UsesTheServersList(string source, int status)
    {
        var store = new MemorySourceStore { ["/a/photo.png"] = FakeImages.Png() };
        var parts = new JobServerParts { Services = services => services.AddSingleton<ISourceStore>(store) };
        await using var server = await JobServer.StartAsync(parts, ("Pictures:Sources:Allowed:0", "local:///a/"));

        using var response = await server.SubmitJsonAsync(new { source, transform = "width=10" });

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Post_RedirectingUrl_FollowsOnlyAllowedSources()
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            var path = context.Request.Path.Value;
            if (path == "/there.png") return SendAsync(context, FakeImages.Png());
            context.Response.Redirect(path == "/in" ? "/there.png" : $"http://localhost:{context.Request.Host.Port}/x");
            return Task.CompletedTask;
        });
        await using var server = await StartAsync(origin);

        using var within = await SubmitAsync(server, origin, "/in");
        using var outside = await SubmitAsync(server, origin, "/out");

        Assert.Equal(HttpStatusCode.Accepted, within.StatusCode);
        await outside.ProblemAsync(403, "source-refused");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Post_OversizedSource_IsRejectedWithOrWithoutContentLength(bool says)
    {
        await using var origin = await StubServer.StartAsync(async context =>
        {
            if (says) context.Response.ContentLength = 1_000_000;
            await context.Response.Body.WriteAsync(FakeImages.Png(bytes: 1_000_000), context.RequestAborted);
        });
        await using var server = await StartAsync(
            new JobServerParts { Services = AddSmallLimits }, origin);

        using var response = await SubmitAsync(server, origin);

        await response.ProblemAsync(413, "too-many-bytes");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Post_WhenSourceHangs_TimesOut(bool afterItsHead)
    {
        await using var origin = await StubServer.StartAsync(async context =>
        {
            if (afterItsHead) await context.Response.Body.WriteAsync(FakeImages.Png().AsMemory(0, 50));
            if (afterItsHead) await context.Response.Body.FlushAsync();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });
        await using var server = await StartAsync(origin, ("Edge:Jobs:FetchTimeout", "00:00:00.3"));

        using var response = await SubmitAsync(server, origin);

        await response.ProblemAsync(504, "source-timed-out");
    }

    [Fact]
    public async Task Post_WhenDownloadIsInterrupted_Returns502()
    {
        await using var origin = await StubServer.StartAsync(async context =>
        {
            context.Response.ContentLength = 200;
            await context.Response.Body.WriteAsync(FakeImages.Png().AsMemory(0, 50));
            await context.Response.Body.FlushAsync();
            context.Abort();
        });
        await using var server = await StartAsync(origin);

        using var response = await SubmitAsync(server, origin);

        await response.ProblemAsync(502, "source-failed");
        Assert.Empty(server.Parts.StoredKeys);
    }

    [Fact]
    public async Task Post_ResumedAfterTheImageChanged_StoresTheImageOfItsRecord()
    {
        var width = 40;
        await using var origin = await StubServer.StartAsync(context => SendAsync(context, FakeImages.Png(width++)));
        await using var server = await StartAsync(origin);
        server.Store.Failure = new(3, Happens: false, Lasts: true);
        using var first = await SubmitAsync(server, origin, "/a.png", ("Idempotency-Key", "one"));
        server.Store.Heal();
        server.Parts.Time.Shift(IdempotencyEntry.TakeOverAfter);

        using var again = await SubmitAsync(server, origin, "/a.png", ("Idempotency-Key", "one"));

        var ticket = await server.Queue.TakeAsync();
        var source = (await server.Objects.GetRecordAsync(ticket.Tenant, ticket.Id, Cancel))!.Source;
        Assert.Equal(
            source.ContentHash, System.Convert.ToHexStringLower(SHA256.HashData(server.Store.Bytes(source.Key)!)));
    }

    [Fact]
    public async Task Post_SameUrlAndKey_ReturnsSameJobEvenIfImageChanged()
    {
        var sides = 40;
        await using var origin = await StubServer.StartAsync(context => SendAsync(context, FakeImages.Png(sides++)));
        await using var server = await StartAsync(origin);

        using var first = await SubmitAsync(server, origin, "/a.png", ("Idempotency-Key", "\"one\""));
        using var again = await SubmitAsync(server, origin, "/a.png", ("Idempotency-Key", "\"one\""));
        using var other = await SubmitAsync(server, origin, "/b.png", ("Idempotency-Key", "\"one\""));

        Assert.NotNull(first.Headers.Location);
        Assert.Equal(first.Headers.Location, again.Headers.Location);
        await other.ProblemAsync(422, "idempotency-mismatch");
    }

    [Theory]
    [InlineData("ftp", "example.org")]
    [InlineData("https", "Example.org")]
    [InlineData("https", ".")]
    public async Task Start_WithInvalidUrlSource_FailsValidation(string scheme, string host)
    {
        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => JobServer.StartAsync(
            null, ("Edge:Jobs:UrlSources:0:Scheme", scheme), ("Edge:Jobs:UrlSources:0:HostSuffix", host)));

        Assert.Contains("UrlSources", refusal.Message, StringComparison.Ordinal);
    }

    private static void AddSmallLimits(IServiceCollection services) =>
        services.AddSingleton(new ImageLimits { BytesMax = 500_000 });

    private static Task<JobServer> StartAsync(StubServer origin, params (string Key, string Value)[] settings) =>
        StartAsync(null, origin, settings);

    private static Task<JobServer> StartAsync(
        JobServerParts? parts, StubServer origin, params (string Key, string Value)[] settings) =>
        JobServer.StartAsync(parts, [
            .. StubServer.Loopback, ("Edge:Jobs:UrlSources:0:Scheme", "http"),
            ("Edge:Jobs:UrlSources:0:HostSuffix", "127.0.0.1"), ("Edge:Jobs:UrlSources:0:Port", origin.WithPort("{0}")),
            .. settings]);

    private static Task<HttpResponseMessage> SubmitAsync(
        JobServer server, StubServer origin, string path = "/a.png", params (string, string)[] headers) =>
        server.SubmitJsonAsync(
            new { source = origin.WithPort("http://127.0.0.1:{0}" + path), transform = "width=10" }, headers);

    private static async Task SendAsync(HttpContext context, byte[] picture) =>
        await context.Response.Body.WriteAsync(picture, context.RequestAborted);
}
