using System.Runtime.InteropServices;
using Millrace.Core.Buffers;
using Millrace.Edge.Admission;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Uploads;
using Millrace.Engines;

namespace Millrace.Edge.Tests.Delivery.Sources;

/// <summary>Tests that one tenant or URL cannot exhaust the resources for fetching sources.</summary>
public sealed class SourceIsolationTests
{
    [Theory]
    [InlineData(16, "third", "a", "b")]
    [InlineData(8, "a", "a")]
    public async Task Fetch_WhileOtherFetchesHang_IsNotDelayed(int slotsEach, string tenant, params string[] others)
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var arrived = new SemaphoreSlim(0);
        await using var origin = await StubServer.StartAsync(context =>
        {
            if (context.Request.Path == "/quick") return Task.CompletedTask;
            arrived.Release();
            return release.Task.WaitAsync(context.RequestAborted);
        });
        using var sources = new SourceHarness(origin);
        // Two tenants hang on different URLs. A single tenant hangs on one URL, which gets half of the host's slots.
        var hanging = others.SelectMany(other => Enumerable.Range(0, 16)
            .Select(i => sources.FetchVersionAsync($"/{i * (others.Length - 1)}", other))).ToList();
        for (var i = 0; i < slotsEach * others.Length; i++) await arrived.WaitAsync(Cancel);

        await sources.FetchVersionAsync("/quick", tenant);

        release.SetResult();
        await Task.WhenAll(hanging);
    }

    [Theory]
    [InlineData(503, "/same", true)]
    [InlineData(503, "/same?v=#", true)]
    [InlineData(500, "/#", true)]
    [InlineData(302, "/#", true)]
    [InlineData(503, "/#", false)]
    public async Task Fetch_AfterFailures_SuspendsOnlyUnavailableHost(int status, string pattern, bool isServed)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            if (context.Request.Path != "/good") context.Response.StatusCode = status;
            context.Response.Headers.Location = context.Request.Path.Value;
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin, ("Pictures:Sources:Rest", "00:10:00"));
        for (var i = 0; i < 6; i++) await sources.FetchFailureAsync(pattern.Replace('#', (char)('a' + i)));

        var (result, _) = await sources.FetchAsync("/good");

        Assert.Equal(isServed, result is SourceFetchResult.Fetched);
        await sources.FetchVersionAsync("/good", "other");
    }

    [Fact]
    public async Task Fetch_ManyLargeSourcesWithoutContentLength_AllSucceed()
    {
        var image = FakeImages.Png(bytes: 10_000_000);
        await using var origin = await StubServer.StartAsync(
            context => context.Response.Body.WriteAsync(image).AsTask());
        using var sources = new SourceHarness(
            origin, ("Pictures:Sources:BytesMax", "67108864"), ("Pictures:Sources:Timeout", "00:02:00"));

        var matches = await Task.WhenAll(Enumerable.Range(0, 30).Select(
            async i => image.Length == (await sources.FetchAsync($"/{i}")).Body?.Length));

        Assert.All(matches, Assert.True);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    [InlineData(128)]
    public async Task Enter_WhenTwoTenantsTakeAllTheyCan_AdmitsThirdTenant(int amount)
    {
        var limiter = new FairLimiter(256);
        using var stop = new CancellationTokenSource();
        var greedy = Enumerable.Range(0, 512)
            .Select(i => limiter.EnterAsync(i < 256 ? "a" : "b", amount, stop.Token)).ToList();

        var third = limiter.EnterAsync("c", 32, stop.Token);

        Assert.True(third.IsCompletedSuccessfully);
        Assert.InRange(greedy.Count(each => each.IsCompletedSuccessfully) * amount, 128, 192);
        await stop.CancelAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Read_LargeSource_DoesNotRoundUpBuffer(bool hasLength)
    {
        var image = FakeImages.Png(bytes: (4 << 20) + 1);
        using var reservation = new ByteReservation(new FairLimiter(1L << 30), "a", new());
        await reservation.WaitAsync(reservation.Limits.BytesMax, Cancel);
        // The pool could have a slightly larger array from another test.
        ImageBuffers.Clear();

        var read = await ImageStreamReader.ReadAsync(
            new MemoryStream(image), hasLength ? image.Length : null, reservation, Cancel);

        using var upload = read.Value!;
        Assert.True(MemoryMarshal.TryGetArray(upload.Source, out var buffer));
        Assert.InRange(buffer.Array!.Length, image.Length, image.Length + 1);
        Assert.True(upload.Source.Span.SequenceEqual(image));
    }
}
