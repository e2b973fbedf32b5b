using System.Net;
using System.Text.Json;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Tests.Api.OpenApi;

public sealed class DescriptionTests
{
    [Fact]
    public async Task Document_ListsEveryTransformParameter()
    {
        await using var server = await EdgeServer.StartAsync();

        var operation = Convert(await DocumentAsync(server));

        var named = operation.GetProperty("parameters").EnumerateArray()
            .Where(p => p.GetProperty("in").GetString() == "query").Select(p => p.GetProperty("name").GetString());
        Assert.Equal(TransformParameters.All.Select(p => p.Name).Append("preset"), named);
    }

    [Fact]
    public async Task Document_IsOpenApi31WithAllBodiesAndResponses()
    {
        await using var server = await EdgeServer.StartAsync();

        var document = await DocumentAsync(server);

        var operation = Convert(document);
        var bodies = operation.GetProperty("requestBody").GetProperty("content").EnumerateObject().Select(b => b.Name);
        var answers = operation.GetProperty("responses");
        var problem = answers.GetProperty("422").GetProperty("content").GetProperty("application/problem+json");
        Assert.StartsWith("3.1", document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        Assert.Equal(["application/octet-stream", "image/*", "multipart/form-data"], bodies);
        Assert.Equal(
            ["200", "400", "401", "403", "405", "408", "413", "414", "415", "422", "429", "431", "500", "503"],
            answers.EnumerateObject().Select(a => a.Name).Order());
        Assert.Equal(ImageFormats.OutputFormats.Select(f => f.MediaType()),
            answers.GetProperty("200").GetProperty("content").EnumerateObject().Select(c => c.Name));
        Assert.Equal("#/components/schemas/Problem", problem.GetProperty("schema").GetProperty("$ref").GetString());
        Assert.True(document.GetProperty("components").GetProperty("schemas").TryGetProperty("Problem", out _));
    }

    /// <summary>Checks omissions that break OpenAPI linters and client generators.</summary>
    [Fact]
    public async Task Document_DeclaresArrayItemsAndSecurity()
    {
        await using var server = await EdgeServer.StartAsync();

        var document = await DocumentAsync(server);

        Assert.All(Arrays(document), array => Assert.True(array.TryGetProperty("items", out _), array.ToString()),
            throwIfEmpty: true);
        Assert.Equal("[{}]", document.GetProperty("security").ToString().Replace(" ", "").ReplaceLineEndings(""));
        Assert.All(document.GetProperty("servers").EnumerateArray(),
            one => Assert.DoesNotMatch("/$", one.GetProperty("url").GetString()!));
    }

    [Fact]
    public async Task Document_ExamplesFormValidRequest()
    {
        await using var server = await EdgeServer.StartAsync();
        var examples = Convert(await DocumentAsync(server)).GetProperty("parameters").EnumerateArray()
            .Where(p => p.TryGetProperty("example", out _))
            .Select(p => $"{p.GetProperty("name").GetString()}={p.GetProperty("example")}");

        var response = await server.ConvertAsync("?" + string.Join('&', examples));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Docs_LoadNoExternalResources()
    {
        await using var server = await EdgeServer.StartAsync();

        var page = await server.Client.GetStringAsync("/docs", TestContext.Current.CancellationToken);

        Assert.DoesNotContain("https://", page, StringComparison.Ordinal);
        Assert.DoesNotContain("http://", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FrontPage_LinksToDocs()
    {
        await using var server = await EdgeServer.StartAsync();

        var response = await server.Client.GetAsync("/", TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Contains("/docs", await response.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ErrorReference_ListsEveryProblem()
    {
        var page = await File.ReadAllTextAsync(
            Path.Combine(AppContext.BaseDirectory, "errors.md"), TestContext.Current.CancellationToken);

        Assert.All(ProblemKinds.All, kind => Assert.Contains(
            $"| {kind.Status} | `{kind.Code}` | {kind.Title} |", page, StringComparison.Ordinal));
    }

    private static IEnumerable<JsonElement> Arrays(JsonElement part) => part.ValueKind switch
    {
        JsonValueKind.Object => part.EnumerateObject().SelectMany(member => Arrays(member.Value))
            .Concat(part.TryGetProperty("type", out var type) && type.ToString() == "array" ? [part] : []),
        JsonValueKind.Array => part.EnumerateArray().SelectMany(Arrays),
        _ => [],
    };

    private static async Task<JsonElement> DocumentAsync(EdgeServer server) => JsonElement.Parse(
        await server.Client.GetStringAsync("/openapi/v1.json", TestContext.Current.CancellationToken));

    private static JsonElement Convert(JsonElement document) =>
        document.GetProperty("paths").GetProperty(EdgeServer.ConvertPath).GetProperty("post");
}
