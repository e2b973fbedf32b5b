using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Leases;

/// <summary>
/// The worker's main loop. It leases tickets while the host runs, processes them concurrently, and reopens the lease
/// stream after a failure. On shutdown, it stops leasing, requeues tickets that have not reached a kernel, and finishes
/// the rest.
/// </summary>
internal sealed partial class LeaseLoop(
    ITicketQueue queue, LeaseHandler handler, KernelSlots slots, LeaseHealth health, KernelPool pool, Jitter jitter,
    TimeProvider time, ILogger<LeaseLoop> logger) : IHostedService, IDisposable
{
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LastBackoff = TimeSpan.FromSeconds(5);

    // Time allowed for requeuing the remaining leases after the drain timeout has elapsed and the kernels are killed.
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<ActiveLease, bool> _held = new();
    private Task _running = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        pool.PrestartQuarantineKernel();
        _running = RunAsync(_stop.Token);
        return Task.CompletedTask;
    }

    /// <summary>Stops leasing and waits up to the pool's drain timeout for running conversions.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        health.MarkStopping();
        await _stop.CancelAsync();
        await _running;
        var rest = Task.WhenAll(_held.Keys.Select(held => held.Task));
        if (await TryWaitAsync(rest, pool.DrainTimeout, cancellationToken)) return;
        LogDrainedLate(health.InFlight);
        await pool.StopAsync(CancellationToken.None);
        await TryWaitAsync(rest, CleanupTimeout, CancellationToken.None);
    }

    /// <summary>
    /// Cancels the lease stream if host startup failed and <see cref="StopAsync"/> was never called. The queue is
    /// disposed next.
    /// </summary>
    public void Dispose()
    {
        if (!_stop.IsCancellationRequested) _stop.Cancel();
        _stop.Dispose();
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        for (var backoff = new Backoff(FirstBackoff, LastBackoff); !stopping.IsCancellationRequested;)
        {
            var leased = await ConsumeLeasesAsync(stopping);
            if (stopping.IsCancellationRequested) return;
            if (leased) backoff.Reset();
            await TryWaitAsync(
                Task.Delay(jitter.Around(backoff.Next()), time, stopping), Timeout.InfiniteTimeSpan, stopping);
        }
    }

    /// <summary>Consumes the lease stream until it ends. Returns whether any ticket was leased.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "The outermost loop must restart after any exception.")]
    private async Task<bool> ConsumeLeasesAsync(CancellationToken stopping)
    {
        var leased = false;
        try
        {
            health.MarkStreamHealthy();
            await foreach (var lease in queue.LeaseAsync(Lanes.Images, slots.Credit, stopping))
            {
                leased = true;
                health.MarkStreamHealthy();
                StartLease(lease, stopping);
            }
            if (!stopping.IsCancellationRequested)
                ReportStreamFailure("The stream of work from the queue ended unexpectedly.", null);
        }
        catch (Exception exception)
        {
            if (!stopping.IsCancellationRequested) ReportStreamFailure("Reading from the queue failed.", exception);
        }
        return leased;
    }

    private void ReportStreamFailure(string reason, Exception? exception)
    {
        health.MarkStreamFailed(reason);
        LogBroken(reason, exception);
    }

    private void StartLease(ILease lease, CancellationToken stopping)
    {
        var held = new ActiveLease();
        _held[held] = true;
        health.OnLeaseStarted();
        held.Task = HandleAsync(held, lease, stopping);
    }

    [SuppressMessage("Design", "CA1031", Justification = "A bug triggered by one ticket must not affect the others.")]
    private async Task HandleAsync(ActiveLease held, ILease lease, CancellationToken stopping)
    {
        try
        {
            await handler.HandleAsync(lease, stopping);
        }
        catch (Exception exception)
        {
            LogFailed(lease.Ticket.Id, exception);
            await AbandonAsync(lease);
        }
        finally
        {
            health.OnLeaseEnded();
            _held.TryRemove(held, out _);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "If this fails, the queue redelivers the lost lease.")]
    private async Task AbandonAsync(ILease lease)
    {
        try
        {
            await handler.AbandonAsync(lease);
        }
        catch (Exception exception)
        {
            LogFailed(lease.Ticket.Id, exception);
        }
    }

    private async Task<bool> TryWaitAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            await task.WaitAsync(timeout, time, cancellationToken);
            return true;
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>The task that processes one lease. It is awaited during shutdown.</summary>
    private sealed class ActiveLease
    {
        public Task Task { get; set; } = Task.CompletedTask;
    }

    [LoggerMessage(2017, LogLevel.Error, "{Reason} Reopening the stream")]
    private partial void LogBroken(string reason, Exception? exception);

    [LoggerMessage(2018, LogLevel.Error, "Processing of conversion {Ticket} failed; returning it to the queue")]
    private partial void LogFailed(Guid ticket, Exception exception);

    [LoggerMessage(2019, LogLevel.Warning,
        "{Tickets} conversions did not finish within the drain timeout; requeuing them")]
    private partial void LogDrainedLate(int tickets);
}
