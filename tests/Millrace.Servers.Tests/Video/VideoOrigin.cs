using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Servers.Tests.Video;

/// <summary>
/// Serves the files of a directory, and counts the bytes that it reads. The query <c>?whole</c> disables ranges, and
/// <c>?changing</c> gives each response another ETag.
/// </summary>
internal sealed class VideoOrigin(WebApplication app, string directory) : IAsyncDisposable
{
    private long _bytesRead;

    public string Url => app.Urls.Single();

    public long BytesRead => Interlocked.Read(ref _bytesRead);

    /// <summary>The path and the Range header of each request.</summary>
    public ConcurrentQueue<(string Path, string Range)> Requests { get; } = [];

    public static async Task<VideoOrigin> StartAsync(string directory)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0));
        builder.Services.AddLogging();
        var app = builder.Build();
        var origin = new VideoOrigin(app, directory);
        app.Run(origin.RespondAsync);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return origin;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private Task RespondAsync(HttpContext context)
    {
        Requests.Enqueue((context.Request.Path, context.Request.Headers.Range.ToString()));
        var query = context.Request.QueryString.Value;
        context.Response.Headers.CacheControl = "max-age=3600";
        return Results.Stream(
            new CountingStream(directory + context.Request.Path, this), "video/mp4",
            entityTag: new(query == "?changing" ? $"\"{Path.GetRandomFileName()}\"" : "\"1\""),
            enableRangeProcessing: query != "?whole").ExecuteAsync(context);
    }

    private sealed class CountingStream(string path, VideoOrigin origin)
        : FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var count = await base.ReadAsync(buffer, cancellationToken);
            Interlocked.Add(ref origin._bytesRead, count);
            return count;
        }
    }
}
