using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Edges;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Poison;

/// <summary>
/// Checks images against the poison ledger before they reach a kernel, and reports images that crash a kernel. A crash
/// counts locally as soon as it is observed, even before the ledger has stored it. Thread-safe.
/// </summary>
internal sealed partial class PoisonDetector(
    IPoisonLedger ledger, PendingStrikes pending, LocalWorker self, WorkerMetrics metrics,
    IOptions<LeaseOptions> options, TimeProvider time, Func<Guid> newId, ILogger<PoisonDetector> logger,
    IStrikeReporter? edges = null, IHostApplicationLifetime? lifetime = null)
{
    /// <summary>Whether this worker is reading the strikes of other processes without delay.</summary>
    public bool IsLedgerCurrent => ledger.LagReason is null;

    /// <summary>Looks up an image in memory, including the strikes that the ledger has not stored yet.</summary>
    public PoisonStatus GetStatus(PoisonSuspect suspect)
    {
        var (image, request) = (pending.GetHistory(suspect.Image), pending.GetHistory(suspect.Request));
        var verdict = (PoisonVerdict)Math.Max((int)image.GetVerdict(suspect.Request), (int)request.Verdict);
        if (verdict == PoisonVerdict.Clear && (suspect.IsFlagged || ledger.IsOverBudget(suspect.Tenant, suspect.Work)))
            verdict = PoisonVerdict.Suspect;
        return new(suspect, verdict, image, request);
    }

    /// <summary>
    /// Waits until a condition is true, and checks it again whenever the stored or the buffered strikes change.
    /// </summary>
    /// <param name="until">Ends the wait without an exception.</param>
    public async Task WaitUntilAsync(Func<bool> condition, CancellationToken until)
    {
        while (!until.IsCancellationRequested)
        {
            var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            void Wake() => changed.TrySetResult();

            // Subscribe before the check, so that no change is missed.
            using var cancellation = until.Register(Wake);
            ledger.Changed += Wake;
            pending.Changed += Wake;
            try
            {
                if (condition()) return;
                await changed.Task;
            }
            finally
            {
                ledger.Changed -= Wake;
                pending.Changed -= Wake;
            }
        }
    }

    /// <summary>
    /// Creates a strike and counts it on this worker. Call <see cref="StoreAsync"/> to write it to the ledger.
    /// </summary>
    /// <param name="start">The image's status when the conversion started.</param>
    /// <param name="request">The request that the kernel was processing.</param>
    /// <param name="isStopping">Whether this worker can no longer retry the conversion.</param>
    /// <returns>Null for an external kill during shutdown, which the shutdown has probably caused.</returns>
    public Strike? RecordStrike(PoisonStatus start, KernelTermination death, ConversionRequest request, bool isStopping)
    {
        if (death.IsExternalKill && lifetime is { ApplicationStopping.IsCancellationRequested: true }) return null;
        var (suspect, hasWatermark) = (start.Suspect, !request.Watermark.IsEmpty);

        // If the transform or the watermark may be the cause, only this request gets the strike. Otherwise an attacker
        // could get another tenant's image blocked.
        var (fingerprint, round) = hasWatermark || death.IsAtLimit
            ? (suspect.Request, start.RequestRound)
            : (suspect.Image, start.Image.NextRound);
        var id = isStopping ? suspect.GetHandoverId(fingerprint, round) : newId();
        var strike = new Strike(
            id, fingerprint, suspect.Tenant, ToCrashCause(death), self.Name, time.GetUtcNow(),
            death.IsInterruption && !hasWatermark ? suspect.Request : null, suspect.GetChargedWorkKind(death, request),
            new StrikeAttempt(round, IsIsolated: start.Verdict != PoisonVerdict.Clear));
        pending.Add(strike);
        metrics.RecordStrike(strike.Cause);
        return strike;
    }

    /// <summary>
    /// Writes a strike to the ledger, and then reports the image's strikes to the connected edges. After a failure or
    /// timeout, the write is retried in the background.
    /// </summary>
    /// <returns>
    /// Whether the caller must confirm the strike. The order in the ledger decides this, so that concurrent crashes
    /// lead to only one retry in the region. Without the ledger, each worker decides for itself.
    /// </returns>
    public async Task<bool> StoreAsync(Strike strike)
    {
        var verdict = await WriteToLedgerAsync(strike);
        var known = pending.GetHistory(strike.Fingerprint).With([strike]).Active;

        // The client may send the image to any edge as soon as it has the response, so the edges must be up to date by
        // then. The report includes the strikes on other workers, which this worker has read while storing its own.
        if (edges is not null && known.Count > 0) await edges.ReportAsync(known);
        return verdict is null
            ? known.FirstOrDefault(each => each.NeedsConfirmation)?.Id == strike.Id
            : strike.NeedsConfirmation && verdict == PoisonVerdict.Suspect;
    }

    /// <summary>
    /// Reports the strikes for which an image is being rejected. The conversion that caused the latest strike may not
    /// have reported it yet, and the edge sends the image's next request as soon as it has the rejection.
    /// </summary>
    public Task ReportAsync(PoisonStatus status) =>
        edges?.ReportAsync([.. status.Image.Active, .. status.Request.Active]) ?? Task.CompletedTask;

    /// <summary>Lifts the strikes of a request that has succeeded in isolation, in the background.</summary>
    /// <param name="start">The status when the conversion started. Later strikes are not lifted.</param>
    /// <returns>
    /// A task that completes when the ledger events are stored or dropped. The response must not wait for this task.
    /// </returns>
    public Task AcquitAsync(PoisonStatus start) => Task.WhenAll(
        new[] { start.Image, start.Request }.SelectMany(history => history.GetLiftable(start.Suspect.Request))
            .Select(AcquitAsync));

    private Task AcquitAsync(Strike loss)
    {
        LogAcquitted(loss.Fingerprint, loss.At, loss.Witness);
        metrics.RecordAcquittal();
        return pending.StoreLaterAsync(PoisonEvent.Acquitted.Create(loss, self.Name, time.GetUtcNow()));
    }

    [SuppressMessage("Design", "CA1031", Justification = "The strike must survive any ledger exception.")]
    private async Task<PoisonVerdict?> WriteToLedgerAsync(Strike strike)
    {
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            var verdict = await pending.AddToLedgerAsync(new PoisonEvent.Struck(strike), timeout.Token);
            pending.Remove(strike);
            return verdict;
        }
        catch (Exception exception)
        {
            LogNotStored(strike.Fingerprint, exception);
            pending.StoreLater(strike);
            return null;
        }
    }

    private static CrashCause ToCrashCause(KernelTermination death) => death.Cause switch
    {
        _ when death.IsExternalKill => CrashCause.Killed,
        KernelTerminationCause.Stalled => CrashCause.Stall,
        KernelTerminationCause.Deadline => CrashCause.Deadline,
        KernelTerminationCause.Memory => CrashCause.Memory,
        KernelTerminationCause.Signal => CrashCause.Signal,
        _ => CrashCause.Protocol,
    };

    [LoggerMessage(2020, LogLevel.Error,
        "Could not add a crash to the shared crash history of image {Fingerprint}; counting it locally and retrying")]
    private partial void LogNotStored(Fingerprint fingerprint, Exception exception);

    [LoggerMessage(2025, LogLevel.Information,
        "Image {Fingerprint} was converted successfully in a quarantine kernel; the interruption that {Witness} "
        + "reported at {At} no longer counts against the image")]
    private partial void LogAcquitted(Fingerprint fingerprint, DateTimeOffset at, string witness);
}
