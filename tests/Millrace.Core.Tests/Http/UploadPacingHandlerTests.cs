using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Http;
using Millrace.Testing;

namespace Millrace.Core.Tests.Http;

public sealed class UploadPacingHandlerTests
{
    private const int Uploads = 40;

    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<TaskCompletionSource<HttpResponseMessage>> _inFlight = new();

    [Theory]
    [InlineData(1_000_000, HttpStatusCode.Created, 31)]
    [InlineData(125_000, HttpStatusCode.Created, 3)]
    [InlineData(16_000, HttpStatusCode.Created, 1)]
    [InlineData(1_000_000, HttpStatusCode.RequestTimeout, 1)]
    public async Task Send_AfterFirstLargeBody_StartsAsManyAsUplinkCarries(
        int bytesPerSecond, HttpStatusCode status, int expected)
    {
        const int bytes = 4_000_000;
        using var client = CreateClient();
        var uploads = Start(client, bytes);
        Assert.Single(_inFlight);

        _time.Advance(TimeSpan.FromSeconds(bytes / bytesPerSecond));
        Assert.True(_inFlight.TryDequeue(out var first));
        first.SetResult(new(status));

        await Wait.UntilAsync(() => _inFlight.Count >= expected);
        // A new upload waits only if the limit has been reached, and starts synchronously otherwise.
        uploads.AddRange(Start(client, bytes));
        Assert.Equal(expected, _inFlight.Count);
        await FinishAsync(uploads);
    }

    [Fact]
    public async Task Send_SmallBodies_StartsAll()
    {
        using var client = CreateClient();

        var uploads = Start(client, bytes: 10_000);

        Assert.Equal(Uploads, _inFlight.Count);
        await FinishAsync(uploads);
    }

    private static List<Task<HttpResponseMessage>> Start(HttpMessageInvoker client, int bytes)
    {
        var body = new byte[bytes];
        return
        [
            .. Enumerable.Range(0, Uploads).Select(_ => client.SendAsync(
                new() { Content = new ByteArrayContent(body) }, TestContext.Current.CancellationToken)),
        ];
    }

    private HttpMessageInvoker CreateClient() => new(new UploadPacingHandler(
        new FakeHandler((_, _) =>
        {
            var response = new TaskCompletionSource<HttpResponseMessage>();
            _inFlight.Enqueue(response);
            return response.Task;
        }),
        _time));

    private Task FinishAsync(List<Task<HttpResponseMessage>> uploads) => Wait.UntilAsync(() =>
    {
        while (_inFlight.TryDequeue(out var response)) response.SetResult(new());
        return uploads.TrueForAll(upload => upload.IsCompletedSuccessfully);
    });
}
