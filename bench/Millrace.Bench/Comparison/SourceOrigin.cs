using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Bench.Comparison;

/// <summary>
/// Serves the files of a directory over HTTP, from memory. Only the last segment of a path selects the file, so each
/// request can have a source URL of its own, whose download no server can share or cache.
/// </summary>
internal sealed class SourceOrigin : StubServer
{
    private const string SlowPath = "/slow";
    private static readonly TimeSpan SlowDelay = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<string, byte[]> _files = new();
    private readonly string _folder;

    private SourceOrigin(string folder)
    {
        _folder = folder;
        App.Run(RespondAsync);
    }

    /// <summary>The base URL that responds after 50 ms, as a distant server does.</summary>
    public Uri SlowEndpoint => new(Endpoint, SlowPath + "/");

    public static Task<SourceOrigin> StartAsync(string folder) => ListenAsync(new SourceOrigin(folder));

    private async Task RespondAsync(HttpContext context)
    {
        var path = context.Request.Path;
        if (path.StartsWithSegments(SlowPath, StringComparison.Ordinal))
            await Task.Delay(SlowDelay, TimeProvider.System, context.RequestAborted);
        var file = _files.GetOrAdd(Path.Combine(_folder, Path.GetFileName(path.Value!)), File.ReadAllBytes);
        context.Response.ContentLength = file.Length;
        await context.Response.Body.WriteAsync(file, context.RequestAborted);
    }
}
