using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace Millrace.Edge.Tests.Http.Telemetry;

/// <summary>Why was this request refused, or slow? The line with the id of its answer says it.</summary>
public sealed class RequestLogTests
{
    [Fact]
    public async Task ARequest_ThatWasConverted_HasALineByItsId()
    {
        await using var server = await EdgeServer.StartAsync();

        using var answer = await server.ConvertAsync("?format=webp", null, ("Millrace-Tenant", "acme"));

        var line = await LineAsync(server, answer);
        Assert.Matches(
            "of acme: POST /v1/images:convert 200 ok; 200 bytes in, 11 out; .* ms, 2 waiting, 20 converting", line);
    }

    [Fact]
    public async Task ARequest_ThatWasRefused_HasALineWithTheReasonAndNothingOfItsQuery()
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
    public async Task ARequest_OfABrokenEdge_HasALineToo()
    {
        await using var server = await EdgeServer.StartAsync((_, _) => throw new InvalidOperationException("a bug"));

        using var answer = await server.ConvertAsync();

        Assert.Contains("500 internal-error", await LineAsync(server, answer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Successes_WithoutAShare_HaveNoLine()
    {
        await using var server = await EdgeServer.StartAsync(settings: ("Telemetry:SuccessShare", "0"));

        using var fine = await server.ConvertAsync();
        using var refused = await server.ConvertAsync("?width=none");

        // Lines come in the order of the requests: with the second there, the first will not come.
        await LineAsync(server, refused);
        Assert.Null(Find(server, fine));
    }

    [Fact]
    public async Task AFlood_OfRequests_IsToldInOneLine()
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        await using var server = await EdgeServer.StartAsync(
            time: time, settings: ("Telemetry:LinesPerSecondMax", "2"));

        for (var i = 0; i < 5; i++) (await server.ConvertAsync("?width=none")).Dispose();
        time.Advance(TimeSpan.FromSeconds(1));
        using var later = await server.ConvertAsync("?width=none");

        await LineAsync(server, later);
        Assert.Equal(3, Lines(server).Count());
        Assert.Contains(server.Log.All, line => line.Text.StartsWith("3091 3 requests", StringComparison.Ordinal));
    }

    private static async Task<string> LineAsync(EdgeServer server, HttpResponseMessage answer)
    {
        // The answer may be heard before its request has ended.
        var start = TimeProvider.System.GetTimestamp();
        while (Find(server, answer) is null && TimeProvider.System.GetElapsedTime(start) < EdgeServer.Patience)
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, TestContext.Current.CancellationToken);
        return Find(server, answer) ?? throw new TimeoutException("There is no line of this request.");
    }

    private static string? Find(EdgeServer server, HttpResponseMessage answer)
    {
        var id = answer.Headers.GetValues("Millrace-Job").Single();
        return Lines(server).FirstOrDefault(line => line.Contains(id, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Lines(EdgeServer server) =>
        server.Log.All.Select(line => line.Text).Where(text => text.StartsWith("3090 ", StringComparison.Ordinal));
}
