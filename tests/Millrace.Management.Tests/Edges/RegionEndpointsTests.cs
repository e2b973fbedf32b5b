using Millrace.Core.Identity;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Edges;

/// <summary>Tests the region endpoints, and the feed credentials that they issue.</summary>
public sealed class RegionEndpointsTests
{
    private const string Regions = "/admin/v1/regions";
    private const string Store = """ "store": {"endpoint": "http://s3:9000", "bucket": "usage"} """;

    [Fact]
    public async Task Credential_OpensOnlyTheFeedOfItsRegion_UntilItIsReplacedOrRemoved()
    {
        await using var server = await ManagementServer.StartAsync();
        var first = await CreateAsync(server, "eu");

        var second = (await server.SendJsonAsync(HttpMethod.Post, Regions + "/eu:rotate")).Field("credential");

        Assert.Equal(200, (await ReadFeedAsync(server, first, "eu")).Status);
        Assert.Equal("region-mismatch", (await ReadFeedAsync(server, second, "us")).Problem);
        Assert.Equal(400, (await ReadFeedAsync(server, second, "EU")).Status);
        Assert.Equal(401, (await server.SendJsonAsync(HttpMethod.Get, Regions, second)).Status);
        var third = await server.SendJsonAsync(HttpMethod.Post, Regions + "/eu:rotate?overlapSeconds=0");
        Assert.Equal(401, (await ReadFeedAsync(server, first, "eu")).Status);
        Assert.Equal(401, (await ReadFeedAsync(server, second, "eu")).Status);
        Assert.Equal(200, (await ReadFeedAsync(server, third.Field("credential"), "eu")).Status);
        Assert.Equal(204, (await server.SendJsonAsync(HttpMethod.Delete, Regions + "/eu")).Status);
        Assert.Equal(401, (await ReadFeedAsync(server, third.Field("credential"), "eu")).Status);
    }

    [Fact]
    public async Task List_WhileEdgesMoveToCredentials_CountsThemPerRegion()
    {
        await using var server = await ManagementServer.StartAsync();
        var (eu, us) = (await CreateAsync(server, "eu"), await CreateAsync(server, "us"));
        await ReadFeedAsync(server, ManagementServer.Secret, null, "old");
        await ReadFeedAsync(server, ManagementServer.Secret, "eu", "upgraded");
        await ReadFeedAsync(server, eu, "eu", "moved");

        var unnamed = await ReadFeedAsync(server, us, null, "old-with-credential");
        var list = await server.SendJsonAsync(HttpMethod.Get, Regions);

        Assert.Equal("us", unnamed.Field("readerRegion"));
        Assert.Equal([3, 1], list.Json!["items"]!.AsArray().Select(item => item!["liveEdges"]!.GetValue<int>()));
        Assert.DoesNotContain("mf_", list.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changes_RequireTheOwnerRole()
    {
        await using var server = await ManagementServer.StartAsync();
        await CreateAsync(server, "eu");
        var token = await server.CreateTokenAsync(OperatorRole.Operator);
        (HttpMethod, string)[] calls =
        [
            (HttpMethod.Post, ""), (HttpMethod.Post, "/eu:rotate"), (HttpMethod.Put, "/eu"), (HttpMethod.Delete, "/eu"),
        ];

        foreach (var (method, path) in calls)
            Assert.Equal("role-missing", (await server.SendJsonAsync(method, Regions + path, token)).Problem);
    }

    [Fact]
    public async Task Create_WithAnInvalidField_Returns400()
    {
        await using var server = await ManagementServer.StartAsync();
        (string Name, string Url, string Store)[] invalid =
        [
            ("EU", "https://eu.example.com", Store), (new string('a', 33), "https://eu.example.com", Store),
            ("eu", "eu.example.com", Store), ("eu", "/images", Store), ("eu", "http://[", Store),
            ("eu", "ftp://eu.example.com", Store), ("eu", "https://eu.example.com/?a", Store),
            ("eu", "https://eu.example.com", Store.Replace("//s3", "//key:secret@s3", StringComparison.Ordinal)),
            ("eu", "https://eu.example.com", Store.Replace("usage", "a/b/c", StringComparison.Ordinal)),
            ("eu", "https://eu.example.com", """ "store": null """),
            ("eu", "https://eu.example.com", Store + """, "ledger": {"table": ""} """),
        ];

        foreach (var each in invalid)
        {
            var body = $$"""{"name": "{{each.Name}}", "url": "{{each.Url}}", {{each.Store}} }""";
            var response = await server.SendJsonAsync(HttpMethod.Post, Regions, json: body);
            Assert.Equal((each, 400), (each, response.Status));
        }
    }

    [Fact]
    public async Task Put_ChangesTheUrlInTheFeed_UnlessTheETagIsOutdated()
    {
        await using var server = await ManagementServer.StartAsync();
        var credential = await CreateAsync(server, "eu");
        var tag = (await server.SendJsonAsync(HttpMethod.Get, Regions + "/eu")).Tag;
        var body = $$"""{"url": "https://new.example.com", {{Store}} }""";

        await server.SendJsonAsync(HttpMethod.Put, Regions + "/eu", json: body, match: tag);

        var page = await ReadFeedAsync(server, credential, "eu");
        Assert.Equal("https://new.example.com/", page.Json!["regions"]![0]!["url"]!.GetValue<string>());
        Assert.Equal(412, (await server.SendJsonAsync(HttpMethod.Put, Regions + "/eu", json: body, match: tag)).Status);
    }

    private static async Task<string> CreateAsync(ManagementServer server, string name)
    {
        var body = $$"""{"name": "{{name}}", "url": "https://{{name}}.example.com", {{Store}} }""";
        return (await server.SendJsonAsync(HttpMethod.Post, Regions, json: body)).Field("credential");
    }

    private static Task<ManagementResponse> ReadFeedAsync(
        ManagementServer server, string secret, string? region, string id = "edge-1")
    {
        var reader = new IdentityReader(id, IdentityRole.Edge) { Region = region };
        return server.SendJsonAsync(HttpMethod.Get, IdentityProtocol.BuildChangesUrl(reader, 0, TimeSpan.Zero), secret);
    }
}
