using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Admission.State;
using Millrace.Imaging.Conversions;
using Millrace.Primitives;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Conversion;

/// <summary>An edge with a fake clock, and clients whose request bodies arrive at the pace that a test sets.</summary>
internal sealed class SlowClientServer : IStartupFilter, IAsyncDisposable
{
    private readonly List<RawClient> _clients = [];
    private long _bytesSent;
    private long _bytesRead;

    public FakeTimeProvider Time { get; } = new(MemorySourceStore.ModifiedAt);

    public JobServer Edge { get; private set; } = null!;

    public AdmissionState Admission => Edge.App.Services.GetRequiredService<AdmissionGate>().State;

    public static async Task<SlowClientServer> StartAsync(
        ConvertImage convert, params (string Key, string Value)[] settings)
    {
        var server = new SlowClientServer();
        var parts = new JobServerParts
        {
            Services = services => services.AddSingleton<TimeProvider>(server.Time).AddSingleton<IStartupFilter>(server)
                .AddSingleton<IConverter>(new FakeConverter(convert))
                .AddSingleton<ISourceStore>(new MemorySourceStore()),
        };
        server.Edge = await JobServer.StartAsync(parts, settings);
        return server;
    }

    /// <summary>Sends the headers and the first bytes of a body.</summary>
    /// <param name="route">The method and the path.</param>
    public async Task<RawClient> BeginAsync(string route, int length, ReadOnlyMemory<byte> first)
    {
        var client = await RawClient.ConnectAsync(Edge.Client.BaseAddress!);
        _clients.Add(client);
        await client.SendAsync(
            $"{route} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nX-Paced: 1\r\n"
            + $"Content-Length: {length}\r\n\r\n");
        await SendAsync(client, first);
        return client;
    }

    /// <summary>Sends a part of a body, and waits until the edge has processed it.</summary>
    public async Task SendAsync(RawClient client, ReadOnlyMemory<byte> bytes)
    {
        await client.SendAsync(bytes);
        _bytesSent += bytes.Length;
        await Wait.UntilAsync(
            () => Interlocked.Read(ref _bytesRead) == _bytesSent, "the edge has read the data", EdgeServer.WaitTimeout);
    }

    public Task<HttpResponseMessage> GetUncachedImageAsync() => Edge.GetAsync("/unsafe/w:20/plain/local:///photo.png");

    public Task<HttpResponseMessage> ConvertAsync(int bytes) =>
        Edge.SendAsync(HttpMethod.Post, EdgeServer.ConvertPath, FakeImages.Body(FakeImages.Png(bytes: bytes)));

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use((context, inner) =>
        {
            if (context.Request.Headers.ContainsKey("X-Paced"))
                context.Request.Body = new CountingStream(context.Request.Body, this);
            return inner(context);
        });
        next(app);
    };

    public ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        return Edge.DisposeAsync();
    }

    // Data counts when the next read begins, because the edge has then updated its deadline.
    private sealed class CountingStream(Stream inner, SlowClientServer server) : SequentialReadStream
    {
        private int _lastRead;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Interlocked.Add(ref server._bytesRead, _lastRead);
            return _lastRead = await inner.ReadAsync(buffer, cancellationToken);
        }
    }
}
