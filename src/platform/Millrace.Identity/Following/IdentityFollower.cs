using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Membership;

namespace Millrace.Identity.Following;

/// <summary>
/// Replicates the identity feed for the lifetime of the process. Loads a snapshot unless one was restored from disk,
/// then applies changes and periodically compares digests. The local data is retained while the management service is
/// down.
/// </summary>
internal sealed partial class IdentityFollower(
    IIdentityFeed feed, IdentityCache known, SnapshotLoader snapshots, IdentityReader reader, FeedBackoff backoff,
    IdentityMetrics metrics, IOptions<IdentityOptions> options, TimeProvider time, ILogger<IdentityFollower> log,
    ProcessAcceptance? acceptance = null, CredentialRetirement? retirement = null) : BackgroundService
{
    // The delay before the next comparison when the table and the digest are at different revisions.
    private static readonly TimeSpan CompareSoon = TimeSpan.FromSeconds(1);

    private readonly IdentityOptions _options = options.Value;
    private SnapshotCause? _pendingSnapshot = SnapshotCause.Start;
    private long _compareAt;
    private TimeSpan _alarmedAt;
    private bool _isRejectionLogged;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <summary>Runs the replication loop until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken stoppingToken)
    {
        if (known.Table is not null) _pendingSnapshot = null;
        ScheduleComparison(_options.DigestInterval);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(await RunOnceAsync(stoppingToken), time, stoppingToken);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Loads a snapshot if one is needed, then polls once for changes.</summary>
    /// <returns>The delay before the next iteration.</returns>
    private async Task<TimeSpan> RunOnceAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_pendingSnapshot is { } cause && backoff.IsSnapshotAllowed())
                await LoadSnapshotAsync(cause, cancellationToken);
            if (known.Table is not { } table) return backoff.RecordFailure();
            var hasMore = await ApplyChangesAsync(table, cancellationToken);
            if (!hasMore) EndRetirement();

            // Skip the comparison while a snapshot is required, because the management database may have been restored
            // from a backup and is not trusted until that snapshot is accepted.
            if (_pendingSnapshot != SnapshotCause.Asked && IsComparisonDue())
                await CompareDigestsAsync(table, cancellationToken);
            metrics.RecordCall(isAnswered: true);
            acceptance?.Management.Accept();
            (_alarmedAt, _isRejectionLogged) = (default, false);
            backoff.RecordSuccess();
            return _pendingSnapshot == SnapshotCause.Asked ? GetResyncDelay() : hasMore
                ? TimeSpan.Zero
                : _options.Pause;
        }
        catch (IdentityFeedException exception)
        {
            metrics.RecordCall(isAnswered: false);
            ReportFailure(exception);
            return backoff.RecordFailure();
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Catch everything. Otherwise, one bad response from the management service could crash all edges.
            metrics.RecordCall(isAnswered: false);
            LogBug(exception);
            return backoff.RecordFailure();
        }
    }

    // The table has all revocations, unless it has diverged from the management database.
    private void EndRetirement()
    {
        if (_pendingSnapshot != SnapshotCause.Asked) retirement?.Clear();
    }

    // An operator may repair the management database before the next snapshot is allowed, so keep polling at least as
    // often as during an outage.
    private TimeSpan GetResyncDelay()
    {
        var wait = backoff.GetSnapshotDelay();
        return wait < _options.BackoffMax ? wait : _options.BackoffMax;
    }

    private async Task<IdentityTable> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await snapshots.ReadAsync(reader, cancellationToken);
        }
        catch (IdentityFeedException) when (known.Table is not null)
        {
            // Keep applying changes to the existing table until the next snapshot is allowed.
            backoff.RecordSnapshotAttempt();
            throw;
        }
    }

    private async Task LoadSnapshotAsync(SnapshotCause cause, CancellationToken cancellationToken)
    {
        var table = await ReadAsync(cancellationToken);
        acceptance?.Management.Accept();
        known.ReplaceTable(table, TimeSpan.Zero);
        _pendingSnapshot = null;
        backoff.RecordSnapshotAttempt();
        metrics.RecordSnapshot(cause);
        LogSnapshot(table.Count, table.AppliedRevision, cause);
    }

    // Returns true if more changes are available.
    private async Task<bool> ApplyChangesAsync(IdentityTable table, CancellationToken cancellationToken)
    {
        var (position, newest) = (table.Position, table.HighestRevision);

        // After a retirement, API keys are rejected until this call returns.
        var wait = retirement is { IsRetired: true } ? TimeSpan.Zero : _options.Wait;
        var page = await CallAsync(
            token => feed.GetChangesAsync(reader, position, wait, token), wait, cancellationToken);
        if (page.NeedsSnapshot || page.Head < newest)
        {
            // The required changes were pruned or the database was restored, so the local data has diverged. The time
            // of last contact is not updated, because only a snapshot can show whether the database can be trusted.
            _pendingSnapshot = SnapshotCause.Asked;
            return false;
        }
        known.RecordContact(page);
        if (_pendingSnapshot == SnapshotCause.Asked)
        {
            // The management service accepts the local feed position again. Compare digests to confirm that the data
            // matches.
            _pendingSnapshot = null;
            ScheduleComparison(TimeSpan.Zero);
        }
        // A key lookup returned an entry that the feed has not delivered yet. Compare digests to confirm that the entry
        // still exists in the management database.
        if (newest > position.Revision) ScheduleComparison(TimeSpan.Zero);
        table.Apply(ReconcileOrigin(table, page));
        if (page.Entries.Count > 0) metrics.RecordChanges(page.Entries.Count);
        if (table.TombstoneCount > _options.RemovedMax) _pendingSnapshot ??= SnapshotCause.Removed;
        return page.Head > page.Reaches;
    }

    // Requests a snapshot if the table and the page have different origins. Until the snapshot is loaded, the table
    // retains its own origin, so that the difference is detected again after a restart.
    private IdentityPage ReconcileOrigin(IdentityTable table, IdentityPage page)
    {
        // A snapshot file from an older release has no history marker, and may come from a different database.
        if (table.Position.History is null && page.History is not null)
        {
            _pendingSnapshot ??= SnapshotCause.OldCopy;
            page = page with { History = null };
        }
        // The table was loaded for another region, or by a release that ignored the tenants' allowed regions.
        var region = table.RegionView.ReaderRegion;
        if (page.Regions is null || page.ReaderRegion == region) return page;
        _pendingSnapshot ??= SnapshotCause.OldCopy;
        return page with { ReaderRegion = region };
    }

    private async Task CompareDigestsAsync(IdentityTable table, CancellationToken cancellationToken)
    {
        var theirs = await CallAsync(token => feed.GetDigestAsync(reader, token), TimeSpan.Zero, cancellationToken);
        known.RecordContact();
        if (table.Digest is not { } ours || ours.Revision != theirs.Revision)
        {
            ScheduleComparison(CompareSoon);
            return;
        }
        ScheduleComparison(_options.DigestInterval);
        if (ours == theirs)
        {
            backoff.RecordDigestMatch();
            return;
        }
        metrics.RecordMismatch();
        LogMismatch(ours.Revision, ours.Entries, theirs.Entries);
        _pendingSnapshot ??= SnapshotCause.Mismatch;
    }

    // Enforces a timeout for every feed implementation, in addition to the feed's own timeouts.
    private async Task<T> CallAsync<T>(
        Func<CancellationToken, ValueTask<T>> call, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait + _options.CallTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await call(linked.Token);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IdentityFeedException("The request to the management service timed out.", exception);
        }
    }

    private bool IsComparisonDue() => time.GetTimestamp() >= _compareAt;

    private void ScheduleComparison(TimeSpan wait) =>
        _compareAt = time.GetTimestamp() + (long)(wait.TotalSeconds * time.TimestampFrequency);

    // Unlike an outage, a rejection does not end without an operator, so it is logged before the data is old.
    private void ReportRejection(IdentityFeedException exception)
    {
        if (exception.IsCredentialRetired) retirement?.Record();
        acceptance?.Management.Reject();
        if (!_isRejectionLogged) LogRejected(exception.Message);
        _isRejectionLogged = true;
    }

    private void ReportFailure(IdentityFeedException exception)
    {
        var reason = exception.Message;
        if (exception.IsCredentialRejected) ReportRejection(exception);
        if (known.Age is not { } age)
        {
            LogNothingKnown(reason);
            return;
        }
        if (age < _options.AlarmAge) return;
        if (_alarmedAt > TimeSpan.Zero && age < _alarmedAt * 2) return;
        _alarmedAt = age;
        LogOld((long)age.TotalSeconds, reason);
    }

    [LoggerMessage(10000, LogLevel.Information,
        "Loaded a snapshot of {Entries} plans, tenants and keys up to revision {Revision} (cause: {Cause}).")]
    private partial void LogSnapshot(long entries, long revision, SnapshotCause cause);

    [LoggerMessage(10001, LogLevel.Warning,
        "The cached tenant data differs from the management service's data at revision {Revision} ({Ours} local "
        + "entries, {Theirs} remote entries). A new snapshot will be loaded.")]
    private partial void LogMismatch(long revision, long ours, long theirs);

    [LoggerMessage(10002, LogLevel.Warning,
        "No tenant data has been loaded yet, so requests cannot be authenticated: {Reason}")]
    private partial void LogNothingKnown(string reason);

    [LoggerMessage(10007, LogLevel.Error, "This process is not receiving changes to tenants and keys. {Reason}")]
    private partial void LogRejected(string reason);

    [LoggerMessage(10004, LogLevel.Error,
        "Identity replication failed unexpectedly. Continuing with cached tenant data and retrying.")]
    private partial void LogBug(Exception exception);

    [LoggerMessage(10003, LogLevel.Error,
        "No contact with the management service for {AgeSeconds} s. Using cached tenant data, which may be stale. "
        + "{Reason}")]
    private partial void LogOld(long ageSeconds, string reason);
}
