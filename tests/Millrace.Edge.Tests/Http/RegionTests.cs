using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Regions;
using Millrace.Primitives;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http;

/// <summary>Tests what clients see of regions: the header, job URLs, redirects and data residency.</summary>
public sealed class RegionTests
{
    private const string Europe = "https://eu.example.com/images";
    private const string ImageUrl = "/t/anna/unsafe/w:3/plain/local:///anna/photo.png";
    private static readonly (string, string) Key = ("Authorization", "Bearer " + Accounts.KeyText(1));

    [Theory]
    [InlineData("/health/live", 200)]
    [InlineData("/nothing", 404)]
    [InlineData("/v1/jobs", 401)]
    [InlineData(ImageUrl, 200)]
    public async Task Response_NamesTheRegionAndExposesItToBrowsers(string path, int status)
    {
        await using var server = await StartAsync("us");

        using var response = await server.GetAsync(path, ("Origin", "https://app.example.com"));

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(["us"], response.Headers.GetValues(RegionHeader.Name));
        Assert.Contains(
            RegionHeader.Name, response.Headers.GetValues("Access-Control-Expose-Headers").Single().Split(','));
    }

    [Fact]
    public async Task Response_AfterAnException_NamesTheRegion()
    {
        await using var server = await JobServer.StartAsync(
            new JobServerParts { Services = services => services.AddSingleton<ICallerSource, BrokenCallers>() },
            ("Metering:Region", "eu-1"));

        using var response = await server.GetAsync("/v1/jobs");

        Assert.Equal(HttpStatusCode.InternalServerError, response.StatusCode);
        Assert.Equal(["eu-1"], response.Headers.GetValues(RegionHeader.Name));
    }

    [Fact]
    public async Task Description_ListsTheHeaderInEveryResponse()
    {
        await using var server = await StartAsync("us");

        var paths = (await (await server.GetAsync("/openapi/v1.json")).JsonAsync()).GetProperty("paths");

        var responses = paths.EnumerateObject().SelectMany(path => path.Value.EnumerateObject())
            .SelectMany(operation => operation.Value.GetProperty("responses").EnumerateObject()).ToList();
        Assert.Contains(responses, response => response.Name == "307");
        Assert.All(responses, response => response.Value.GetProperty("headers").GetProperty(RegionHeader.Name));
    }

    [Fact]
    public async Task Job_HasAbsoluteUrlsNextToTheRelativeOnes()
    {
        await using var server = await StartAsync("eu");
        using var accepted = await server.SubmitAsync(headers: Key);
        var ticket = await server.Queue.TakeAsync();
        await server.EndAsync(ticket);

        var path = $"/v1/jobs/{ticket.Id}";
        var job = await (await server.GetAsync(path, Key, ("Accept", "application/json"))).JsonAsync();

        Assert.Equal(7, ticket.Id.Version);
        Assert.Equal(path, accepted.Headers.Location!.OriginalString);
        Assert.Equal(path, job.GetProperty("href").GetString());
        Assert.Equal("eu", job.GetProperty("region").GetString());
        Assert.Equal(Europe + path, job.GetProperty("url").GetString());
        Assert.Equal($"{Europe}{path}/result", job.GetProperty("results")[0].GetProperty("url").GetString());
    }

    [Fact]
    public async Task Job_WithoutRegionRecords_HasNoAbsoluteUrl()
    {
        await using var server = await JobServer.StartAsync();

        var job = await (await server.SubmitAsync()).JsonAsync();

        Assert.False(job.TryGetProperty("url", out _) || job.TryGetProperty("region", out _));
    }

    [Theory]
    [InlineData("GET", "/v1/jobs/ID")]
    [InlineData("DELETE", "/v1/jobs/ID")]
    [InlineData("GET", "/v1/jobs/ID/result/small")]
    [InlineData("POST", "/v1/webhooks/deliveries/ID:replay")]
    public async Task Lookup_InAnotherRegion_RedirectsToTheJobsRegion(string method, string route)
    {
        await using var europe = await StartAsync("eu");
        await using var america = await StartAsync("us");
        await europe.SubmitAsync(headers: Key);
        var path = route.Replace("ID", $"{(await europe.Queue.TakeAsync()).Id}", StringComparison.Ordinal);

        using var response = await america.SendAsync(new HttpMethod(method), path, null, Key);

        var body = await response.JsonAsync();
        Assert.Equal(HttpStatusCode.TemporaryRedirect, response.StatusCode);
        Assert.Equal(Europe + path, response.Headers.Location!.OriginalString);
        Assert.Equal(Europe + path, body.GetProperty("location").GetString());
        Assert.Equal("eu", body.GetProperty("regions")[0].GetProperty("name").GetString());
    }

