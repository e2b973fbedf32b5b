using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Engines;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Urls;

using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests that slow clients and bursts of requests do not make other image requests fail.</summary>
public sealed class DeliveryFairnessTests
{
    // Larger than the socket buffers, so that the edge cannot finish a response that the client does not read.
    private const int FileBytes = 8 << 20;

    [Fact]
    public async Task Get_WhileFourClientsStopReadingRawFiles_ServesOtherImages()
    {
        await using var edge = await StartAsync(
            TimeProvider.System, ImageUrlRules.Default, ("Pictures:Sources:BytesMax", $"{2 * FileBytes}"));
        using var client = new HttpClient(new SocketsHttpHandler { ConnectCallback = ConnectWithSmallBufferAsync })
        {
            BaseAddress = edge.Server.Edge.Address,
            Timeout = EdgeServer.WaitTimeout,
        };
        var stalled = new List<(byte[] Expected, HttpResponseMessage Response)>();
        for (var number = 0; number < 4; number++)
        {
            var bytes = new byte[FileBytes];
            new Random(number).NextBytes(bytes);
            var url = SignedUrl("raw:1", edge.Origin.Put($"large{number}", new OriginFile(bytes)));
            stalled.Add((bytes, await client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, Cancel)));
            Assert.Equal(HttpStatusCode.OK, stalled[^1].Response.StatusCode);
        }

        var image = Url("w:20", edge.Origin.Put("a.png", new OriginFile(FakeImages.Png(7, bytes: 1 << 20))));
        Assert.Equal(7, (await edge.GetAsync(image)).Version);
        Assert.Equal(7, (await edge.GetAsync("/t/anna" + image)).Version);

        foreach (var (expected, response) in stalled)
        {
            var reply = await ImageReply.ReadAsync(Task.FromResult(response));
            Assert.True(expected.AsSpan().SequenceEqual(reply.Body), "A resumed download has the wrong bytes.");
        }
    }

    [Fact]
    public async Task Get_MoreImagesThanPlanAllowsInFlight_WaitsAndServesAll()
    {
        const int inFlight = 4;
        await using var origin = await ScriptedOrigin.StartAsync(TimeProvider.System);
        var converter = new BlockingConverter();
        var started = 0;
        var counting = new FakeConverter((request, cancellationToken) =>
        {
            Interlocked.Increment(ref started);
            return converter.ConvertAsync(request, cancellationToken);
        });
        await using var server = await KeyServer.StartAsync(
            CreateFeed(origin, inFlight), services => services.AddSingleton<IConverter>(counting), StubServer.Loopback);

        var page = Enumerable.Range(1, 30)
            .Select(number => "/t/anna" + Url("w:20", origin.Put($"{number}.png", OriginFile.Image(number))))
            .Select(url => ImageReply.ReadAsync(server.Server.GetAsync(url))).ToArray();
        for (var call = 0; call < inFlight; call++) await converter.WaitForCallAsync();
        await Wait.UntilAsync(() => origin.Requests.Count >= page.Length, "all sources are requested");
        var concurrent = Volatile.Read(ref started);
        converter.Release();

        Assert.Equal(page.Select(_ => "200"), (await Task.WhenAll(page)).Select(reply => reply.Outcome));
        Assert.Equal(inFlight, concurrent);
    }

    private static MemoryFeed CreateFeed(ScriptedOrigin origin, int inFlight)
    {
        var extras = new TenantExtras
        {
            Sources = [new AllowedSource("http", "127.0.0.1", origin.Port)],
            Pictures = new ImageUrlSettings(AllowsUnsigned: true, Fallback: null),
        };
        var feed = new MemoryFeed();
        feed.Put(
            Accounts.Plan with { Limits = Accounts.Limits with { InFlight = inFlight } },
            Accounts.Tenant("anna") with { Extras = extras });
        return feed;
    }

    private static async ValueTask<Stream> ConnectWithSmallBufferAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 256 << 10 };
        await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
