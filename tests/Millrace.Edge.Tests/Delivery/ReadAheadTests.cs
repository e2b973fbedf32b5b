using System.Net;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery;

public sealed class ReadAheadTests
{
    private const int Burst = 60;

    // The downloads of one host, and the sources that can wait for a kernel.
    private const int ReadAhead = 16 + 16;

    [Fact]
    public async Task Burst_WhileKernelsAreBusy_WaitsWithoutReadingAllSources()
    {
        var converter = new BlockingConverter();
        await using var server = await ImageUrlServer.StartAsync(
            converter.ConvertAsync, [("Edge:Admission:Lanes", "2"), .. ImageUrlServer.SigningPair]);
        for (var number = 0; number < Burst; number++) server.Originals[$"/{number}.png"] = FakeImages.Png(number + 1);

        var burst = Enumerable.Range(0, Burst)
            .Select(number => server.GetAsync($"/unsafe/w:5/plain/local:///{number}.png")).ToList();
        await server.Edge.Measured.UntilGaugeAsync("millrace.pictures.works", Burst);
        await Wait.UntilAsync(() => server.Originals.Opened >= ReadAhead);
        using var raw = await server.GetAsync(ImageUrlServer.Sign("/raw:1/plain/local:///photo.png"));
        var opened = server.Originals.Opened - 1;
        converter.Release();
        var responses = await Task.WhenAll(burst);

        Assert.Equal((ReadAhead, HttpStatusCode.OK), (opened, raw.StatusCode));
        Assert.All(responses, response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
        Array.ForEach(responses, response => response.Dispose());
    }
}
