using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.Retries;

namespace Millrace.Worker.Poison;

/// <summary>
/// Buffers crash records (strikes) that the poison ledger has not stored yet and retries the writes in the background.
/// Buffered crashes already count on this worker, so an image crashes at most two of the worker's kernels even while
/// the ledger is unavailable. Events that withdraw a crash record are also stored in the background, so that they never
/// delay a response. Thread-safe.
/// </summary>
internal sealed partial class PendingStrikes(
    IPoisonLedger ledger, Jitter jitter, IOptions<LeaseOptions> options, TimeProvider time,
    ILogger<PendingStrikes> logger) : BackgroundService
{
    private const int AttemptsMax = 200;
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LastBackoff = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, Strike> _strikes = [];
    private readonly Channel<(PoisonEvent Event, TaskCompletionSource? Stored)> _backlog =
        Channel.CreateUnbounded<(PoisonEvent Event, TaskCompletionSource? Stored)>();

    /// <summary>Raised after the buffer has changed. Handlers must not block or throw.</summary>
    public event Action? Changed;

    /// <summary>
    /// Buffers a crash record, so that it counts on this worker. Has no effect if the buffer is full.
    /// </summary>
    public void Add(Strike strike)
    {
        lock (_lock)
        {
            if (_strikes.Count < options.Value.PendingStrikesMax) _strikes[strike.Id] = strike;
        }
        Changed?.Invoke();
    }

    /// <summary>Removes a crash record from the buffer because the ledger has stored it.</summary>
    public void Remove(Strike strike)
    {
        lock (_lock) _strikes.Remove(strike.Id);
        Changed?.Invoke();
    }

    /// <summary>Returns the strikes of a fingerprint, both stored and buffered.</summary>
    public StrikeHistory GetHistory(Fingerprint fingerprint)
    {
        // Read the buffer first. A strike leaves it only after the ledger has applied the strike.
        Strike[] buffered;
        lock (_lock) buffered = [.. _strikes.Values.Where(strike => strike.Fingerprint == fingerprint)];
        return ledger.GetHistory(fingerprint).With(buffered);
    }

    /// <summary>
    /// Writes a crash record to the ledger in the background. The record is lost if it did not fit in the buffer.
    /// </summary>
    public void StoreLater(Strike strike)
    {
        bool kept;
        lock (_lock) kept = _strikes.ContainsKey(strike.Id);
        if (kept) _backlog.Writer.TryWrite((new PoisonEvent.Struck(strike), null));
        else LogLost(strike.Fingerprint);
    }

    /// <summary>
    /// Records in the background that a crash no longer counts against an image. The event is dropped if the backlog is
    /// full, because the next successful conversion reports it again.
    /// </summary>
    /// <returns>A task that completes when the event is stored or dropped.</returns>
    public Task StoreLaterAsync(PoisonEvent.Acquitted acquitted)
    {
        if (_backlog.Reader.Count >= options.Value.PendingStrikesMax)
        {
            LogLost(acquitted.Fingerprint);
            return Task.CompletedTask;
        }
        // Synchronous continuations are safe here, because the only continuation releases a slot.
        var stored = new TaskCompletionSource();
        _backlog.Writer.TryWrite((acquitted, stored));
        return stored.Task;
    }

    /// <summary>
    /// Adds an event to the ledger, and logs a warning if the event makes a tenant exceed its crash limit.
    /// </summary>
    /// <returns>The new status of the event's fingerprint in the ledger.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled. The event may still be stored.</exception>
    public async Task<PoisonVerdict> AddToLedgerAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        var strike = (poisonEvent as PoisonEvent.Struck)?.Strike;
        var wasPast = IsOverBudget(strike);
        var verdict = await ledger.AddAsync(poisonEvent, cancellationToken).WaitAsync(cancellationToken);
        if (!wasPast && IsOverBudget(strike)) LogBudgetSpent(strike!.Tenant, strike.Work);
        return verdict;
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <summary>Stores the buffered events until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (await _backlog.Reader.WaitToReadAsync(stoppingToken))
            {
                // Awaiting the channel directly, one item at a time, keeps the loop in the caller's synchronization
                // context.
                if (!_backlog.Reader.TryRead(out var next)) continue;
                if (!await StoreAsync(next.Event, stoppingToken)) LogLost(next.Event.Subject);
                if (next.Event is PoisonEvent.Struck struck) Remove(struck.Strike);
                next.Stored?.TrySetResult();
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Normal shutdown. If host startup failed, the host would otherwise report this as a service failure.
        }
    }

    private async Task<bool> StoreAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(FirstBackoff, LastBackoff);
        for (var tries = 0; tries < AttemptsMax; tries++)
        {
            if (await TryStoreAsync(poisonEvent, cancellationToken)) return true;
            await Task.Delay(jitter.Around(backoff.Next()), time, cancellationToken);
        }
        return false;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The write is retried after any ledger exception.")]
    private async Task<bool> TryStoreAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await AddToLedgerAsync(poisonEvent, linked.Token);
            return true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            LogAgain(poisonEvent.Subject, exception);
            return false;
        }
    }

    private bool IsOverBudget(Strike? strike) =>
        strike?.Work is { Text.Length: > 0 } work && ledger.IsOverBudget(strike.Tenant, work);

    [LoggerMessage(2026, LogLevel.Warning,
        "Tenant {Tenant} has caused too many kernel crashes with {Work} conversions (source/output format). These "
        + "conversions run in quarantine kernels until there has been no crash for 10 minutes; the tenant's other "
        + "conversions are unaffected. Run 'millrace quarantine list --strikes' to identify the images, and ask the "
        + "tenant where they come from")]
    private partial void LogBudgetSpent(string tenant, WorkKind work);

    [LoggerMessage(2021, LogLevel.Error,
        "Discarded an update to the crash history of image {Fingerprint} because it could not be saved")]
    private partial void LogLost(Fingerprint fingerprint);

    [LoggerMessage(2022, LogLevel.Debug,
        "Could not save an update to the crash history of image {Fingerprint}; retrying")]
    private partial void LogAgain(Fingerprint fingerprint, Exception exception);
}
