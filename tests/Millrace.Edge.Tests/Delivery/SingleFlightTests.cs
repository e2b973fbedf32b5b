using System.Net;
using Millrace.Core.Usage;
using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests concurrent requests for image URLs, of which identical ones share a conversion.</summary>
public sealed class SingleFlightTests
{
    private const string Photo = "/unsafe/w:20/plain/local:///photo.png";
    private const string Waiting = "millrace.pictures.requests";

    [Fact]
    public async Task Get_ThousandConcurrentRequests_ShareOneConversion()
    {
        var held = new BlockingConverter();
        var made = 0;
        await using var server = await ImageUrlServer.StartAsync((request, cancelled) =>
        {
            Interlocked.Increment(ref made);
            return held.ConvertAsync(request, cancelled);
        });
        var requests = Enumerable.Range(0, 1_000).Select(_ => server.GetAsync(Photo)).ToList();
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 1_000);

        held.Release();
        var answers = await Task.WhenAll(requests);

        Assert.Equal(1, made);
        Assert.Equal(1, server.Originals.Opened);
        Assert.All(answers, answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        Assert.Single(answers.Select(answer => answer.Headers.ETag!.ToString()).Distinct());
        Assert.Equal(1_000, server.Edge.Usage.Records.Select(record => record.Id).Distinct().Count());
        Assert.Single(server.Edge.Usage.Records, record => record.IsBillable);
        Assert.Equal(999, server.Edge.Usage.Records.Count(record => record.Class == UsageClass.Hit));
        Array.ForEach(answers, answer => answer.Dispose());
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 0);
        await server.Edge.Measured.UntilGaugeAsync("millrace.edge.in_flight", 0);
    }

    [Fact]
    public async Task Get_WhenFirstClientDisconnects_StillServesOthers()
    {
        var held = new BlockingConverter();
        await using var server = await ImageUrlServer.StartAsync(held.ConvertAsync);
        using var hangUp = new CancellationTokenSource();
        var first = server.SendAsync(HttpMethod.Get, Photo, hangUp.Token);
        await held.WaitForCallAsync();
        var second = server.GetAsync(Photo);
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 2);

        await hangUp.CancelAsync();
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 1);
        held.Release();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        using var answer = await second;
        Assert.Equal("width=20&format=png&metadata=copyright", await answer.TextAsync());
    }

    [Fact]
    public async Task Get_WhenAllClientsDisconnect_CancelsConversion()
    {
        var started = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await ImageUrlServer.StartAsync(async (_, token) =>
        {
            started.SetResult(token);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token);
            throw new InvalidOperationException("The conversion was not canceled.");
        });
        using var hangUp = new CancellationTokenSource();
        var only = server.SendAsync(HttpMethod.Get, Photo, hangUp.Token);
        var conversion = await started.Task.WaitAsync(EdgeServer.WaitTimeout, Cancel);

        await hangUp.CancelAsync();

        await Wait.UntilAsync(() => conversion.IsCancellationRequested, "the conversion is canceled");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => only);
        await server.Edge.Measured.UntilGaugeAsync("millrace.edge.in_flight", 0);
        await server.Edge.Measured.UntilGaugeAsync("millrace.pictures.works", 0);
    }

    [Fact]
    public async Task Get_JoiningConditionalRequest_ReceivesBody()
    {
        await using var server = await ImageUrlServer.StartAsync();
        using var first = await server.GetAsync(Photo);
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 0);
        var hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Originals.Held = hold.Task;
        var conditional = server.GetAsync(Photo, ("If-None-Match", first.Headers.ETag!.ToString()));
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 1);
        var plain = server.GetAsync(Photo);
        await server.Edge.Measured.UntilGaugeAsync(Waiting, 2);

        hold.SetResult();

        Assert.Equal(HttpStatusCode.NotModified, (await conditional).StatusCode);
        Assert.Equal(await first.TextAsync(), await (await plain).TextAsync());
    }

    [Fact]
    public async Task Get_AfterFailure_ConvertsAgain()
    {
        var tries = 0;
        await using var server = await ImageUrlServer.StartAsync((request, _) => Task.FromResult(
            Interlocked.Increment(ref tries) == 1
                ? ConversionOutcome.From(ConversionFailure.KernelCrashed, "The kernel crashed.")
                : Converters.Success(request)));

        using var first = await server.GetAsync(Photo);
        using var second = await server.GetAsync(Photo);

        await first.ProblemAsync(422, "kernel-crashed");
        Assert.Equal(HttpStatusCode.OK, second.StatusCode);
    }

    [Fact]
    public async Task Get_BeyondConcurrencyLimit_WaitsInsteadOfFailing()
    {
        var held = new BlockingConverter();
        await using var server = await ImageUrlServer.StartAsync(
            held.ConvertAsync, ("Edge:Admission:RequestsMax", "4"));
        var requests = Enumerable.Range(1, 20)
            .Select(side => server.GetAsync($"/unsafe/w:{side}/plain/local:///photo.png")).ToList();
        await held.WaitForCallAsync();

        var posted = server.Edge.ConvertAsync();
        await held.WaitForCallAsync();
        held.Release();
        var answers = await Task.WhenAll(requests);

        Assert.All(answers, answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        using var taken = await posted;
        Assert.Equal(HttpStatusCode.OK, taken.StatusCode);
        Array.ForEach(answers, answer => answer.Dispose());
    }

    [Fact]
    public async Task Get_WhenNoSlotFreesInTime_ReturnsRetryAfter()
    {
        var held = new BlockingConverter();
        await using var server = await ImageUrlServer.StartAsync(
            (request, _) => held.ConvertAsync(request, Cancel), ("Edge:Admission:RequestsMax", "2"),
            ("Edge:Convert:RequestTimeout", "00:00:00.3"));
        var first = server.GetAsync(Photo);
        await held.WaitForCallAsync();

        using var second = await server.GetAsync("/unsafe/w:21/plain/local:///photo.png");
        held.Release();

        await second.ProblemAsync(503, "wait-too-long");
        Assert.NotNull(second.Headers.RetryAfter);
        (await first).Dispose();
    }
}
