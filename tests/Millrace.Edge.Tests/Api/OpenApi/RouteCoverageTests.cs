using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Webhooks;

namespace Millrace.Edge.Tests.Api.OpenApi;

/// <summary>Compares the OpenAPI document with what the edge serves and sends.</summary>
public sealed partial class RouteCoverageTests
{
    /// <summary>The first path segments of the routes that are not part of the API.</summary>
    private static readonly string[] OtherRoutes = ["", "docs", "openapi", "health", "healthz", "metrics"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Document_ContainsExactlyTheMappedRoutes(bool hasKeys)
    {
        await using var server = await JobServer.StartAsync(new() { Feed = hasKeys ? KeyServer.CreateFeed() : null });

        var described = (await ReadDocumentAsync(server)).GetProperty("paths").EnumerateObject()
            .SelectMany(path => path.Value.EnumerateObject().Select(verb => Normalize(verb.Name, path.Name)))
            .Where(route => !route.StartsWith("HEAD ", StringComparison.Ordinal)).ToList();

        var mapped = server.App.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(route => !OtherRoutes.Contains(route.RoutePattern.RawText!.TrimStart('/').Split('/')[0]))
            .SelectMany(route => route.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods
                .Select(verb => Normalize(verb, route.RoutePattern.RawText!)))
            .ToList();
        Assert.Contains("GET /v1/jobs/{}/status", mapped);
        string[] imageUrls = ["GET /{}/{}/{}", "GET /info/{}/{}/{}", "GET /t/{}/{}/{}/{}", "GET /t/{}/info/{}/{}/{}"];
        // HEAD is implied by GET.
        var required = mapped.Where(route => !route.StartsWith("HEAD ", StringComparison.Ordinal));
        Assert.Empty(required.Concat(imageUrls).Except(described));
        Assert.Empty(described.Except(mapped).Except(imageUrls));
    }

    [Fact]
    public async Task Document_DescribesEveryFieldOfAJobAndOfItsWebhook()
    {
        await using var server = await JobServer.StartAsync();
        var address = (await server.SubmitAsync()).Headers.Location + "/status";
        var ticket = await server.Queue.TakeAsync();
        var outcome = await server.EndAsync(ticket);
        var record = await server.Objects.GetRecordAsync(
            ticket.Tenant, ticket.Id, TestContext.Current.CancellationToken);

        var schemas = (await ReadDocumentAsync(server)).GetProperty("components").GetProperty("schemas");

        AssertDescribed(await (await server.GetAsync(address)).JsonAsync(), schemas.GetProperty("Job"));
        AssertDescribed(JsonElement.Parse(WebhookBody.Write(record!, outcome)), schemas.GetProperty("WebhookEvent"));
    }

    [Fact]
    public async Task Document_AvoidsWhatBreaksClientGenerators()
    {
        await using var server = await JobServer.StartAsync();

        var paths = (await ReadDocumentAsync(server)).GetProperty("paths");

        var submit = paths.GetProperty("/v1/jobs").GetProperty("post").GetProperty("requestBody");
        var download = paths.GetProperty("/v1/jobs/{id}/result").GetProperty("get").GetProperty("responses");
        Assert.Equal("application/json", submit.GetProperty("content").EnumerateObject().First().Name);
        Assert.Equal(["3XX"], download.EnumerateObject().Select(each => each.Name).Where(name => name[0] == '3'));
    }

    [Fact]
    public async Task Document_DescribesTheNamedTransformsOfAJob()
    {
        await using var server = await JobServer.StartAsync();

        var schemas = (await ReadDocumentAsync(server)).GetProperty("components").GetProperty("schemas");

        var transforms = schemas.GetProperty("JobRequest").GetProperty("properties").GetProperty("transforms");
        var values = transforms.GetProperty("additionalProperties");
        Assert.Equal("#/components/schemas/Transform", values.GetProperty("$ref").GetString());
    }

    private static void AssertDescribed(JsonElement value, JsonElement schema)
    {
        if (value.ValueKind == JsonValueKind.Array)
            Assert.All(value.EnumerateArray(), item => AssertDescribed(item, schema.GetProperty("items")));
        if (value.ValueKind != JsonValueKind.Object) return;
        foreach (var field in value.EnumerateObject())
        {
            Assert.True(schema.GetProperty("properties").TryGetProperty(field.Name, out var inner), field.Name);
            AssertDescribed(field.Value, inner);
        }
    }

    private static async Task<JsonElement> ReadDocumentAsync(JobServer server) =>
        await (await server.GetAsync("/openapi/v1.json")).JsonAsync();

    private static string Normalize(string verb, string path) =>
        $"{verb.ToUpperInvariant()} {Parameter().Replace(path, "{}")}";

    // A handler can read an action such as ":replay" from the end of a route parameter.
    [GeneratedRegex(@"\{[^}]*\}(:[a-z-]+)?")]
    private static partial Regex Parameter();
}
