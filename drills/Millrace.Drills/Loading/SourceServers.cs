using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Drills.Loading;

/// <summary>
/// Three source servers from which edges fetch images: one is healthy, one never responds and one returns errors.
/// Thread-safe.
/// </summary>
internal sealed class SourceServers : IAsyncDisposable
{
    /// <summary>Path under which the healthy server returns a 32 MiB file for every name.</summary>
    public const string LargeFiles = "/large";

    // Four files of the maximum source size fill a tenant's default quota of source memory. Smaller files do not.
    private readonly byte[] _largeFile = new byte[32 * 1024 * 1024];
    private readonly IReadOnlyList<TestImage> _images;
    private readonly List<StubServer> _servers = [];
    private readonly string _cacheControl;
    private int _hung;
    private int _failed;

    private SourceServers(IReadOnlyList<TestImage> images, int maxAgeSeconds) =>
        (_images, _cacheControl) = (images, $"max-age={maxAgeSeconds}");

    /// <summary>Number of requests that got no response.</summary>
    public int Hung => Volatile.Read(ref _hung);

    /// <summary>Number of requests that got an error response.</summary>
    public int Failed => Volatile.Read(ref _failed);

    /// <summary>Ports of the healthy, hanging and failing servers, in that order.</summary>
    public IReadOnlyList<int> Ports => [.. _servers.Select(server => server.Port)];

    /// <summary>Starts the servers.</summary>
    /// <param name="host">The local address to listen on.</param>
    /// <param name="images">Images that the healthy server serves as <c>/0.jpg</c>, <c>/1.jpg</c> and so on.</param>
    public static async Task<SourceServers> StartAsync(string host, IReadOnlyList<TestImage> images, int maxAgeSeconds)
    {
        var sources = new SourceServers(images, maxAgeSeconds);
        foreach (var respond in new RequestDelegate[] { sources.ServeAsync, sources.HangAsync, sources.FailAsync })
            sources._servers.Add(await StubServer.StartAsync(respond, new(IPAddress.Parse(host), 0)));
        return sources;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
    }

    private async Task ServeAsync(HttpContext context)
    {
        if (context.Request.Path.StartsWithSegments(LargeFiles, StringComparison.Ordinal))
        {
            context.Response.ContentLength = _largeFile.Length;
            await context.Response.Body.WriteAsync(_largeFile, context.RequestAborted);
            return;
        }
        var name = Path.GetFileNameWithoutExtension(context.Request.Path.Value);
        var number = int.Parse(name!, NumberStyles.None, CultureInfo.InvariantCulture);
        context.Response.Headers.CacheControl = _cacheControl;
        context.Response.Headers.ETag = $"\"{name}\"";
        await context.Response.Body.WriteAsync(_images[number % _images.Count].Bytes, context.RequestAborted);
    }

    private async Task HangAsync(HttpContext context)
    {
        Interlocked.Increment(ref _hung);
        var gone = new TaskCompletionSource();
        await using var registration = context.RequestAborted.Register(gone.SetResult);
        await gone.Task;
    }

    private Task FailAsync(HttpContext context)
    {
        Interlocked.Increment(ref _failed);
        context.Response.StatusCode = StatusCodes.Status500InternalServerError;
        return Task.CompletedTask;
    }
}
