using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Servers.Tests.Video;

/// <summary>
/// Serves the files of a directory, and counts the bytes that it reads. The query <c>?whole</c> disables ranges,
/// <c>?changing</c> gives each response another ETag, and <c>?cookie</c> requires the cookie of <c>/latest</c>.
/// </summary>
internal sealed class VideoOrigin(string directory) : StubServer
{
    private long _bytesRead;

    public long BytesRead => Interlocked.Read(ref _bytesRead);

    /// <summary>The path and the Range header of each request.</summary>
    public ConcurrentQueue<(string Path, string Range)> Requests { get; } = [];

    /// <summary>The URL to which <c>/latest</c> redirects.</summary>
    public string Latest { get; set; } = "";

    public static Task<VideoOrigin> StartAsync(string directory)
    {
        var origin = new VideoOrigin(directory);
        origin.App.Run(origin.RespondAsync);
        return ListenAsync(origin);
    }

    private Task RespondAsync(HttpContext context)
    {
        Requests.Enqueue((context.Request.Path, context.Request.Headers.Range.ToString()));
        var query = context.Request.QueryString.Value;
        if (context.Request.Path == "/latest")
        {
            context.Response.Headers.SetCookie = "access=1";
            return Results.Redirect(Latest).ExecuteAsync(context);
        }
        if (query == "?cookie" && context.Request.Headers.Cookie.Count == 0)
            return Results.Unauthorized().ExecuteAsync(context);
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
