using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Clocks;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Tasks;
using Millrace.Identity.Following;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>
/// Runs the cleanup of each store of originals. In each interval, one of the edges that use the store does the work.
/// </summary>
/// <param name="feed">The management service, or null in open mode, where tenants cannot be deleted.</param>
internal sealed partial class OriginalSweepService(
    OriginalLibraries libraries, TaskList tasks, IOptions<OriginalsOptions> options, TimeProvider time,
    ILogger<OriginalSweepService> log, IOriginalsFeed? feed = null, IdentityReader? reader = null,
    IdentityCache? identities = null) : BackgroundService
{
    // After a longer time without a cleanup, a process may have started with a wrong clock.
    private static readonly TimeSpan DowntimeMax = TimeSpan.FromHours(12);

    private readonly ClockGuard _clock = new(time, options.Value.ClockRest);
    private readonly Lock _clockLock = new();

    /// <summary>Returns whether the system clock has jumped too recently to let anything expire.</summary>
    public bool HasClockJumped() => !IsClockStable() && _clock.HasJumped;

    /// <summary>
    /// Returns whether anything may expire. A single server's store has the server's clock, so a clock that is a week
    /// ahead would empty every trash.
    /// </summary>
    public async Task<bool> IsClockTrustedAsync(OriginalSweep sweep, CancellationToken cancellationToken)
    {
        if (IsClockStable()) return true;
        if (_clock.HasJumped) return false;
        if (await sweep.FindLastRunAsync(cancellationToken) is not { } lastRun) return false;
        return (time.GetUtcNow() - lastRun).Duration() < DowntimeMax;
    }

    /// <summary>Runs one pass, unless another edge has started one in the current interval.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        // The guard must see the clock in every interval, including those that another edge claims.
        _ = IsClockStable();
        await TryAsync(() => libraries.MarkSharingAsync(cancellationToken));
        foreach (var library in libraries.All)
        {
            var (sweep, isClaimed) = (library.Sweep, false);
            await TryAsync(
                async () => isClaimed = await sweep.TryClaimAsync(options.Value.SweepInterval, cancellationToken));
            if (!isClaimed) continue;
            await TryAsync(() => FindErasedTenantsAsync(library, cancellationToken));
            await ExpireAsync(() => sweep.CollectAsync(GetKeep(library), cancellationToken));
            await ExpireAsync(() => sweep.ExpireTrashAsync(cancellationToken));
            await ExpireAsync(() => sweep.StoreTrashNamesAsync(cancellationToken));
            await ExpireAsync(() => UploadClaim.DeleteExpiredAsync(library.Store, time, cancellationToken));
            await TryAsync(() => sweep.FreeSpaceAsync(options.Value.GetGarbageLimit(), cancellationToken));
            await TryAsync(() => library.Store.CompactAsync(cancellationToken));

            Task ExpireAsync(Func<Task> step) => TryAsync(async () =>
            {
                if (await IsClockTrustedAsync(sweep, cancellationToken)) await step();
            });
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.Value.SweepInterval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken)) await RunOnceAsync(stoppingToken);
    }

    private bool IsClockStable()
    {
        lock (_clockLock) return _clock.IsStable();
    }

    private TimeSpan GetKeep(OriginalLibrary library) =>
        library.IsLowOnSpace ? options.Value.GetGarbageLimit().Grace : options.Value.ReplacedKeep;

    // A tenant's absence from the table proves nothing, so the management service must confirm each erasure.
    private async Task FindErasedTenantsAsync(OriginalLibrary library, CancellationToken cancellationToken)
    {
        if (feed is null || reader is null || identities?.Table is not { } table) return;

        // A tenant that has only jobs is not among those of the library.
        var latest = library == libraries.All[0] ? await feed.ListErasedAsync(reader, cancellationToken) : [];
        var tenants = library.Sweep.ListTenantsAsync(latest, cancellationToken)
            .Union(library.Unfinished.ListTenantsAsync(cancellationToken));
        await foreach (var tenant in tenants)
        {
            if (table.FindTenant(tenant).Standing is KeyStatus.Live or KeyStatus.Suspended) continue;
            if (!await feed.IsErasedAsync(reader, tenant, cancellationToken)) continue;
            using (DiskReserve.Allow())
                await tasks.AddAsync(new(TaskKinds.TenantErasure, tenant, Guid.Empty), cancellationToken);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background loop: the next pass retries.")]
    private async Task TryAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            LogFailed(exception.Message);
        }
    }

    [LoggerMessage(3163, LogLevel.Warning, "The cleanup of originals failed and will be retried: {Reason}")]
    private partial void LogFailed(string reason);
}
