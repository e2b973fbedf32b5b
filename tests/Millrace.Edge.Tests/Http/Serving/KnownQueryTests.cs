using System.Net;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Edge.Internal;
using Millrace.Web.Operations;

namespace Millrace.Edge.Tests.Http.Serving;

/// <summary>Every endpoint of the edge rejects unknown query parameters.</summary>
public sealed class KnownQueryTests
{
    private const string Operators = "a-secret-of-operators";

    [Fact]
    public async Task EveryEndpoint_DeclaresItsQueryParameters()
    {
        await using var server = await JobServer.StartAsync();

        var silent = server.App.Services.GetRequiredService<EndpointDataSource>().Endpoints
            .Where(endpoint => endpoint.Metadata.GetMetadata<KnownQuery>() is null)
            .Select(endpoint => endpoint.DisplayName);

        Assert.Empty(silent);
    }

    [Theory]
    [InlineData("GET", "/v1/jobs?limt=5", "limt", "limit")]
    [InlineData("GET", "/v1/jobs/0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11?wait=5", "wait", null)]
    [InlineData("GET", "/v1/jobs/0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11/result?width=5", "width", null)]
    [InlineData("DELETE", "/v1/jobs/0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11?force=true", "force", null)]
    [InlineData("GET", "/v1/webhooks/deliveries?cursr=5", "cursr", "cursor")]
    [InlineData("POST", "/v1/webhooks/deliveries/0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11:replay?to=x", "to", null)]
    [InlineData("GET", "/v1/account/usage?granularty=day", "granularty", "granularity")]
    [InlineData("GET", "/v1/service?x=1", "x", null)]
    [InlineData("GET", "/?x=1", "x", null)]
    [InlineData("POST", "/v1/uploads?keepSeconds=5", "keepSeconds", null)]
    [InlineData("POST", "/v1/jobs?width=20&keepSecond=7200", "keepSecond", "keepSeconds")]
    [InlineData("POST", "/v1/jobs?width=20&webook=here", "webook", "webhook")]
    [InlineData("POST", "/v1/jobs?widht=20", "widht", "width")]
    [InlineData("POST", "/v1/images:convert?widht=20", "widht", "width")]
    public async Task Parameter_WhenUnknown_IsRejectedWithNearestName(
        string method, string address, string name, string? nearest)
    {
        await using var server = await JobServer.StartAsync();
        var body = method == "POST" ? FakeImages.Body() : null;

        var response = await server.SendAsync(new HttpMethod(method), address, body);

        var problem = await response.ProblemAsync(400, "bad-parameter");
        Assert.Equal(name, problem.GetProperty("parameter").GetString());
        Assert.NotEmpty(problem.GetProperty("allowed").GetString()!);
        if (nearest is not null) Assert.Contains(nearest, problem.Detail(), StringComparison.Ordinal);
        Assert.Empty(server.Parts.StoredKeys);
    }

    [Fact]
    public async Task Parameter_WhenDuplicated_IsRejected()
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.GetAsync("/v1/jobs?limit=5&limit=6");

        var problem = await response.ProblemAsync(400, "bad-parameter");
        Assert.Equal("a single value", problem.GetProperty("allowed").GetString());
    }

    [Theory]
    [InlineData("/v1/jobs?LIMIT=5&cursor=")]
    [InlineData("/docs/?x=1")]
    [InlineData("/health/live?x=1")]
    [InlineData("/health/ready?x=1&x=2")]
    public async Task Parameter_InOtherCaseOrOnDocsOrHealth_IsAccepted(string address)
    {
        await using var server = await JobServer.StartAsync();

        // The readiness check fails because there is no kernel, so this only checks that the query is not rejected.
        Assert.NotEqual(HttpStatusCode.BadRequest, (await server.GetAsync(address)).StatusCode);
    }

    [Theory]
    [InlineData("poison?limt=5", "limt")]
    [InlineData("status?limit=5", "limit")]
    [InlineData("usage?tennant=a", "tennant")]
    public async Task Parameter_WhenUnknownOnOperatorEndpoint_IsRejected(string address, string name)
    {
        var secret = Path.GetTempFileName();
        await File.WriteAllTextAsync(secret, Operators, TestContext.Current.CancellationToken);
        await using var server = await JobServer.StartAsync(
            null, ("Edge:Internal:Urls", "http://127.0.0.1:0"), ("Edge:Internal:SecretFile", secret));
        var inside = server.App.Services.GetRequiredService<InternalAddresses>().All.First();

        var response = await server.GetAsync(
            $"{inside}/internal/v1/{address}", ("Authorization", "Bearer " + Operators));

        Assert.Equal(400, (int)response.StatusCode);
        Assert.Equal(name, (await response.JsonAsync()).GetProperty("parameter").GetString());
        File.Delete(secret);
    }
}
