using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Looks up images in the poison ledger for the kernel builds currently in use, and records a crash (a strike) against
/// the images that a lost worker was converting.
/// </summary>
internal sealed partial class PoisonCheck(
    IPoisonLedger ledger, Fleet fleet, IOptions<DispatchOptions> options, TimeProvider time, ILogger<PoisonCheck> log)
{
    private volatile string? _lostBuild;

    /// <summary>
    /// Returns the image's status in the poison ledger, combined across the kernel builds of all connected workers. The
    /// result is <c>Quarantined</c> only if every build has that status, because another build may be able to decode
    /// the image. The result is <c>Clear</c> only if every build has that status, and <c>Suspect</c> otherwise.
    /// </summary>
    public PoisonVerdict GetVerdict(ConversionOrder order)
    {
        var builds = Builds();
        if (builds.Count == 0) return PoisonVerdict.Clear;
        var operation = OperationSerializer.Write(order.Request);
        var work = WorkKind.From(order.Header.Format, order.Request.Workload);
        var (quarantined, clear) = (0, 0);
        foreach (var build in builds)
        {
            var verdict = ledger.GetVerdict(
                Fingerprint.ForImage(order.ContentHash, build),
                Fingerprint.ForRequest(order.ContentHash, build, operation),
                order.Tenant,
                work);
            if (verdict == PoisonVerdict.Quarantined) quarantined++;
            if (verdict == PoisonVerdict.Clear) clear++;
        }
        if (quarantined == builds.Count) return PoisonVerdict.Quarantined;
        return clear == builds.Count ? PoisonVerdict.Clear : PoisonVerdict.Suspect;
    }

    /// <summary>
    /// Records a crash against an image that a lost worker was processing. A ledger timeout does not block the
    /// conversion, because the edge also counts the crash locally and the number of attempts is limited.
    /// </summary>
    /// <returns>The image's updated status in the poison ledger.</returns>
    public async Task<PoisonVerdict> StrikeAsync(ConversionOrder order, WorkerIdentity worker)
    {
        LogStrike(order.Id, worker.Name);
        _lostBuild = worker.Build;
        var (fingerprint, request) = GetLossFingerprints(order, worker.Build);
        // The crash does not count toward the tenant's crash limit. Most workers are lost for reasons unrelated to the
        // many images they are processing, and converting the tenant's images in isolation would not prevent the next
        // loss.
        var strike = new Strike(
            LossId(worker.Instance, fingerprint), fingerprint, order.Tenant, CrashCause.Worker, options.Value.Name,
            time.GetUtcNow(), request, WorkKind.None);
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            return await ledger.AddStrikeAsync(strike, timeout.Token).WaitAsync(timeout.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or TimeoutException)
        {
            LogStrikeLost(order.Id, exception.Message);
            return GetVerdict(order) == PoisonVerdict.Quarantined ? PoisonVerdict.Quarantined : PoisonVerdict.Suspect;
        }
    }

    /// <summary>
    /// While the ledger is unavailable, returns the worker losses that should no longer count against the image if this
    /// conversion succeeds. Workers normally withdraw such records, but cannot see them during the outage. Call this
    /// before dispatching the conversion.
    /// </summary>
    public IReadOnlyList<Strike> GetUnreplicatedLosses(ConversionOrder order)
    {
        // If several builds are connected, the edge cannot tell which build succeeded.
        if (ledger.LagReason is null || fleet.Builds is not [var build]) return [];
        return GetLossFingerprints(order, build) is (var image, { } request)
            ? ledger.GetLiftableStrikes(image, request)
            : [];
    }

    /// <summary>
    /// Records that a worker loss returned by <see cref="GetUnreplicatedLosses"/> no longer counts against the image.
    /// Responses must not wait for this task.
    /// </summary>
    public Task AcquitAsync(Strike loss) =>
        AddAsync(PoisonEvent.Acquitted.Create(loss, options.Value.Name, time.GetUtcNow()));

    /// <summary>
    /// Counts a crash that a worker has reported directly. The crash counts on this edge immediately. The method does
    /// not wait for the ledger, which may be slow or unavailable.
    /// </summary>
    public void AddReportedStrike(Strike strike) => _ = AddAsync(new PoisonEvent.Struck(strike));

    /// <summary>
    /// Returns the fingerprint that a worker loss is recorded against, and the fingerprint of the request whose later
    /// success withdraws that record. If the request has a watermark, the watermark may be the cause. The loss is then
    /// recorded only against the request and cannot be withdrawn, because the request text does not identify the
    /// watermark.
    /// </summary>
    public static (Fingerprint Subject, Fingerprint? Request) GetLossFingerprints(ConversionOrder order, string build)
    {
        var request = Fingerprint.ForRequest(order.ContentHash, build, OperationSerializer.Write(order.Request));
        return order.Request.Watermark.IsEmpty
            ? (Fingerprint.ForImage(order.ContentHash, build), request)
            : (request, null);
    }

    private async Task AddAsync(PoisonEvent happened)
    {
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            await ledger.AddAsync(happened, timeout.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or TimeoutException)
        {
            // This is expected while the ledger is unavailable. The change takes effect on this edge and is stored
            // after the ledger recovers.
        }
    }

    // When no worker is connected, the next worker to connect normally checks the ledger itself. While the ledger is
    // unavailable, only this edge knows about the crashes that it recorded, so the edge must do the check.
    private IReadOnlyList<string> Builds() =>
        fleet.Builds is [] && ledger.LagReason is not null && _lostBuild is { } lost ? [lost] : fleet.Builds;

    // The ID is deterministic, so one worker loss is recorded only once, regardless of how many copies of the image the
    // worker held or how many edges report the loss. Otherwise, killing one worker could quarantine a popular image.
    private static Guid LossId(Guid instance, Fingerprint fingerprint)
    {
        const int idBytes = 16;
        var named = Encoding.UTF8.GetBytes($"{instance} {fingerprint.Text}");
        return new Guid(SHA256.HashData(named).AsSpan(0, idBytes));
    }

    [LoggerMessage(3030, LogLevel.Warning,
        "Lost contact with worker {Worker} while it was converting the image for job {Job}.")]
    private partial void LogStrike(Guid job, string worker);

    [LoggerMessage(3031, LogLevel.Error,
        "Could not record that the image of job {Job} may have crashed a worker: {Reason}")]
    private partial void LogStrikeLost(Guid job, string reason);
}
