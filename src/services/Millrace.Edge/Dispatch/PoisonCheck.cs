using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Checks conversions against the poison ledger for the kernel builds currently in use, and records strikes when a
/// worker is lost.
/// </summary>
internal sealed partial class PoisonCheck(
    IPoisonLedger ledger, Fleet fleet, IOptions<DispatchOptions> options, TimeProvider time, ILogger<PoisonCheck> log)
{
    private volatile string? _lostBuild;

    /// <summary>
    /// Returns the verdict for a conversion. The result is quarantined only if the image is quarantined for every
    /// connected build, because another build may be able to decode it. The result is clear only if the image is clear
    /// for every build, and suspect otherwise.
    /// </summary>
    public PoisonVerdict GetVerdict(ConversionOrder order)
    {
        var builds = Builds();
        if (builds.Count == 0) return PoisonVerdict.Clear;
        var transform = order.Request.Transform.ToString();
        var work = WorkKind.From(order.Header.Format, order.Request.Transform);
        var (quarantined, clear) = (0, 0);
        foreach (var build in builds)
        {
            var verdict = ledger.GetVerdict(
                Fingerprint.ForImage(order.ContentHash, build),
                Fingerprint.ForRequest(order.ContentHash, build, transform),
                order.Tenant,
                work);
            if (verdict == PoisonVerdict.Quarantined) quarantined++;
            if (verdict == PoisonVerdict.Clear) clear++;
        }
        if (quarantined == builds.Count) return PoisonVerdict.Quarantined;
        return clear == builds.Count ? PoisonVerdict.Clear : PoisonVerdict.Suspect;
    }

    /// <summary>
    /// Records a strike against an image that a lost worker was processing. A ledger timeout does not block the
    /// conversion, because the edge also counts the strike locally and the number of attempts is limited.
    /// </summary>
    /// <returns>The updated verdict for the image.</returns>
    public async Task<PoisonVerdict> StrikeAsync(ConversionOrder order, WorkerIdentity worker)
    {
        LogStrike(order.Id, worker.Name);
        _lostBuild = worker.Build;
        var (fingerprint, request) = GetLossFingerprints(order, worker.Build);
        // The strike does not count against the tenant's crash budget. Most workers are lost for reasons unrelated to
        // the many images they are processing, and a quarantine kernel would not prevent the next loss.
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
    /// Returns the worker-loss strikes that a successful conversion would disprove while the ledger is unavailable.
    /// Workers normally record acquittals, but they cannot see these strikes. Call this before dispatching the
    /// conversion.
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
    /// Records an acquittal for a strike returned by <see cref="GetUnreplicatedLosses"/>. Responses must not wait for
    /// this task.
    /// </summary>
    public async Task AcquitAsync(Strike loss)
    {
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            await ledger.AddAsync(
                PoisonEvent.Acquitted.Create(loss, options.Value.Name, time.GetUtcNow()), timeout.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or TimeoutException)
        {
            // This is expected while the ledger is unavailable. The acquittal applies locally and is stored after the
            // ledger recovers.
        }
    }

    /// <summary>
    /// Returns the fingerprint that a worker loss counts against, and the request whose success can disprove the
    /// strike. If the request has a watermark, the watermark may be the cause. The strike then counts against the
    /// request only and cannot be disproved, because the request text does not identify the watermark.
    /// </summary>
    public static (Fingerprint Subject, Fingerprint? Request) GetLossFingerprints(ConversionOrder order, string build)
    {
        var request = Fingerprint.ForRequest(order.ContentHash, build, order.Request.Transform.ToString());
        return order.Request.Watermark.IsEmpty
            ? (Fingerprint.ForImage(order.ContentHash, build), request)
            : (request, null);
    }

    // When no worker is connected, the next worker to connect normally checks the ledger itself. While the ledger is
    // unavailable, only this edge can apply the strikes.
    private IReadOnlyList<string> Builds() =>
        fleet.Builds is [] && ledger.LagReason is not null && _lostBuild is { } lost ? [lost] : fleet.Builds;

    // The ID is deterministic, so one worker loss produces one strike regardless of how many copies of the image the
    // worker held or how many edges report it. Otherwise, a single kill could quarantine a popular image.
    private static Guid LossId(Guid instance, Fingerprint fingerprint)
    {
        const int idBytes = 16;
        var named = Encoding.UTF8.GetBytes($"{instance} {fingerprint.Text}");
        return new Guid(SHA256.HashData(named).AsSpan(0, idBytes));
    }

    [LoggerMessage(3030, LogLevel.Warning, "Worker {Worker} was lost while converting the image for job {Job}.")]
    private partial void LogStrike(Guid job, string worker);

    [LoggerMessage(3031, LogLevel.Error, "Could not write the strike for job {Job} to the poison ledger: {Reason}")]
    private partial void LogStrikeLost(Guid job, string reason);
}
