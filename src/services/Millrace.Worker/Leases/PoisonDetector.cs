using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Edges;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Leases;

/// <summary>
/// Checks images against the poison ledger before they reach a kernel, and reports images that crash a kernel. A crash
/// counts locally as soon as it is observed, even before the ledger has stored it. Thread-safe.
/// </summary>
internal sealed partial class PoisonDetector(
    IPoisonLedger ledger, PendingStrikes pending, LocalWorker self, LeaseMetrics metrics,
    IOptions<LeaseOptions> options,
    TimeProvider time, Func<Guid> newId, ILogger<PoisonDetector> logger, IStrikeReporter? edges = null)
{
    /// <summary>
    /// Returns whether an image can run normally, must run in isolation or is quarantined. Uses only in-memory state,
    /// including crashes that the ledger has not stored yet.
    /// </summary>
    public PoisonVerdict GetVerdict(PoisonSuspect judged)
    {
        var known = ledger.GetVerdict(judged.Image, judged.Request, judged.Tenant, judged.Work);
        var unstored = Math.Max(pending.Count(judged.Image), pending.Count(judged.Request));
        if (known == PoisonVerdict.Quarantined || unstored >= PendingStrikes.QuarantineThreshold)
            return PoisonVerdict.Quarantined;
        return unstored > 0 || judged.IsTold ? PoisonVerdict.Suspect : known;
    }

    /// <summary>
    /// Creates a crash record and counts it on this worker. Call <see cref="StoreAsync"/> to write it to the ledger.
    /// </summary>
    /// <param name="judged">The image and transform that caused the crash.</param>
    /// <param name="request">The request that the kernel was processing.</param>
    public Strike RecordStrike(PoisonSuspect judged, KernelTermination death, ConversionRequest request)
    {
        var hasWatermark = !request.Watermark.IsEmpty;
        var cause = ToCrashCause(death);
        Fingerprint? disproved = death.IsExternalKill && !hasWatermark ? judged.Request : null;
        var strike = new Strike(
            newId(), judged.GetStrikeFingerprint(death.Cause, hasWatermark), judged.Tenant, cause, self.Name,
            time.GetUtcNow(),
            disproved, judged.GetChargedWorkKind(death, request));
        pending.Add(strike);
        metrics.RecordStrike(cause);
        return strike;
    }

    /// <summary>
    /// Writes a crash record to the ledger, and then reports the image's crashes to the connected edges. After a
    /// failure or timeout, the write is retried in the background.
    /// </summary>
    /// <returns>The image's status including this crash, or null if the record is not stored yet.</returns>
    public async Task<PoisonVerdict?> StoreAsync(Strike strike, PoisonSuspect judged)
    {
        var verdict = await WriteToLedgerAsync(strike, judged);

        // The client may send the image to any edge as soon as it has the response, so the edges must be up to date by
        // then. The report includes the crashes on other workers, which this worker has read while storing its own.
        if (edges is not null)
            await edges.ReportAsync([.. ledger.GetStrikes(strike.Fingerprint).UnionBy([strike], known => known.Id)]);
        return verdict;
    }

    /// <summary>
    /// Returns the recorded crashes that would no longer count against the image if this request succeeded in a
    /// quarantine kernel. Call this method before the conversion starts.
    /// </summary>
    public IReadOnlyList<Strike> GetLiftableStrikes(PoisonSuspect judged) =>
        ledger.GetLiftableStrikes(judged.Image, judged.Request);

    /// <summary>
    /// Records in the background that the given crashes no longer count against the image, because the request has
    /// succeeded in a quarantine kernel.
    /// </summary>
    /// <param name="losses">The crashes returned by <see cref="GetLiftableStrikes"/> before the conversion.</param>
    /// <returns>
    /// A task that completes when the ledger events are stored or dropped. The response must not wait for this task.
    /// </returns>
    public Task AcquitAsync(IReadOnlyList<Strike> losses) => Task.WhenAll(losses.Select(loss =>
    {
        LogAcquitted(loss.Fingerprint, loss.At, loss.Witness);
        metrics.RecordAcquittal();
        return pending.StoreLaterAsync(PoisonEvent.Acquitted.Create(loss, self.Name, time.GetUtcNow()));
    }));

    [SuppressMessage("Design", "CA1031", Justification = "The strike must survive any ledger exception.")]
    private async Task<PoisonVerdict?> WriteToLedgerAsync(Strike strike, PoisonSuspect judged)
    {
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            var verdict = await pending.AddToLedgerAsync(new PoisonEvent.Struck(strike), timeout.Token);
            pending.Remove(strike);
            var judgement = GetVerdict(judged);
            return judgement > verdict ? judgement : verdict;
        }
        catch (Exception exception)
        {
            LogNotStored(strike.Fingerprint, exception);
            pending.StoreLater(strike);
            return null;
        }
    }

    // An external kill, like a lost worker, is probably not caused by the image. Both are therefore recorded as crashes
    // that a later successful conversion can withdraw.
    private static CrashCause ToCrashCause(KernelTermination death) => death.Cause switch
    {
        _ when death.IsExternalKill => CrashCause.Worker,
        KernelTerminationCause.Deadline => CrashCause.Deadline,
        KernelTerminationCause.Memory => CrashCause.Memory,
        KernelTerminationCause.Signal => CrashCause.Signal,
        _ => CrashCause.Protocol,
    };

    [LoggerMessage(2020, LogLevel.Error,
        "Could not add a crash to the shared crash history of image {Fingerprint}; counting it locally and retrying")]
    private partial void LogNotStored(Fingerprint fingerprint, Exception exception);

    [LoggerMessage(2025, LogLevel.Information,
        "Image {Fingerprint} was converted successfully in an isolated process; the worker failure that {Witness} "
        + "reported at {At} no longer counts against the image")]
    private partial void LogAcquitted(Fingerprint fingerprint, DateTimeOffset at, string witness);
}
