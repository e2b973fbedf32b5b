using System.Net;
using System.Net.Http.Headers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http.Callers;

/// <summary>Tests jobs with source URLs when the allowed sources are configured in the management service.</summary>
public sealed class TenantSourcesTests
{
    [Fact]
    public async Task Post_UrlWithApiKey_UsesTenantsAllowedSources()
    {
        await using var origin = await StubServer.StartAsync(
            context => context.Response.Body.WriteAsync(FakeImages.Png()).AsTask());
        var feed = KeyServer.CreateFeed();
        var source = new AllowedSource("http", "127.0.0.1", origin.Port);
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new TenantExtras { Sources = [source] } });
        await using var server = await KeyServer.StartAsync(feed, StubServer.Loopback);
        var json = $$"""{"source": "{{origin.WithPort("http://127.0.0.1:{0}/a.png")}}", "transform": "width=10"}""";

        using var own = await server.SendAsync(HttpMethod.Post, JobServer.Path, KeyServer.Own, Json(json));
        using var others = await server.SendAsync(HttpMethod.Post, JobServer.Path, KeyServer.Other, Json(json));

        Assert.Equal(HttpStatusCode.Accepted, own.StatusCode);
        await others.ProblemAsync(403, "source-refused");
    }

    [Fact]
    public async Task Url_IsStoredAndConvertedOnlyForItsTenant_AndAJobNamesItWithoutItsQuery()
    {
        await using var origin = await StubServer.StartAsync(
            context => context.Response.Body.WriteAsync(FakeImages.Png()).AsTask());
        var feed = KeyServer.CreateFeed();
        var allowed = new AllowedSource("http", "127.0.0.1", origin.Port);
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new TenantExtras { Sources = [allowed] } });
        await using var server = await KeyServer.StartAsync(feed, StubServer.Loopback);
        var url = origin.WithPort("http://127.0.0.1:{0}/a.png");

        foreach (var (key, status) in new[] { (KeyServer.Own, 200), (KeyServer.Other, 403) })
        {
            using var copy = await server.SendAsync(
                HttpMethod.Post, "/v1/originals:copy", key, Json($$"""{"source": "{{url}}", "path": "a"}"""));
            using var converted = await server.SendAsync(HttpMethod.Get, "/v1/sources:convert?source=" + url, key);
            Assert.Equal((status == 200, status), (copy.IsSuccessStatusCode, (int)converted.StatusCode));
        }
        using var stored = await server.SendAsync(HttpMethod.Get, "/v1/originals/a", KeyServer.Own);
        using var job = await server.SendAsync(
            HttpMethod.Post, JobServer.Path, KeyServer.Own,
            Json($$"""{"source": "{{url}}?token=secret", "transform": "width=10"}"""));

        Assert.Equal(
            FakeImages.Png(), await stored.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
        Assert.Contains($"\"sourceName\":\"{url}\"", await job.TextAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(KeyScopes.Convert | KeyScopes.OriginalsWrite, false)]
    [InlineData(KeyScopes.Convert | KeyScopes.OriginalsWrite | KeyScopes.OriginalsRead, true)]
    public async Task StoredSource_NeedsTheReadScopeInEveryRequest(KeyScopes scopes, bool isAllowed)
    {
        const string source = "local:///a/photo.png";
        var (feed, store) = (KeyServer.CreateFeed(), new MemorySourceStore { ["/a/photo.png"] = FakeImages.Png() });
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new() { Originals = ["local:///a/"] } });
        feed.Put(Accounts.Key(KeyServer.Own, KeyServer.Tenant) with { Scopes = scopes });
        await using var server = await KeyServer.StartAsync(feed, added => added.AddSingleton<ISourceStore>(store));

        using var converted = await server.SendAsync(
            HttpMethod.Get, "/v1/sources:convert?source=" + source, KeyServer.Own);
        using var info = await server.SendAsync(HttpMethod.Get, "/v1/sources:info?source=" + source, KeyServer.Own);
        using var copy = await server.SendAsync(
            HttpMethod.Post, "/v1/originals:copy", KeyServer.Own, Json($$"""{"source": "{{source}}", "path": "a"}"""));

        Assert.Equal(isAllowed, converted.IsSuccessStatusCode);
        Assert.All([converted, info, copy], reply => Assert.Equal(isAllowed, (int)reply.StatusCode != 403));
    }

    [Theory]
    [InlineData("local:///a/photo.png", KeyServer.Own, 202)]
    [InlineData("local:///a/none.png", KeyServer.Own, 404)]
    [InlineData("local:///a/photo.png", KeyServer.Other, 400)]
    [InlineData("local:///a/../photo.png", KeyServer.Own, 400)]
    [InlineData("local:///photo.png", KeyServer.Own, 400)]
    public async Task Post_StoredSource_UsesTenantsDirectories(string source, int key, int status)
    {
        var (feed, store) = (KeyServer.CreateFeed(), new MemorySourceStore { ["/a/photo.png"] = FakeImages.Png() });
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new() { Originals = ["local:///a/"] } });
        await using var server = await KeyServer.StartAsync(feed, added => added.AddSingleton<ISourceStore>(store));

        using var response = await server.SendAsync(
            HttpMethod.Post, JobServer.Path, key, Json($$"""{"source": "{{source}}", "transform": "width=10"}"""));

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Start_WithUrlSourcesAndApiKeys_PointsToManagementService()
    {
        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => KeyServer.StartAsync(
            ("Edge:Jobs:UrlSources:0:Scheme", "https"), ("Edge:Jobs:UrlSources:0:HostSuffix", "example.org")));

        Assert.Contains("/v1/account/sources", refusal.Message, StringComparison.Ordinal);
    }

    private static StringContent Json(string json) => new(json, new MediaTypeHeaderValue("application/json"));
}
