using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Http;
using Millrace.Primitives;

namespace Millrace.Core.Tests.Http;

public sealed class StallTimeoutHandlerTests
{
    private const int Bytes = 1 << 20;

    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(100);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Send_WhenEveryPauseIsBelowTimeout_TransfersBothBodies()
    {
        var start = _time.GetTimestamp();

        using var response = await SendAsync(uploadPauseSeconds: 99, downloadPauseSeconds: 99);

        var body = await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
        Assert.Equal(Bytes, body.Length);
        Assert.Equal("image/png", response.Content.Headers.ContentType?.MediaType);
        Assert.True(_time.GetElapsedTime(start) > 10 * StallTimeout);
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(0, 100)]
    public async Task Send_WhenBodyStalls_ThrowsTimeout(int uploadPauseSeconds, int downloadPauseSeconds)
    {
        var exception = await Assert.ThrowsAsync<TaskCanceledException>(
            () => SendAsync(uploadPauseSeconds, downloadPauseSeconds));

        Assert.IsType<TimeoutException>(exception.InnerException);
    }

    private async Task<HttpResponseMessage> SendAsync(int uploadPauseSeconds, int downloadPauseSeconds)
    {
        using var server = new FakeHandler(async (request, cancellationToken) =>
        {
            Assert.Equal(Bytes, request.Content!.Headers.ContentLength);
            await request.Content.CopyToAsync(Slow(Stream.Null, uploadPauseSeconds), cancellationToken);
            var body = new StreamContent(Slow(new MemoryStream(new byte[Bytes]), downloadPauseSeconds));
            body.Headers.ContentType = new("image/png");
            return new() { Content = body };
        });
        using var client = new HttpClient(new StallTimeoutHandler(server, StallTimeout, _time));
        using var content = new StreamContent(new ChunkedMemory());
        return await client.PutAsync(new Uri("http://localhost/"), content, TestContext.Current.CancellationToken);
    }

    private ProgressStream Slow(Stream inner, int pauseSeconds) =>
        new(inner, _ => _time.Advance(TimeSpan.FromSeconds(pauseSeconds)));

    // Unlike MemoryStream itself, a derived class is copied in parts, as a file is.
    private sealed class ChunkedMemory() : MemoryStream(new byte[Bytes]);
}
