using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Millrace.Web;

/// <summary>
/// The way out: at the signal to stop readiness says no, and everybody is served as before for
/// <see cref="DrainTimes.Delay"/>, in which balancers turn to other servers; then the listener closes, and
/// Kestrel lets what is in flight end.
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

    /// <summary>Listens for the host's signal to stop.</summary>
    public Draining(
        IHostApplicationLifetime lifetime, DrainTimes times, TimeProvider time, ILogger<Draining> log)
    {
        (_times, _time, _log) = (times, time, log);
        // Balancers' servers are stopped by SIGTERM; whoever presses Ctrl-C waits for no balancer.
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => _interrupted.Cancel());
        _stopping = lifetime.ApplicationStopping.Register(Begin);
    }

    /// <summary>Whether this process should get no more traffic; it serves what comes all the same.</summary>
    public bool IsLeaving => Volatile.Read(ref _begun) != 0;

    /// <summary>
    /// The listener closes: who could wait for longer than requests in flight are given answers with what there is.
    /// </summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>
    /// Serves a request; while this process leaves, its client is told to connect again for the next.
    /// </summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (IsLeaving) context.Response.Headers.Connection = "close";
        return next(context);
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // Before ApplicationStopping when the host is stopped by its own method, after it when stopped by a signal.
        Begin();
        if (_closing.IsCancellationRequested) return;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _interrupted.Token);
        try
        {
            await Task.Delay(_times.Delay, _time, over.Token);
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C, or the host's whole time to stop is over: it goes on stopping without delay.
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
        "Stopping: readiness says no, and requests are served for {Delay} more; then those in flight have {Limit}.")]
    private partial void LogBegun(TimeSpan delay, TimeSpan limit);

    [LoggerMessage(3001, LogLevel.Information, "Stopped.")]
    private partial void LogEnded();
}

/// <summary>How long a server takes to stop.</summary>
/// <param name="Delay">For this long requests are served as before, while readiness says no.</param>
/// <param name="InFlight">For this long those in flight may go on after it.</param>
public sealed record DrainTimes(TimeSpan Delay, TimeSpan InFlight);
