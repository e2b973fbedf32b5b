using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Tests;

/// <summary>Middleware that tracks the requests whose pipeline is still running.</summary>
internal sealed class OpenRequests
{
    private readonly ConcurrentDictionary<TaskCompletionSource, bool> _open = new();

    public async Task TrackAsync(HttpContext context, RequestDelegate next)
    {
        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[finished] = true;
        try
        {
            await next(context);
        }
        finally
        {
            _open.TryRemove(finished, out _);
            finished.SetResult();
        }
    }

    /// <summary>Returns a task that completes when the requests that are open now have finished.</summary>
    public Task WhenFinished() => Task.WhenAll(_open.Keys.Select(request => request.Task));
}