    [Theory]
    [InlineData("us")]
    [InlineData("removed")]
    public async Task Lookup_OfAnIdThatNoOtherRegionCreated_IsNotFound(string region)
    {
        await using var server = await StartAsync("us");
        var id = JobRegions.AddTag(Guid.CreateVersion7(server.Parts.Time.GetUtcNow()), region);

        await (await server.GetAsync($"/v1/jobs/{id}", Key)).ProblemAsync(404, "job-not-found");
    }

    [Theory]
    [InlineData("POST", "/v1/images:convert")]
    [InlineData("POST", "/v1/images:info")]
    [InlineData("POST", "/v1/jobs")]
    [InlineData("POST", "/v1/uploads")]
    [InlineData("GET", "/v1/jobs")]
    [InlineData("GET", "/v1/webhooks/deliveries")]
    [InlineData("GET", "/v1/account/usage")]
    [InlineData("GET", ImageUrl)]
    public async Task Request_OutsideTheTenantsRegions_IsRejectedWithTheirUrls(string method, string path)
    {
        await using var server = await StartAsync("us", CreateFeed("eu"));

        using var response = await server.SendAsync(new HttpMethod(method), path, null, Key);

        await response.ProblemAsync(403, "region-not-allowed");
        var allowed = Assert.Single((await response.JsonAsync()).GetProperty("regions").EnumerateArray());
        Assert.Equal(Europe, allowed.GetProperty("url").GetString());
    }

    [Fact]
    public async Task Upload_OutsideTheTenantsRegions_IsRejectedBeforeTheBodyIsRequested()
    {
        await using var server = await StartAsync("us", CreateFeed("eu"));
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Client.BaseAddress!.Port, Cancel);
        var head = $"POST /v1/uploads HTTP/1.1\r\nHost: a\r\n{Key.Item1}: {Key.Item2}\r\n"
            + "Content-Length: 1000\r\nExpect: 100-continue\r\n\r\n";

        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head), Cancel);

        using var reader = new StreamReader(client.GetStream());
        Assert.Equal("HTTP/1.1 403 Forbidden", await reader.ReadLineAsync(Cancel));
    }

    [Fact]
    public async Task CachedImage_AfterTheTenantIsRestricted_IsNoLongerServed()
    {
        var (feed, cache) = (CreateFeed("eu", "us"), Directory.CreateTempSubdirectory("millrace-test-"));
        await using (var server = await StartAsync("us", feed, ("Pictures:Cache:Folder", cache.FullName)))
        {
            using var first = await server.GetAsync(ImageUrl);
            feed.Put(CreateTenant("eu"), Accounts.Key(2, "anna"));

            // An unknown key makes the edge fetch the key's tenant, so the edge has the change when it responds.
            await server.GetAsync("/v1/jobs", ("Authorization", "Bearer " + Accounts.KeyText(2)));

            Assert.Equal(HttpStatusCode.OK, first.StatusCode);
            await (await server.GetAsync(ImageUrl)).ProblemAsync(403, "region-not-allowed");
        }
        cache.Delete(recursive: true);
    }

    private static TenantEntry CreateTenant(params string[] regions) => Accounts.Tenant("anna") with
    {
        Extras = new TenantExtras
        {
            Originals = ["local:///anna/"],
            Pictures = new ImageUrlSettings(true, null),
            Regions = regions,
        },
    };

    private static MemoryFeed CreateFeed(params string[] regions)
    {
        var feed = new MemoryFeed();
        feed.Put(Accounts.Plan, CreateTenant(regions), Accounts.Key(1, "anna"));
        return feed;
    }

    private static async Task<JobServer> StartAsync(
        string region, MemoryFeed? feed = null, params (string, string)[] settings)
    {
        var originals = new MemorySourceStore { ["/anna/photo.png"] = FakeImages.Png() };
        var parts = new JobServerParts
        {
            Feed = feed ?? CreateFeed(),
            Services = services => services.AddSingleton<IRegionDirectory>(new TwoRegions(region))
                .AddSingleton<ISourceStore>(originals),
        };
        var server = await JobServer.StartAsync(
            parts, [("Pictures:AllowOrigins:0", "https://app.example.com"), .. settings]);
        using var timeout = new CancellationTokenSource(EdgeServer.WaitTimeout, TimeProvider.System);
        while ((await server.GetAsync("/v1/jobs", Key)).StatusCode == HttpStatusCode.ServiceUnavailable)
            timeout.Token.ThrowIfCancellationRequested();
        return server;
    }

    private sealed record TwoRegions(string LocalName) : IRegionDirectory
    {
        public IReadOnlyList<RegionInfo> Regions { get; } =
            [new("eu", new Uri(Europe)), new("us", new Uri("https://us.example.com"))];
    }

    private sealed class BrokenCallers : ICallerSource
    {
        public ValueTask<Result<Caller, Problem>> ReadAsync(HttpContext context) =>
            throw new InvalidOperationException("A bug.");
    }
}
