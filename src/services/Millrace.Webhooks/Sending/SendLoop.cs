using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;

namespace Millrace.Webhooks.Sending;

/// <summary>
/// A hosted service that consumes webhook tickets from the queue and processes them concurrently. If the consumer
/// fails, it is restarted. On shutdown, the service stops consuming, waits briefly for messages in flight, and returns
/// the rest to the queue.
/// </summary>
internal sealed partial class SendLoop : IHostedService, IDisposable
{
    private static readonly TimeSpan Drain = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LastBackoff = TimeSpan.FromSeconds(5);

    private readonly ITicketQueue _queue;
    private readonly LeaseManager _leaseManager;
    private readonly SenderHealth _health;
    private readonly Jitter _jitter;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LeaseCredit _credit;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _abort = new();
    private readonly ConcurrentDictionary<ActiveLease, bool> _held = new();
    private Task _running = Task.CompletedTask;

    public SendLoop(
        ITicketQueue queue, LeaseManager keeper, SenderHealth health, SenderMetrics metrics, Jitter jitter,
        IOptions<SenderOptions> options, TimeProvider time, ILogger<SendLoop> logger)
    {
        _queue = queue;
        _leaseManager = keeper;
        _health = health;
        _jitter = jitter;
        _time = time;
        _logger = logger;
        _credit = new LeaseCredit(options.Value.Concurrency);
        metrics.Observe(() => InFlight);
    }

    /// <summary>The number of messages in progress.</summary>
    internal int InFlight => _held.Count;

    /// <summary>Starts leasing tickets.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _running = RunAsync(_stop.Token);
        return Task.CompletedTask;
    }

    /// <summary>Stops leasing tickets and waits for the messages in flight.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _health.MarkUnready("The webhook sender is shutting down.");
        await _stop.CancelAsync();
        await _running;
        var rest = Task.WhenAll(_held.Keys.Select(held => held.Task));
        await WaitQuietlyAsync(rest, Drain, cancellationToken);
        await _abort.CancelAsync();
        await WaitQuietlyAsync(rest, CleanupTimeout, CancellationToken.None);
    }

    /// <summary>
    /// Stops consuming the queue if the host did not stop the service. This happens when startup fails, and consumption
    /// must end before the queue is disposed.
    /// </summary>
    public void Dispose()
    {
        if (!_stop.IsCancellationRequested) _stop.Cancel();
        if (!_abort.IsCancellationRequested) _abort.Cancel();
        _stop.Dispose();
        _abort.Dispose();
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        for (var backoff = new Backoff(FirstBackoff, LastBackoff); !stopping.IsCancellationRequested;)
        {
            var leased = await StreamAsync(stopping);
            if (stopping.IsCancellationRequested) return;
            if (leased) backoff.Reset();
            await WaitQuietlyAsync(
                Task.Delay(_jitter.Around(backoff.Next()), _time, stopping), Timeout.InfiniteTimeSpan, stopping);
        }
    }

    /// <returns>True if at least one ticket was leased before the stream ended.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "The outermost loop must restart after any failure.")]
    private async Task<bool> StreamAsync(CancellationToken stopping)
    {
        var leased = false;
        try
        {
            _health.MarkReady();
            await foreach (var lease in _queue.LeaseAsync([Lane.Webhook], _credit, stopping))
            {
                leased = true;
                StartProcessing(lease);
            }
            if (!stopping.IsCancellationRequested)
                ReportFailure("The stream of webhooks from the queue ended unexpectedly.", null);
        }
        catch (Exception exception)
        {
            if (!stopping.IsCancellationRequested)
                ReportFailure("Receiving webhooks from the queue failed.", exception);
        }
        return leased;
    }

    private void StartProcessing(ILease lease)
    {
        var held = new ActiveLease();
        _held[held] = true;
        held.Task = ProcessAsync(held, lease);
    }

    private async Task ProcessAsync(ActiveLease held, ILease lease)
    {
        await _leaseManager.ProcessAsync(lease, _abort.Token);
        _held.TryRemove(held, out _);
    }

    private void ReportFailure(string reason, Exception? exception)
    {
        _health.MarkUnready(reason);
        LogBroken(reason, exception);
    }

    private async Task WaitQuietlyAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            await task.WaitAsync(timeout, _time, cancellationToken);
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            // The caller continues after a timeout or cancellation.
        }
    }

    /// <summary>Holds the task that processes a lease, so that shutdown can await it.</summary>
    private sealed class ActiveLease
    {
        public Task Task { get; set; } = Task.CompletedTask;
    }

    [LoggerMessage(6022, LogLevel.Error, "{Reason} Reopening the stream")]
    private partial void LogBroken(string reason, Exception? exception);
}
