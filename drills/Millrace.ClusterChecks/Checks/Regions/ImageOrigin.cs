using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>
/// A tenant's web server with one image that can be replaced. Edges may cache the image for a day, so they see a
/// replacement only after a purge.
/// </summary>
internal sealed class ImageOrigin(Photos photos) : IAsyncDisposable
{
    private WebApplication? _server;
    private int _version;

    /// <summary>The URL of the image.</summary>
    public Uri Image => new($"http://{HostNetwork.ClientName}:{new Uri(_server!.Urls.Single()).Port}/image.jpg");

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls($"http://{HostNetwork.ClientAddress}:0");
        _server = builder.Build();
        _server.Run(ServeAsync);
        await _server.StartAsync(cancellationToken);
    }

    /// <summary>Serves a different image from now on.</summary>
    public void Replace() => Interlocked.Increment(ref _version);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task ServeAsync(HttpContext context)
    {
        context.Response.Headers.CacheControl = "max-age=86400";
        await context.Response.Body.WriteAsync(photos[Volatile.Read(ref _version)], context.RequestAborted);
    }
}
