using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Http.Telemetry;

/// <summary>Tests the request log, which explains why the request with a given ID was rejected or slow.</summary>
public sealed class RequestLogTests
{
    [Fact]
    public async Task Request_WhenConverted_IsLoggedWithItsId()
    {
        await using var server = await EdgeServer.StartAsync();

        using var answer = await server.ConvertAsync("?format=webp", null, ("Millrace-Tenant", "acme"));

        var line = await LineAsync(server, answer);
        Assert.Matches(
            "tenant acme: POST /v1/images:convert 200 ok; 200 bytes in, 11 bytes out; "
            + ".* ms total, 2 ms queued, 20 ms converting",
            line);
    }

    [Fact]
    public async Task Request_WhenRejected_IsLoggedWithReasonButWithoutQuery()
    {
        await using var server = await EdgeServer.StartAsync(
            settings: ("Telemetry:SuccessShare", "0"));

        using var answer = await server.ConvertAsync("?colour=hunter2");

        var line = await LineAsync(server, answer);
        Assert.Contains("400 bad-parameter", line, StringComparison.Ordinal);
        Assert.DoesNotContain(server.Log.All, one =>
            one.Level >= LogLevel.Information && Regex.IsMatch(one.Text, "hunter2|colour"));
    }

    [Fact]
    public async Task Request_WhenConverterThrows_IsLogged()
    {
        await using var server = await EdgeServer.StartAsync((_, _) => throw new InvalidOperationException("a bug"));

        using var answer = await server.ConvertAsync();

        Assert.Contains("500 internal-error", await LineAsync(server, answer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_WhenSuccessShareIsZero_DoesNotLogSuccesses()
    {
        await using var server = await EdgeServer.StartAsync(settings: ("Telemetry:SuccessShare", "0"));

        using var fine = await server.ConvertAsync();
        using var refused = await server.ConvertAsync("?width=none");

        await LineAsync(server, refused);
        Assert.Null(Find(server, fine));
    }

    [Fact]
    public async Task Requests_BeyondLogRate_AreSummarizedInOneLine()
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        await using var server = await EdgeServer.StartAsync(
            time: time, settings: ("Telemetry:LinesPerSecondMax", "2"));

        for (var i = 0; i < 5; i++) (await server.ConvertAsync("?width=none")).Dispose();
        await server.WaitUntilIdleAsync();
        time.Advance(TimeSpan.FromSeconds(1));
        using var later = await server.ConvertAsync("?width=none");

        await LineAsync(server, later);
        Assert.Equal(3, Lines(server).Count());
        Assert.Contains(server.Log.All, line => line.Text.StartsWith("3091 3 requests", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Failures_AreLoggedWhileOtherRequestsExceedLogRate()
    {
        var isFailing = false;
        await using var server = await EdgeServer.StartAsync(
            (request, token) => isFailing
                ? Converters.Failing(ConversionFailure.NoKernel)(request, token)
                : Task.FromResult(Converters.Success(request)),
            new Microsoft.Extensions.Time.Testing.FakeTimeProvider(), settings: ("Telemetry:LinesPerSecondMax", "1"));
        using var success = await server.ConvertAsync();
        await LineAsync(server, success);

        using var rejected = await server.ConvertAsync("?width=none");
        Assert.Contains(" 400 ", await LineAsync(server, rejected), StringComparison.Ordinal);
        isFailing = true;
        using var failed = await server.ConvertAsync();

        Assert.Contains(" 503 ", await LineAsync(server, failed), StringComparison.Ordinal);
    }

    private static async Task<string> LineAsync(EdgeServer server, HttpResponseMessage answer)
    {
        await server.WaitUntilIdleAsync();
        return Assert.IsType<string>(Find(server, answer));
    }

    private static string? Find(EdgeServer server, HttpResponseMessage answer)
    {
        var id = answer.Headers.GetValues("Millrace-Job").Single();
        return Lines(server).FirstOrDefault(line => line.Contains(id, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Lines(EdgeServer server) =>
        server.Log.All.Select(line => line.Text).Where(text => text.StartsWith("3090 ", StringComparison.Ordinal));
}
