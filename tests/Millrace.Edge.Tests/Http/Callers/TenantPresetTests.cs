using System.Net;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http.Callers;

public sealed class TenantPresetTests
{
    [Fact]
    public async Task Submit_WithAPreset_UsesOnlyTheCallersPresets()
    {
        var feed = KeyServer.CreateFeed();
        var presets = new Dictionary<string, string> { ["thumb"] = "width=20&format=webp" };
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new() { Presets = presets } });
        await using var server = await KeyServer.StartAsync(feed);
        using var upload = await server.SendAsync(HttpMethod.Post, "/v1/uploads", KeyServer.Own, FakeImages.Body());
        var source = (await upload.JsonAsync()).GetProperty("source").GetString();
        const string Query = "/v1/jobs?preset=thumb&width=10";

        using var inQuery = await server.SendAsync(HttpMethod.Post, Query, KeyServer.Own, FakeImages.Body());
        using var inObject = await server.SendAsync(HttpMethod.Post, JobServer.Path, KeyServer.Own,
            JsonContent.Create(new { source, transform = new { preset = "thumb", width = 10 } }));
        using var foreign = await server.SendAsync(HttpMethod.Post, Query, KeyServer.Other, FakeImages.Body());

        foreach (var response in new[] { inQuery, inObject })
        {
            Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
            var result = (await response.JsonAsync()).GetProperty("results")[0];
            Assert.Equal("width=10&format=webp", result.GetProperty("transform").GetString());
        }
        await foreign.ProblemAsync(400, "bad-parameter");
    }
}
