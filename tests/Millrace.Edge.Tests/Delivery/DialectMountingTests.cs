using System.Net;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Engines;
using Millrace.Imaging.Dialects;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery;

public sealed class DialectMountingTests
{
    private const string Next = "/_next/image?url=%2Fphoto.png&w=640&q=75";
    private const string Imgproxy = "/unsafe/w:640/plain/local:///photo.png";

    private static readonly (string, string)[] NextAtRoot = Mount(0, "nextjs", ("BaseUrl", "local:///"));

    [Theory]
    [InlineData("a.example", Next, 200)]
    [InlineData("a.example", Imgproxy, 404)]
    [InlineData("a.example", "/old" + Imgproxy, 200)]
    [InlineData("a.example", "/older" + Imgproxy, 404)]
    [InlineData("a.example", "/t/anna/old" + Imgproxy, 200)]
    [InlineData("B.example:81", Imgproxy, 200)]
    [InlineData("b.example", "/unsafe/w:641/plain/local:///photo.png", 404)]
    public async Task Get_SelectsTheDialectByHostAndPrefix(string host, string path, int status)
    {
        await using var server = await ImageUrlServer.StartAsync(
        [
            .. NextAtRoot, .. Mount(1, "imgproxy", ("PathPrefix", "/old")),
            .. Mount(2, "imgproxy", ("Host", "b.example"), ("Sizes:0", "640")),
        ]);

        using var response = await server.GetAsync(path, ("Host", host));

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Get_SameUrlAtTwoMounts_SharesTheCacheButNotTheAllowLists()
    {
        await using var edge = await CachingEdge.StartAsync(
        [
            ("Pictures:Dialect", "imgproxy"), .. Mount(0, "imgproxy", ("PathPrefix", "/same"), ("Ttl", "00:01:00")),
            .. Mount(1, "imgproxy", ("PathPrefix", "/sizes"), ("Sizes:0", "100")),
            .. Mount(2, "imgproxy", ("PathPrefix", "/sources"), ("Sources:0", "local:///public/")),
        ]);
        var server = edge.Server;

        using var first = await server.GetAsync(Imgproxy);
        using var same = await server.GetAsync("/same" + Imgproxy);
        using var size = await server.GetAsync("/sizes" + Imgproxy);
        using var source = await server.GetAsync("/sources" + Imgproxy);

        Assert.NotNull(first.Headers.ETag);
        Assert.Equal(first.Headers.ETag, same.Headers.ETag);
        Assert.DoesNotContain("miss", same.Headers.GetValues("Cache-Status").Single(), StringComparison.Ordinal);
        Assert.Equal(TimeSpan.FromMinutes(1), same.Headers.CacheControl!.MaxAge);
        Assert.Equal("size", (await size.ProblemAsync(404, "not-found")).GetProperty("parameter").GetString());
        await source.ProblemAsync(404, "source-refused");
    }

    [Fact]
    public async Task Get_InADialectWithItsOwnFormat_UsesItsHeadersAndErrors()
    {
        await using var server = await ImageUrlServer.StartAsync(NextAtRoot);
        server.Originals["/text.png"] = "not an image"u8.ToArray();

        using var image = await server.GetAsync(Next, ("Accept", "image/avif,image/webp"));
        using var wide = await server.GetAsync("/_next/image?url=%2Fphoto.png&w=641&q=75");
        using var text = await server.GetAsync("/_next/image?url=%2Ftext.png&w=640&q=75");
        using var missing = await server.GetAsync("/_next/image?url=%2Fnone.png&w=640&q=75");

        Assert.Equal("image/webp", image.Content.Headers.ContentType!.MediaType);
        Assert.Equal("MISS", image.Headers.GetValues("X-Nextjs-Cache").Single());
        Assert.True(image.Headers.CacheControl is { MustRevalidate: true, MaxAge.TotalHours: 4 });
        HttpResponseMessage[] errors = [wide, text, missing];
        Assert.Equal([400, 400, 404], errors.Select(error => (int)error.StatusCode));
        Assert.All(errors, error => Assert.Equal("text/plain", error.Content.Headers.ContentType!.MediaType));
    }

    [Fact]
    public async Task Get_WithoutSignatures_StaysUnderTheBaseUrlEvenAfterARedirect()
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            if (context.Request.Path != "/public/moved.png")
                return context.Response.Body.WriteAsync(FakeImages.Png()).AsTask();
            context.Response.Redirect("/private/a.png");
            return Task.CompletedTask;
        });
        var site = origin.WithPort("http://127.0.0.1:{0}");
        await using var server = await ImageUrlServer.StartAsync(Mount(0, "nextjs", ("BaseUrl", site + "/public")));
        string[] sources =
            ["/a.png", site + "/public/a.png", site + "/private/a.png", "/../private/a.png", "/moved.png"];

        List<int> statuses = [];
        foreach (var source in sources)
        {
            using var response = await server.GetAsync($"/_next/image?url={Uri.EscapeDataString(source)}&w=64&q=75");
            statuses.Add((int)response.StatusCode);
        }

        Assert.Equal([200, 200, 400, 400, 400], statuses);
    }

    [Fact]
    public async Task Get_MissingSource_ServesAFallbackOutsideTheDialectsSources()
    {
        await using var server = await ImageUrlServer.StartAsync(
            [("Pictures:Fallback", "local:///photo.png"), .. Mount(0, "nextjs", ("BaseUrl", "local:///public/"))]);

        using var response = await server.GetAsync(Next);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Get_ForTenants_UsesEachTenantsOwnDialects()
    {
        await using var origin = await StubServer.StartAsync(
            context => context.Response.Body.WriteAsync(FakeImages.Png()).AsTask());
        var site = origin.WithPort("http://127.0.0.1:{0}/");
        var sources = new TenantExtras { Sources = [new AllowedSource("http", "127.0.0.1", origin.Port)] };
        DialectSettings[] dialects =
            [new() { Name = "nextjs", BaseUrl = site }, new() { Name = "from-a-newer-release" }];
        var feed = new MemoryFeed();
        feed.Put(
            Accounts.Plan, Accounts.Tenant("bob") with { Extras = sources },
            Accounts.Tenant("anna") with { Extras = sources with { Hosts = ["anna.example"], Dialects = dialects } });
        await using var server = await KeyServer.StartAsync(feed, StubServer.Loopback);

        using var byPrefix = await server.Server.GetAsync("/t/anna" + Next);
        using var byHost = await server.Server.GetAsync(Next, ("Host", "anna.example"));
        using var unlisted = await server.Server.GetAsync("/t/anna" + Imgproxy);
        using var other = await server.Server.GetAsync("/t/bob" + Next);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (byPrefix.StatusCode, byHost.StatusCode));
        await unlisted.ProblemAsync(404, "not-found");
        await other.ProblemAsync(404, "not-found");
    }

    [Theory]
    [InlineData("20x0/filters:expire(99999999999999999)", 200)]
    [InlineData("20x0/filters:expire(1000)", 400)]
    [InlineData("20x0/filters:expire(99999999999)", 400)]
    [InlineData("20x0/filters:expire(1000):expire(99999999999999)", 400)]
    [InlineData("20x0/filters:expire(soon)", 400)]
    [InlineData("meta/filters:expire(1000)", 400)]
    public async Task Get_WithExpireFilter_EnforcesOrRejectsIt(string options, int status)
    {
        await using var server = await ImageUrlServer.StartAsync(Mount(0, "thumbor", ("BaseUrl", "local:///")));

        using var response = await server.GetAsync($"/unsafe/{options}/photo.png");

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Get_OversizedResult_IsRejectedEvenIfAnotherMountHasCachedIt()
    {
        const string Narrow = "/unsafe/w:64/el:1/c:2:0/plain/local:///photo.png";
        await using var edge = await CachingEdge.StartAsync(
            [("Pictures:Dialect", "imgproxy"), .. Mount(0, "imgproxy", ("PathPrefix", "/sizes"), ("Sizes:0", "64"))]);

        using var free = await edge.Server.GetAsync(Narrow);
        using var limited = await edge.Server.GetAsync("/sizes" + Narrow);

        Assert.Equal(HttpStatusCode.OK, free.StatusCode);
        Assert.Equal("size", (await limited.ProblemAsync(404, "not-found")).GetProperty("parameter").GetString());
    }

    [Fact]
    public async Task Get_InvalidOption_IsNotReportedAsAMissingEndpoint()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var response = await server.GetAsync("/unsafe/w:many/plain/local:///photo.png");

        var problem = await response.ProblemAsync(404, "not-found");
        Assert.NotEqual(ProblemKinds.NotFound.Title, problem.GetProperty("title").GetString());
    }

    [Fact]
    public async Task Start_WithoutAllowedSourcesOrWithAnUnknownDialect_Fails()
    {
        await Assert.ThrowsAsync<InvalidDataException>(() => ImageUrlServer.StartAsync(("Pictures:Dialect", "nextjs")));
        await Assert.ThrowsAsync<InvalidDataException>(
            () => ImageUrlServer.StartAsync(Mount(0, "imgproxy", ("AllowUnsigned", "true"))));
        await Assert.ThrowsAsync<OptionsValidationException>(() => ImageUrlServer.StartAsync(Mount(0, "unknown")));
    }

    private static (string, string)[] Mount(int index, string name, params (string Key, string Value)[] settings) =>
        [.. settings.Prepend((Key: "Name", Value: name))
            .Select(each => ($"Pictures:Dialects:{index}:{each.Key}", each.Value))];
}
