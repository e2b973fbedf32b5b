using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>A loopback origin server whose files a test can add, change and delete.</summary>
internal sealed class ScriptedOrigin : StubServer
{
    private readonly ConcurrentDictionary<string, OriginFile> _files = new();
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly TimeProvider _time;

    private ScriptedOrigin(TimeProvider time)
    {
        _time = time;
        App.Run(RespondAsync);
    }

    /// <summary>The file names of all requests so far. A request is listed once its response is decided.</summary>
    public IReadOnlyList<string> Requests => [.. _requests];

    /// <summary>Whether every request fails with 503.</summary>
    public bool IsFailing { get; set; }

    /// <summary>Called with the file name, the status and the file before each response is sent.</summary>
    public Action<string, int, OriginFile?>? Responding { get; set; }

    public static Task<ScriptedOrigin> StartAsync(TimeProvider time) => ListenAsync(new ScriptedOrigin(time));

    /// <summary>Adds or replaces a file, and returns its URL.</summary>
    public string Put(string name, OriginFile file)
    {
        _files[name] = file;
        return Url(name);
    }

    public void Delete(string name) => _files.TryRemove(name, out _);

    public string Url(string name) => $"{Address}/{name}";

    private async Task RespondAsync(HttpContext context)
    {
        var (name, response) = (context.Request.Path.Value![1..], context.Response);
        var file = _files.GetValueOrDefault(name);
        response.StatusCode = GetStatus(context.Request, file);
        Responding?.Invoke(name, response.StatusCode, file);
        _requests.Enqueue(name);
        if (file is null || response.StatusCode >= 400) return;
        await file.Hold.WaitAsync(context.RequestAborted);
        response.Headers.Date = _time.GetUtcNow().ToString("R");
        response.Headers.ETag = file.ETag;
        response.Headers.LastModified = file.ModifiedAt?.ToString("R");
        response.Headers.CacheControl = file.CacheControl;
        response.Headers.Vary = file.Vary;
        response.Headers.Expires = file.Expires?.ToString("R");
        response.Headers.Location = file.Location;
        if (response.StatusCode == StatusCodes.Status304NotModified) return;
        response.ContentLength = file.Bytes.Length;
        await response.Body.WriteAsync(file.Bytes, context.RequestAborted);
    }

    private int GetStatus(HttpRequest request, OriginFile? file)
    {
        if (IsFailing) return StatusCodes.Status503ServiceUnavailable;
        if (file is null) return StatusCodes.Status404NotFound;
        if (file.Location is not null) return file.RedirectStatus;
        var isUnchanged = file.ETag is null
            ? request.GetTypedHeaders().IfModifiedSince >= file.ModifiedAt
            : request.Headers.IfNoneMatch == file.ETag;
        return isUnchanged ? StatusCodes.Status304NotModified : StatusCodes.Status200OK;
    }
}

/// <summary>A file of a <see cref="ScriptedOrigin"/>.</summary>
internal sealed record OriginFile(byte[] Bytes, string? CacheControl = null)
{
    public const string OneHour = "max-age=3600";

    public string? ETag { get; init; } = $"\"{System.Convert.ToHexString(SHA256.HashData(Bytes))}\"";

    public DateTimeOffset? ModifiedAt { get; init; }

    public string? Vary { get; init; }

    /// <summary>The target to which the origin redirects, or null.</summary>
    public string? Location { get; init; }

    public int RedirectStatus { get; init; } = StatusCodes.Status302Found;

    public DateTimeOffset? Expires { get; init; }

    /// <summary>A task that the origin awaits before it sends this file.</summary>
    public Task Hold { get; init; } = Task.CompletedTask;

    /// <summary>Creates a PNG whose width is its version number. See <see cref="VersionEcho"/>.</summary>
    public static OriginFile Image(int version, string? cacheControl = OneHour) =>
        new(FakeImages.Png(version), cacheControl);
}
