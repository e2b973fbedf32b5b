using System.Net;
using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Conversion;

/// <summary>Tests clients that do not read a result or an original.</summary>
public sealed class UnreadResultTests
{
    private const string Convert = "POST /v1/images:convert";
    private const int Clients = 4;

    // Larger than the socket buffers, so that the edge cannot finish a response that the client does not read.
    private const int ResultBytes = 12 << 20;

    private static readonly byte[] Photo = FakeImages.Png(bytes: 1 << 20);

    private readonly byte[] _result = new byte[ResultBytes];
    private int _converted;
    private int _released;

    public UnreadResultTests() => new Random(1).NextBytes(_result);

    [Fact]
    public async Task Requests_WhileResultsAreUnread_AreServed()
    {
        await using var server = await SlowClientServer.StartAsync(
            ConvertAsync, ("Edge:Admission:BytesMax", $"{Clients * Photo.Length}"));

        for (var i = 0; i < Clients; i++) await server.BeginAsync(Convert, Photo.Length, Photo);

        await Wait.UntilAsync(() => server.Admission is { InFlight: 0, BytesHeld: 0 }, longest: EdgeServer.WaitTimeout);
        Assert.Equal(HttpStatusCode.OK, (await server.GetUncachedImageAsync()).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await server.ConvertAsync(Photo.Length)).StatusCode);
    }

    [Fact]
    public async Task Result_WhenReadLate_LeavesMemoryAndArrivesComplete()
    {
        await using var server = await SlowClientServer.StartAsync(ConvertAsync);
        var client = await server.BeginAsync(Convert, Photo.Length, Photo);

        await AdvanceUntilReleasedAsync(server);
        server.Time.Advance(TimeSpan.FromMinutes(1));

        var response = await client.ReadToEndAsync();
        Assert.EndsWith(Encoding.Latin1.GetString(_result), response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Result_WhenNeverRead_EndsConnection()
    {
        await using var server = await SlowClientServer.StartAsync(ConvertAsync);
        var client = await server.BeginAsync(Convert, Photo.Length, Photo);

        await AdvanceUntilReleasedAsync(server);
        server.Time.Advance(TimeSpan.FromMinutes(5));

        Assert.InRange((await client.ReadToEndAsync()).Length, 0, ResultBytes - 1);
    }

    [Fact]
    public async Task Original_WhenReadLate_ReleasesStoreAndArrivesComplete()
    {
        await using var server = await SlowClientServer.StartAsync(Converters.Echo);
        var image = FakeImages.Png(bytes: ResultBytes);
        _result.AsSpan(0, ResultBytes - 100).CopyTo(image.AsSpan(50));
        var url = new Uri("/v1/originals/a.png", UriKind.Relative);
        (await server.Edge.Client.PutAsync(url, FakeImages.Body(image), Cancel)).EnsureSuccessStatusCode();
        using var response = await server.Edge.Client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, Cancel);
        var download = server.Edge.Store.LastDownload!;
        Assert.True(download is { CanRead: true, Length: ResultBytes });

        await AdvanceUntilAsync(server, () => !download.CanRead);

        var body = await response.Content.ReadAsByteArrayAsync(Cancel);
        Assert.True(image.AsSpan().SequenceEqual(body));
    }

    private static Task AdvanceUntilAsync(SlowClientServer server, Func<bool> isReleased) => Wait.UntilAsync(
        () =>
        {
            server.Time.Advance(TimeSpan.FromMilliseconds(50));
            return isReleased();
        },
        "the body has been released", EdgeServer.WaitTimeout);

    private async Task AdvanceUntilReleasedAsync(SlowClientServer server)
    {
        await Wait.UntilAsync(() => Volatile.Read(ref _converted) == 1);
        await AdvanceUntilAsync(server, () => Volatile.Read(ref _released) == 1);
    }

    private Task<ConversionOutcome> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _converted);
        var image = new ConvertedImage(
            _result, ImageFormat.Png, 40, 30, 1, new(ImageFormat.Png, 40, 30),
            () => Interlocked.Increment(ref _released));
        return Task.FromResult(ConversionOutcome.From(image, default));
    }
}
