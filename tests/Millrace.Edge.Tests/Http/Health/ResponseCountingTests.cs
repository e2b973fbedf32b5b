using System.Text.Json;
using Millrace.Core.Availability;
using Millrace.Edge.Tests.Delivery;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Http.Health;

/// <summary>Tests the response counts that an edge reports at <c>/v1/service</c>.</summary>
public sealed class ResponseCountingTests
{
    public static TheoryData<ConversionFailure, ResponseKind> Failures { get; } =
        new(Enum.GetValues<ConversionFailure>().Select(failure => (failure, failure switch
        {
            ConversionFailure.QueueFull => ResponseKind.Shed,
            _ when failure.Kind() == FailureKind.Service => ResponseKind.Bad,
            _ => ResponseKind.Good,
        })));

    [Fact]
    public async Task Service_CountsApiResponsesButNotServiceOrHealth()
    {
        await using var server = await EdgeServer.StartAsync();

        await server.ConvertAsync();
        await server.ConvertAsync("?width=none");
        await server.Client.GetAsync("/v1/nowhere", TestContext.Current.CancellationToken);
        await server.Client.GetAsync("/health/ready", TestContext.Current.CancellationToken);
        await server.Client.GetAsync("/elsewhere", TestContext.Current.CancellationToken);
        await CountsAsync(server, answers: 3);

        Assert.Equal(new(3, 0, 0, 0), await CountsAsync(server, answers: 3));
    }

    [Fact]
    public void Service_DoesNotEscapeQuotes()
    {
        var definition = ServiceDefinition.Edge with { Tenancy = "one tenant's images" };

        var json = JsonSerializer.Serialize(
            ServiceInfo.Create(definition, new ResponseCounters(TimeProvider.System)), ApiJson.Options);

        Assert.Contains("tenant's images", json, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Service_CountsOnlyAuthorizedImageUrls()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var shown = await server.GetAsync("/unsafe/w:3/plain/local:///photo.png");
        using var missing = await server.GetAsync("/unsafe/w:3/plain/local:///none.png");
        server.Originals.Fault = new IOException("Injected fault.");
        using var failed = await server.GetAsync("/unsafe/w:3/plain/local:///photo.png");
        using var scanned = await server.GetAsync("/wp-admin/setup.php");

        Assert.Equal([200, 404, 502, 404],
            new[] { shown, missing, failed, scanned }.Select(answer => (int)answer.StatusCode));
        Assert.Equal(new(3, 0, 0, 0), await CountsAsync(server.Edge, answers: 3));
    }

    [Theory, MemberData(nameof(Failures))]
    public async Task Service_AfterFailure_CountsByFailureKind(ConversionFailure failure, ResponseKind kind)
    {
        await using var server = await EdgeServer.StartAsync(Converters.Failing(failure));

        await server.ConvertAsync();

        Assert.Equal(default(ResponseCounts).With(kind), await CountsAsync(server));
    }

    [Fact]
    public async Task Service_AfterException_CountsAsBad()
    {
        await using var server = await EdgeServer.StartAsync((_, _) => throw new InvalidOperationException("a bug"));

        await server.ConvertAsync();

        Assert.Equal(new(0, 1, 0, 0), await CountsAsync(server));
    }

    [Fact]
    public async Task Service_WhenOverloaded_CountsRejectionsAsShed()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(
            held.ConvertAsync, settings: ("Edge:Admission:RequestsMax", "1"));
        var first = server.ConvertAsync();
        await held.WaitForCallAsync();

        await (await server.ConvertAsync()).ProblemAsync(503, "requests-full");
        held.Release();
        await first;

        Assert.Equal(new(1, 0, 1, 0), await CountsAsync(server, answers: 2));
    }

    [Fact]
    public async Task Service_AfterClientDisconnects_CountsAsUnheard()
    {
        var held = new BlockingConverter();
        using var leaving = new CancellationTokenSource();
        await using var server = await EdgeServer.StartAsync(held.ConvertAsync);
        var request = server.ConvertAsync("", null, leaving.Token);
        await held.WaitForCallAsync();

        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);

        Assert.Equal(new(0, 0, 0, 1), await CountsAsync(server));
    }

    [Fact]
    public async Task OpenApiDocument_DescribesEveryServiceProperty()
    {
        await using var server = await EdgeServer.StartAsync();
        var token = TestContext.Current.CancellationToken;

        var answer = await server.Client.GetStringAsync(ServiceDefinition.Path, token);
        var document = JsonElement.Parse(await server.Client.GetStringAsync("/openapi/v1.json", token));

        var described = document.GetProperty("paths").GetProperty(ServiceDefinition.Path).GetProperty("get")
            .GetProperty("responses").GetProperty("200").GetProperty("content")
            .GetProperty("application/json").GetProperty("schema").GetProperty("properties");
        Assert.All(
            JsonElement.Parse(answer).EnumerateObject(),
            member => Assert.True(described.TryGetProperty(member.Name, out _), member.Name),
            throwIfEmpty: true);
    }

    /// <summary>
    /// Waits until the given number of responses has been counted, and returns the counts. A client can receive a
    /// response before the server counts it.
    /// </summary>
    private static async Task<ResponseCounts> CountsAsync(EdgeServer server, int answers = 1)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var text = await server.Client.GetStringAsync(
                ServiceDefinition.Path, TestContext.Current.CancellationToken);
            var windows = JsonElement.Parse(text).GetProperty("availability").GetProperty("windows")
                .EnumerateArray().Select(Read).Distinct().ToList();
            var counts = windows[0];
            var isAll = windows.Count == 1 && counts.Good + counts.Bad + counts.Shed + counts.Unheard >= answers;
            if (isAll || TimeProvider.System.GetElapsedTime(start) > EdgeServer.WaitTimeout)
                return Assert.Single(windows);
            await Task.Yield();
        }
    }

    private static ResponseCounts Read(JsonElement window) => new(
        window.GetProperty("good").GetInt64(), window.GetProperty("bad").GetInt64(),
        window.GetProperty("shed").GetInt64(), window.GetProperty("unheard").GetInt64());
}
