using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// What the ledger says of an order, for the kernels that live now; and what it is told when a worker is lost.
/// </summary>
internal sealed partial class PoisonCheck(
    IPoisonLedger ledger, Fleet fleet, IOptions<DispatchOptions> options, TimeProvider time, ILogger<PoisonCheck> log)
{
    private volatile string? _lostBuild;

    /// <summary>
    /// Quarantined only if it is so for every build that lives, as another kernel may survive it; suspect if it is not
    /// clear for any.
    /// </summary>
    public PoisonVerdict Judge(ConversionOrder order)
    {
        var builds = Builds();
        if (builds.Count == 0) return PoisonVerdict.Clear;
        var transform = order.Request.Transform.ToString();
        var work = WorkKind.Of(order.Header.Format, order.Request.Transform);
        var (quarantined, clear) = (0, 0);
        foreach (var build in builds)
        {
            var verdict = ledger.Judge(
                Fingerprint.OfImage(order.ContentHash, build),
                Fingerprint.OfRequest(order.ContentHash, build, transform),
                order.Tenant,
                work);
            if (verdict == PoisonVerdict.Quarantined) quarantined++;
            if (verdict == PoisonVerdict.Clear) clear++;
        }
        if (quarantined == builds.Count) return PoisonVerdict.Quarantined;
        return clear == builds.Count ? PoisonVerdict.Clear : PoisonVerdict.Suspect;
    }

    /// <summary>
    /// Counts a lost worker against the image that a kernel of it had. A ledger that cannot store in time does not hold
    /// the image up: its edge remembers the death, and there are only so many attempts.
    /// </summary>
    /// <returns>What is to be done with the image now.</returns>
    public async Task<PoisonVerdict> StrikeAsync(ConversionOrder order, WorkerIdentity worker)
    {
        LogStrike(order.Id, worker.Name);
        _lostBuild = worker.Build;
        var (fingerprint, request) = OfLoss(order, worker.Build);
        // It counts against no tenant's budget: most workers are lost for other reasons than images, with many of them
        // in progress, and a quarantine kernel would not save the next one.
        var strike = new Strike(
            LossId(worker.Instance, fingerprint), fingerprint, order.Tenant, DeathCause.Worker, options.Value.Name,
            time.GetUtcNow(), request, WorkKind.None);
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            return await ledger.StrikeAsync(strike, timeout.Token).WaitAsync(timeout.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or TimeoutException)
        {
            LogStrikeLost(order.Id, exception.Message);
            return Judge(order) == PoisonVerdict.Quarantined ? PoisonVerdict.Quarantined : PoisonVerdict.Suspect;
        }
    }

    /// <summary>
    /// The losses that a success of this order would disprove, while the ledger is away. Workers acquit otherwise, but
    /// now they cannot hear of these. Ask before it is sent.
    /// </summary>
    public IReadOnlyList<Strike> UnsharedLosses(ConversionOrder order)
    {
        // With several builds alive, the edge does not know which of them succeeded.
        if (ledger.Behind is null || fleet.Builds is not [var build]) return [];
        return OfLoss(order, build) is (var image, { } request) ? ledger.Losses(image, request) : [];
    }

    /// <summary>Lifts one of <see cref="UnsharedLosses"/>; no answer is to wait for it.</summary>
    public async Task AcquitAsync(Strike loss)
    {
        using var timeout = new CancellationTokenSource(options.Value.StrikeTimeout, time);
        try
        {
            await ledger.AddAsync(PoisonEvent.Acquitted.Of(loss, options.Value.Name, time.GetUtcNow()), timeout.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or TimeoutException)
        {
            // Expected of a ledger that is away: it counts the acquittal here, and stores it when it is back.
        }
    }

    /// <summary>
    /// What a lost worker's death counts against, and the request that may disprove it. A watermark may be the culprit:
    /// then it counts against the request alone, and nothing disproves it, as the request's text does not tell which.
    /// </summary>
    public static (Fingerprint Subject, Fingerprint? Request) OfLoss(ConversionOrder order, string build)
    {
        var request = Fingerprint.OfRequest(order.ContentHash, build, order.Request.Transform.ToString());
        return order.Request.Watermark.IsEmpty
            ? (Fingerprint.OfImage(order.ContentHash, build), request)
            : (request, null);
    }

    // With no worker alive, the next to come judges by the ledger. While that is away, only this edge can.
    private IReadOnlyList<string> Builds() =>
        fleet.Builds is [] && ledger.Behind is not null && _lostBuild is { } lost ? [lost] : fleet.Builds;

    // One loss is one strike, however many copies of an image the worker had and whichever edges tell of it: a picture
    // that many ask for at once would otherwise be quarantined by a single kill.
    private static Guid LossId(Guid instance, Fingerprint fingerprint)
    {
        const int idBytes = 16;
        var named = Encoding.UTF8.GetBytes($"{instance} {fingerprint.Text}");
        return new Guid(SHA256.HashData(named).AsSpan(0, idBytes));
    }

    [LoggerMessage(3030, LogLevel.Warning, "Worker {Worker} was lost while a kernel of it had the image, job {Job}.")]
    private partial void LogStrike(Guid job, string worker);

    [LoggerMessage(3031, LogLevel.Error, "The ledger did not store a worker's death in time, job {Job}: {Reason}")]
    private partial void LogStrikeLost(Guid job, string reason);
}
