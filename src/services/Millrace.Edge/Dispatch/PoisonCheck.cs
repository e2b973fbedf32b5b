using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Looks up images in the poison ledger for the kernel builds currently in use, and records a crash (a strike) against
/// the images that a lost worker was converting. The strikes are withdrawn if the same worker process reconnects.
/// </summary>
internal sealed partial class PoisonCheck
{
    private readonly IPoisonLedger _ledger;
    private readonly Fleet _fleet;
    private readonly DispatchOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly CancellationToken _stopping;
    private readonly LostWorkerStrikes _losses = new();
    private volatile string? _lostBuild;

    public PoisonCheck(
        IPoisonLedger ledger, Fleet fleet, IOptions<DispatchOptions> options, TimeProvider time,
        ILogger<PoisonCheck> log, IHostApplicationLifetime? lifetime = null)
    {
        (_ledger, _fleet, _options, _time, _log) = (ledger, fleet, options.Value, time, log);
        _stopping = lifetime?.ApplicationStopping ?? CancellationToken.None;
        _fleet.Joined += (_, worker) => Withdraw(worker);
    }

    /// <summary>
    /// Returns the least restrictive verdict among the kernel builds of all connected workers, because another build
    /// may be able to decode the image. The result is <c>Clear</c> only if every build has that verdict.
    /// </summary>
    public PoisonVerdict GetVerdict(ConversionOrder order)
    {
        var work = WorkKind.From(order.Header.Format, order.Request.Workload);
        var verdicts = Builds().Select(build => GetFingerprints(order, build))
            .Select(each => _ledger.GetVerdict(each.Image, each.Request, order.Tenant, work)).ToList();
        if (verdicts.TrueForAll(verdict => verdict == PoisonVerdict.Clear)) return PoisonVerdict.Clear;
        return verdicts.Contains(PoisonVerdict.Clear) ? PoisonVerdict.Suspect : verdicts.Min();
    }

    /// <summary>Returns the time until the image's hold ends for any build, or zero if it is not held.</summary>
    public TimeSpan GetRemainingHold(ConversionOrder order) =>
        Builds().DefaultIfEmpty(_lostBuild ?? "").Select(build => GetFingerprints(order, build))
            .Select(each => new[] { each.Image, each.Request }.Max(one => _ledger.GetHistory(one).RemainingHold))
            .Where(left => left > TimeSpan.Zero).DefaultIfEmpty().Min();

    /// <summary>
    /// Describes a conversion that a worker is starting now. It counts as isolated if the image has any strike, so that
    /// changing the transform does not avoid a hold. A quarantine kernel would not protect the worker anyway.
    /// </summary>
    /// <param name="hasStrikes">Whether the ticket tells the worker to isolate the image.</param>
    public StrikeAttempt DescribeAttempt(ConversionOrder order, Guid worker, bool hasStrikes)
    {
        var history = _ledger.GetHistory(GetLossSubject(order, _fleet.Find(worker)?.Build ?? ""));
        return new(history.NextRound, IsIsolated: hasStrikes || history.Active.Count > 0);
    }

    /// <summary>
    /// Records a strike against an image that a lost worker was processing, unless this edge is shutting down. A ledger
    /// timeout does not block the conversion, because the edge also counts the strike locally and the number of
    /// attempts is limited.
    /// </summary>
    /// <returns>The image's updated verdict for the worker's build.</returns>
    public async Task<PoisonVerdict> StrikeAsync(ConversionOrder order, WorkerIdentity worker, StrikeAttempt attempt)
    {
        LogStrike(order.Id, worker.Name);
        if (_stopping.IsCancellationRequested) return PoisonVerdict.Suspect;
        _lostBuild = worker.Build;
        var (fingerprint, request) = GetLossFingerprints(order, worker.Build);
        // The crash does not count toward the tenant's crash limit. Most workers are lost for reasons unrelated to the
        // many images they are processing, and converting the tenant's images in isolation would not prevent the next
        // loss.
        var strike = new Strike(
            LossId(worker.Instance, fingerprint), fingerprint, order.Tenant, CrashCause.Worker, _options.Name,
            _time.GetUtcNow(), request, WorkKind.None, attempt);
        _losses.Add(worker.Instance, strike);

        // The worker may have reconnected since its session ended.
        if (_fleet.Find(worker.Instance) is not null) Withdraw(worker);
        if (await AddAsync(new PoisonEvent.Struck(strike)) is { } error) LogStrikeLost(order.Id, error);
        return _ledger.GetHistory(fingerprint).Verdict;
    }

