using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Millrace.Web;

/// <summary>
/// Implements graceful shutdown. After the shutdown signal, the readiness check fails but requests are still served for
/// <see cref="DrainTimes.Delay"/>, so that load balancers can switch to other servers. The listener then closes, and
/// Kestrel waits for the requests in flight.
/// </summary>
public sealed partial class Draining : IHostedLifecycleService, IDisposable
{
    private readonly DrainTimes _times;
    private readonly TimeProvider _time;
    private readonly ILogger<Draining> _log;
    private readonly CancellationTokenRegistration _stopping;
    private readonly PosixSignalRegistration _interrupt;
    private readonly CancellationTokenSource _interrupted = new();
    private readonly CancellationTokenSource _closing = new();
    private int _begun;

    /// <summary>Subscribes to the host's shutdown signal.</summary>
    public Draining(
        IHostApplicationLifetime lifetime, DrainTimes times, TimeProvider time, ILogger<Draining> log)
    {
        (_times, _time, _log) = (times, time, log);
        // Servers behind a load balancer are stopped with SIGTERM. Ctrl-C indicates interactive use and skips the
        // delay.
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => _interrupted.Cancel());
        _stopping = lifetime.ApplicationStopping.Register(() =>
        {
            // A process that failed to start has nothing to drain.
            if (lifetime.ApplicationStarted.IsCancellationRequested) Begin();
        });
    }

    /// <summary>
    /// Whether the process is draining. A draining process should receive no new traffic but still serves requests.
    /// </summary>
    public bool IsDraining => Volatile.Read(ref _begun) != 0;

    /// <summary>
    /// A token that is canceled when the listener closes. Long-polling requests should then respond immediately.
    /// </summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>
    /// Middleware that adds <c>Connection: close</c> while draining, so that clients reconnect for their next request.
    /// </summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (IsDraining) context.Response.Headers.Connection = "close";
        return next(context);
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // This method runs before ApplicationStopping if the host is stopped programmatically, and after it on a
        // signal.
        Begin();
        if (_closing.IsCancellationRequested) return;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _interrupted.Token);
        try
        {
            await Task.Delay(_times.Delay, _time, over.Token);
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C was pressed or the host's shutdown timeout expired, so skip the rest of the delay.
        }
        await _closing.CancelAsync();
    }

    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        LogEnded();
        return Task.CompletedTask;
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        _stopping.Dispose();
        _interrupt.Dispose();
        _interrupted.Dispose();
        _closing.Dispose();
    }

    private void Begin()
    {
        if (Interlocked.Exchange(ref _begun, 1) == 0) LogBegun(_times.Delay, _times.InFlight);
    }

    [LoggerMessage(3000, LogLevel.Information,
        "Shutting down. The readiness check now fails. New requests are accepted for another {Delay}, and requests "
        + "in flight then have {Limit} to finish.")]
    private partial void LogBegun(TimeSpan delay, TimeSpan limit);

    [LoggerMessage(3001, LogLevel.Information, "Stopped.")]
    private partial void LogEnded();
}

/// <summary>The durations of a graceful shutdown.</summary>
/// <param name="Delay">How long requests are still accepted while the readiness check fails.</param>
/// <param name="InFlight">How long requests in flight can continue after the delay.</param>
public sealed record DrainTimes(TimeSpan Delay, TimeSpan InFlight);
