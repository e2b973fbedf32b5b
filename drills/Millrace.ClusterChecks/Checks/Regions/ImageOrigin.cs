using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>
/// A tenant's web server with one image that can be replaced. Edges may cache the image for a day, so they see a
/// replacement only after a purge.
/// </summary>
internal sealed class ImageOrigin : StubServer
{
    private readonly Photos _photos;
    private int _version;

    private ImageOrigin(Photos photos)
        : base(new(IPAddress.Parse(HostNetwork.ClientAddress), 0))
    {
        _photos = photos;
        App.Run(ServeAsync);
    }

    /// <summary>The URL of the image.</summary>
    public Uri Image => new($"http://{HostNetwork.ClientName}:{Port}/image.jpg");

    public static Task<ImageOrigin> StartAsync(Photos photos) => ListenAsync(new ImageOrigin(photos));

    /// <summary>Serves a different image from now on.</summary>
    public void Replace() => Interlocked.Increment(ref _version);

    private async Task ServeAsync(HttpContext context)
    {
        context.Response.Headers.CacheControl = "max-age=86400";
        await context.Response.Body.WriteAsync(_photos[Volatile.Read(ref _version)], context.RequestAborted);
    }
}