    /// <summary>
    /// While the ledger is unavailable, returns the worker losses that should no longer count against the image if this
    /// conversion succeeds. Workers normally withdraw such records, but cannot see them during the outage. Call this
    /// before dispatching the conversion.
    /// </summary>
    public IReadOnlyList<Strike> GetUnreplicatedLosses(ConversionOrder order)
    {
        // If several builds are connected, the edge cannot tell which build succeeded.
        if (_ledger.LagReason is null || _fleet.Builds is not [var build]) return [];
        return GetLossFingerprints(order, build) is (var image, { } request)
            ? _ledger.GetHistory(image).GetLiftable(request)
            : [];
    }

    /// <summary>
    /// Records that a worker loss returned by <see cref="GetUnreplicatedLosses"/> no longer counts against the image.
    /// Responses must not wait for this task.
    /// </summary>
    public Task AcquitAsync(Strike loss) =>
        AddAsync(PoisonEvent.Acquitted.Create(loss, _options.Name, _time.GetUtcNow()));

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
    public static (Fingerprint Subject, Fingerprint? Request) GetLossFingerprints(
        ConversionOrder order, string build) =>
        (GetLossSubject(order, build), order.Request.Watermark.IsEmpty ? GetFingerprints(order, build).Request : null);

    private static Fingerprint GetLossSubject(ConversionOrder order, string build) => order.Request.Watermark.IsEmpty
        ? Fingerprint.ForImage(order.ContentHash, build)
        : GetFingerprints(order, build).Request;

    private static (Fingerprint Image, Fingerprint Request) GetFingerprints(ConversionOrder order, string build) => (
        Fingerprint.ForImage(order.ContentHash, build),
        Fingerprint.ForRequest(order.ContentHash, build, OperationSerializer.Write(order.Request)));

    private void Withdraw(WorkerIdentity worker)
    {
        foreach (var loss in _losses.Take(worker.Instance))
            _ = AddAsync(PoisonEvent.Acquitted.CreateWithdrawal(loss, _options.Name, _time.GetUtcNow()));
    }

    /// <returns>The reason why the event has not been stored yet, or null if it has.</returns>
    private async Task<string?> AddAsync(PoisonEvent poisonEvent)
    {
        using var timeout = new CancellationTokenSource(_options.StrikeTimeout, _time);
        try
        {
            await _ledger.AddAsync(poisonEvent, timeout.Token).WaitAsync(timeout.Token);
            return null;
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or TimeoutException)
        {
            // This is expected while the ledger is unavailable. The change takes effect on this edge and is stored
            // after the ledger recovers.
            return exception.Message;
        }
    }

    // When no worker is connected, the next worker to connect normally checks the ledger itself. While the ledger is
    // unavailable, only this edge knows about the crashes that it recorded, so the edge must do the check.
    private IReadOnlyList<string> Builds() =>
        _fleet.Builds is [] && _ledger.LagReason is not null && _lostBuild is { } lost ? [lost] : _fleet.Builds;

    // The ID is deterministic, so one worker loss is recorded only once, regardless of how many copies of the image the
    // worker held or how many edges report the loss.
    // A worker that has reconnected can be lost again, which needs a new ID.
    private Guid LossId(Guid instance, Fingerprint fingerprint)
    {
        var history = _ledger.GetHistory(fingerprint);
        var id = PoisonEvent.DeriveId($"{instance} {fingerprint.Text}");
        while (history.IsWithdrawn(id)) id = PoisonEvent.DeriveId($"loss after {id}");
        return id;
    }

    [LoggerMessage(3030, LogLevel.Warning,
        "Lost contact with worker {Worker} while it was converting the image for request {Job}.")]
    private partial void LogStrike(Guid job, string worker);

    [LoggerMessage(3031, LogLevel.Error,
        "Could not record that the image of request {Job} may have crashed a worker: {Reason}")]
    private partial void LogStrikeLost(Guid job, string reason);
}
