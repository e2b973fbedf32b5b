using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests image URLs whose conversion ends while a worker may still be reading the source.</summary>
public sealed class AbandonedSourceTests
{
    private const string Photo = "/unsafe/w:20/plain/local:///photo.png";

    [Theory]
    [InlineData(Photo)]
    [InlineData("/info/unsafe/blurhash:4:3/plain/local:///photo.png")]
    public async Task Get_WhenConversionTimesOut_ReturnsRetryAfter(string path)
    {
        await using var server = await ImageUrlServer.StartAsync(
            new BlockingConverter().ConvertAsync, ("Edge:Convert:RequestTimeout", "00:00:00.2"));

        using var response = await server.GetAsync(path);

        await response.ProblemAsync(503, "queue-deadline");
        Assert.NotNull(response.Headers.RetryAfter);
    }

    [Fact]
    public async Task Get_WhenConversionFails_LogsItsTiming()
    {
        var timing = new ConversionTiming(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(28), 0);
        await using var server = await ImageUrlServer.StartAsync(
            (_, _) => Task.FromResult(ConversionOutcome.From(ConversionFailure.QueueDeadline, "", timing)));

        using var response = await server.GetAsync(Photo);
        await server.Edge.WaitUntilIdleAsync();

        Assert.Contains(
            server.Edge.Log.All,
            line => line.Text.Contains("2000 ms queued, 28000 ms converting", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Get_WhenSecondWorkerIsStillReading_ReturnsTheResult()
    {
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, services => services.AddSingleton<IConverter>(new HedgedConverter()));

        using var response = await server.GetAsync(Photo);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    private sealed class HedgedConverter : IConverter
    {
        public Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken)
        {
            order.KeepSource!();
            return Converters.Echo(order.Request, cancellationToken);
        }
    }
}
