using System.Net;
using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Conversion;

/// <summary>Tests that slow uploads succeed, that stalled ones end, and that neither blocks other requests.</summary>
public sealed class SlowUploadTests
{
    private const string Convert = "POST /v1/images:convert";
    private const string Store = "PUT /v1/originals/a.png";
    private const int StallBytes = 64 << 10;

    private static readonly byte[] Photo = FakeImages.Png(bytes: 4_000_000);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData(Convert, 120_000, 200)]
    [InlineData(Convert, 16_000, 200)]
    [InlineData(Store, 16_000, 201)]
    [InlineData("POST /v1/uploads", 16_000, 201)]
    [InlineData("POST /v1/jobs?width=20", 16_000, 202)]
    public async Task Upload_AtMinimumRateOrFaster_Succeeds(string route, int bytesPerSecond, int status)
    {
        await using var server = await SlowClientServer.StartAsync(Converters.Echo);
        var parts = Photo.Chunk(bytesPerSecond * Step.Seconds).ToList();
        var client = await server.BeginAsync(route, Photo.Length, parts[0]);

        foreach (var part in parts.Skip(1))
        {
            server.Time.Advance(Step);
            await server.SendAsync(client, part);
        }

        Assert.StartsWith($"HTTP/1.1 {status} ", await client.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Upload_BelowMinimumRateButWithinBodyTimeout_Succeeds()
    {
        await using var server = await SlowClientServer.StartAsync(Converters.Echo);
        var image = FakeImages.Png(bytes: StallBytes + 1);
        var client = await server.BeginAsync(Convert, image.Length, image.AsMemory(0, StallBytes));

        server.Time.Advance(TimeSpan.FromSeconds(29.9));
        await server.SendAsync(client, image.AsMemory(StallBytes));

        Assert.StartsWith("HTTP/1.1 200 ", await client.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Upload_AtHalfOfMinimumRate_Returns408WithinOneMinute()
    {
        await using var server = await SlowClientServer.StartAsync(Converters.Echo);
        var parts = Photo.Chunk(8_000 * Step.Seconds).Take(5).ToList();
        var client = await server.BeginAsync(Convert, Photo.Length, parts[0]);

        foreach (var part in parts.Skip(1))
        {
            server.Time.Advance(Step);
            await server.SendAsync(client, part);
        }
        server.Time.Advance(Step * 1.1);

        await AssertTooSlowAsync(server, client);
    }

    [Fact]
    public async Task Upload_WhenStalledAfterFastStart_Returns408AfterBodyTimeout()
    {
        await using var server = await SlowClientServer.StartAsync(Converters.Echo);
        var client = await server.BeginAsync(Store, Photo.Length, Photo.AsMemory(0, 3_000_000));

        server.Time.Advance(TimeSpan.FromSeconds(30));

        await AssertTooSlowAsync(server, client);
    }

    [Theory]
    [InlineData(Convert)]
    [InlineData(Store)]
    public async Task Requests_WhileLargeUploadsStall_AreServed(string route)
    {
        await using var server = await SlowClientServer.StartAsync(
            Converters.Echo, ("Edge:Admission:BytesMax", $"{(512 << 20) + (32 << 20)}"));

        for (var i = 0; i < 17; i++) await server.BeginAsync(route, 32 << 20, Photo.AsMemory(0, StallBytes));

        Assert.Equal(HttpStatusCode.OK, (await server.GetUncachedImageAsync()).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await server.ConvertAsync(Photo.Length)).StatusCode);
        await Wait.UntilAsync(() => server.Admission.InFlight == 17);
        Assert.InRange(server.Admission.BytesHeld, 17 * StallBytes, 2 * 17 * StallBytes);
    }

    [Fact]
    public async Task Requests_WhileReceivedBytesFillLimit_AreServedOnlyByUrl()
    {
        await using var server = await SlowClientServer.StartAsync(
            Converters.Echo, ("Edge:Admission:BytesMax", $"{Photo.Length}"));

        await server.BeginAsync(Store, Photo.Length, Photo.AsMemory(0, Photo.Length - 1));

        await (await server.ConvertAsync(200)).ProblemAsync(503, "bytes-full");
        Assert.Equal(HttpStatusCode.OK, (await server.GetUncachedImageAsync()).StatusCode);
    }

    [Fact]
    public async Task Uploads_WhenSlowOnesFillAllSlots_LeaveOneQuarter()
    {
        await using var server = await SlowClientServer.StartAsync(
            Converters.Echo, ("Edge:Admission:RequestsMax", "8"));
        for (var i = 0; i < 8; i++) await server.BeginAsync(Store, Photo.Length, Photo.AsMemory(0, StallBytes));
        await (await server.ConvertAsync(200)).ProblemAsync(503, "requests-full");

        server.Time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(HttpStatusCode.OK, (await server.GetUncachedImageAsync()).StatusCode);
        await Wait.UntilAsync(() => server.Admission.InFlight == 6);
    }

    [Fact]
    public async Task Requests_WhileManyUploadsAreSlow_DoNotExpectToWaitForThem()
    {
        var timing = new ConversionTiming(TimeSpan.Zero, TimeSpan.FromSeconds(5), 1);
        await using var server = await SlowClientServer.StartAsync(
            (request, _) => Task.FromResult(Converters.Success(request) with { Timing = timing }),
            ("Edge:Admission:Lanes", "1"));
        await server.ConvertAsync(200);
        await Wait.UntilAsync(() => server.Admission.InFlight == 0);
        for (var i = 0; i < 10; i++) await server.BeginAsync(Store, Photo.Length, Photo.AsMemory(0, StallBytes));
        await (await server.ConvertAsync(200)).ProblemAsync(503, "wait-too-long");

        server.Time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(HttpStatusCode.OK, (await server.GetUncachedImageAsync()).StatusCode);
    }

    private static async Task AssertTooSlowAsync(SlowClientServer server, RawClient client)
    {
        var response = await client.ReadToEndAsync();
        Assert.StartsWith("HTTP/1.1 408 ", response, StringComparison.Ordinal);
        Assert.Contains("urn:millrace:problem:body-too-slow", response, StringComparison.Ordinal);
        await Wait.UntilAsync(() => server.Admission is { InFlight: 0, BytesHeld: 0 });
    }
}
