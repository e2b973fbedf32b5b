using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;
using Millrace.Core.Purges;
using Millrace.Management.Store;

namespace Millrace.Management.Purges;

/// <summary>
/// Stores cache purges. The number of rows is limited, but no purge is ever dropped: old purges are replaced
/// with one wider purge that covers them. Methods throw <see cref="ManagementStoreException"/> if the database fails.
/// </summary>
/// <remarks>
/// Positions are issued in blocks, and the audit log lists the first position of each block. Every purge starts a new
/// block, except that automatic purges use the rest of the current one, unless it may be from a restored backup.
/// </remarks>
internal sealed class PurgeRepository(
    ChangeLog changes, DatabaseConnector database, IOptions<StoreOptions> options, TimeProvider time)
{
    /// <summary>The audit action of a requested purge.</summary>
    public const string PurgeAction = "cache.purge";

    /// <summary>The rows per tenant. It exceeds every allowed <see cref="StoreOptions.PurgesPerMinute"/>.</summary>
    public const int TenantRowsMax = 1_000;

    public static readonly TimeSpan RateWindow = TimeSpan.FromMinutes(1);

    private const string SystemActor = "millrace";
    private const int BlockSize = 1_000;
    private const int AutomaticRowsMax = 10_000;
    private const long UnknownPositionMax = long.MaxValue / 2;
    private const int SourceLengthMax = 8_192;
    private const int TagLengthMax = 1_024;

    // The last automatic purge of this process. A database that ends before it has been restored.
    private long _issued = long.MaxValue;

    /// <summary>Records a purge of a tenant's images.</summary>
    /// <param name="isRateLimited">Whether <see cref="StoreOptions.PurgesPerMinute"/> applies.</param>
    public async Task<Result<CachePurge, ManagementError>> AddAsync(
        string actor, string tenant, PurgeBody body, bool isRateLimited, CancellationToken cancellationToken)
    {
        if ((Validate("source", body.Source, SourceLengthMax) ?? Validate("tag", body.Tag, TagLengthMax))
            is { } invalid)
        {
            return invalid;
        }
        // This check takes no lock, so a flood of rejected requests does not delay other changes.
        if (isRateLimited && await database.ReadAsync(db => CheckRateAsync(db, tenant, cancellationToken)) is { } limit)
            return limit;
        return await changes.RunAsync(
            actor, change => AddAsync(change, tenant, body, isRateLimited), cancellationToken);
    }

    /// <summary>
    /// Records purges of images that are not served anymore, but must leave the disks. They count toward none of the
    /// limits of requested purges, and the wider purge that replaces them spares the shared cache.
    /// </summary>
    public Task<Result<int, ManagementError>> AddAutomaticAsync(
        IReadOnlyList<PurgeScope> scopes, CancellationToken cancellationToken) =>
        changes.RunAsync(SystemActor, change => AddAutomaticAsync(change, scopes), cancellationToken);

    /// <summary>
    /// Ensures that a reader at the given position misses nothing. A position that this database never issued proves
    /// that purges were lost in a restore from backup. Their scopes are unknown, so all images are purged, once.
    /// </summary>
    /// <param name="reader">The reader's ID for the audit log.</param>
    public async Task CoverLostPurgesAsync(string reader, long position, CancellationToken cancellationToken)
    {
        if (await database.ReadAsync(db => IsCoveredAsync(db, position, cancellationToken))) return;
        await changes.RunAsync<bool>(
            SystemActor,
            async change =>
            {
                if (await IsCoveredAsync(change.Db, position, change.CancellationToken)) return false;
                // Following an absurd position would leave no room for later purges.
                if (position > UnknownPositionMax) throw new InvalidDataException("The purge position is too high.");
                var row = await AppendAsync(change, above: position);
                change.Audit("cache.purge-all", GetSubject(row.Position), null, string.Create(
                    CultureInfo.InvariantCulture, $"reader {reader} has applied the unknown purge {position}"));
                return true;
            },
            cancellationToken);
    }

    /// <summary>
    /// Replaces the automatic and the requested purges beyond their limits with one purge of all images each.
    /// </summary>
    public async Task CompactAsync(CancellationToken cancellationToken)
    {
        var kept = options.Value.PurgesKept;
        await CompactAutomaticAsync(Math.Min(kept, AutomaticRowsMax), cancellationToken);
        if (await database.ReadAsync(db => FindOldestKeptAsync(GetRequested(db), kept, cancellationToken)) is null)
            return;
        await changes.RunAsync<int>(
            SystemActor,
            async change =>
            {
                var rows = GetRequested(change.Db);
                if (await FindOldestKeptAsync(rows, kept, cancellationToken) is not { } oldest) return 0;
                var cover = await rows.SingleAsync(row => row.Position == oldest, cancellationToken);
                (cover.Tenant, cover.Scope) = (null, null);
                var count = await rows.Where(row => row.Position < oldest).ExecuteDeleteAsync(cancellationToken);
                change.Audit("cache.compact", "purges", string.Create(
                    CultureInfo.InvariantCulture, $"{count} purges before {oldest}"), null);
                return count;
            },
            cancellationToken);
    }

    private async Task<Result<int, ManagementError>> AddAutomaticAsync(Change change, IReadOnlyList<PurgeScope> scopes)
    {
        var position = await ReadLatestAsync(change);
        var isAudited = false;
        foreach (var scope in scopes)
        {
            var continuesBlock = position >= Volatile.Read(ref _issued) && (position + 1) % BlockSize != 0;
            position = continuesBlock ? position + 1 : GetNextBlock(change, position);
            Volatile.Write(ref _issued, position);
            var added = Add(change, position);
            (added.Tenant, added.Scope) = (PurgeRow.Automatic, scope.ToString());
            if (continuesBlock) continue;
            change.Audit("cache.purge-originals", GetSubject(position), null, "outdated originals");
            isAudited = true;
        }
        if (!isAudited) change.SkipAudit();
        return scopes.Count;
    }

    private async Task CompactAutomaticAsync(int kept, CancellationToken cancellationToken)
    {
        var oldest = await database.ReadAsync(db => GetAutomatic(db).AsNoTracking()
            .OrderByDescending(row => row.Position).Skip(kept - 1).FirstOrDefaultAsync(cancellationToken));
        if (oldest?.Scope is null) return;
        await changes.RunAsync<int>(
            SystemActor,
            async change =>
            {
                change.SkipAudit();
                var rows = GetAutomatic(change.Db);
                await rows.Where(row => row.Position == oldest.Position)
                    .ExecuteUpdateAsync(set => set.SetProperty(row => row.Scope, (string?)null), cancellationToken);
                return await rows.Where(row => row.Position < oldest.Position).ExecuteDeleteAsync(cancellationToken);
            },
            cancellationToken);
    }

    private static IQueryable<PurgeRow> GetAutomatic(ManagementDb db) =>
        db.Purges.Where(row => row.Tenant == PurgeRow.Automatic);

    private static IQueryable<PurgeRow> GetRequested(ManagementDb db) =>
        db.Purges.Where(row => row.Tenant != PurgeRow.Automatic);

    private async Task<Result<CachePurge, ManagementError>> AddAsync(
        Change change, string tenant, PurgeBody body, bool isRateLimited)
    {
        var (db, cancellationToken) = (change.Db, change.CancellationToken);
        if (!await db.Tenants.AnyAsync(row => row.Id == tenant && !row.IsRemoved, cancellationToken))
            return ManagementError.NotFound("tenant");
        if (isRateLimited && await CheckRateAsync(db, tenant, cancellationToken) is { } limit) return limit;
        await CompactTenantAsync(db, tenant, cancellationToken);
        var scope = PurgeScope.Create(tenant, body.Source, body.Tag);
        var added = await AppendAsync(change, above: 0);
        (added.Tenant, added.Scope) = (tenant, scope.ToString());
        var selection = $"source {AuditUrls.RedactUrl(body.Source) ?? "(any)"}, tag {body.Tag ?? "(any)"}";
        change.Audit(PurgeAction, GetSubject(added.Position), null, selection, tenant);
        return new CachePurge(added.Position, added.At, scope);
    }

    private static async Task<PurgeRow> AppendAsync(Change change, long above) =>
        Add(change, GetNextBlock(change, Math.Max(await ReadLatestAsync(change), above)));

    // Positions are based on the time, so a database that was restored from a backup does not issue one again.
    private static long GetNextBlock(Change change, long latest) =>
        Math.Max(GetBlockStart(latest) + BlockSize, change.Now.ToUnixTimeMilliseconds() * BlockSize);

    private static PurgeRow Add(Change change, long position) =>
        change.Db.Purges.Add(new PurgeRow { Position = position, At = change.Now }).Entity;

    private static async Task<long> ReadLatestAsync(Change change) =>
        await change.Db.Purges.MaxAsync(row => (long?)row.Position, change.CancellationToken) ?? 0;

    private static long GetBlockStart(long position) => position - (position % BlockSize);

    // One tenant's purges must not push out those of other tenants.
    private static async Task CompactTenantAsync(ManagementDb db, string tenant, CancellationToken cancellationToken)
    {
        var rows = db.Purges.Where(row => row.Tenant == tenant);
        if (await FindOldestKeptAsync(rows, TenantRowsMax - 1, cancellationToken) is not { } oldest) return;
        var everything = PurgeScope.Create(tenant, null, null).ToString();
        await rows.Where(row => row.Position == oldest)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Scope, everything), cancellationToken);
        await rows.Where(row => row.Position < oldest).ExecuteDeleteAsync(cancellationToken);
    }

    // Returns the position of the oldest row to keep if there are too many rows, or null otherwise.
    private static async Task<long?> FindOldestKeptAsync(
        IQueryable<PurgeRow> rows, int kept, CancellationToken cancellationToken)
    {
        var newestFirst = rows.OrderByDescending(row => row.Position).Select(row => row.Position);
        var oldestKeptAndNext = await newestFirst.Skip(kept - 1).Take(2).ToListAsync(cancellationToken);
        return oldestKeptAndNext is [var oldestKept, _] ? oldestKept : null;
    }

    // The audit log still has the requested purges whose rows were replaced.
    private static async Task<bool> IsCoveredAsync(ManagementDb db, long position, CancellationToken cancellationToken)
    {
        var subject = GetSubject(position);
        return position == 0
            || await db.Purges.AnyAsync(row => row.Position == position, cancellationToken)
            || await db.Audit.AnyAsync(row => row.Subject == subject, cancellationToken)
            || await db.Purges.AnyAsync(row => row.Scope == null && row.Position > position, cancellationToken);
    }

    private async Task<ManagementError?> CheckRateAsync(
        ManagementDb db, string tenant, CancellationToken cancellationToken)
    {
        var (now, limit) = (time.GetUtcNow(), options.Value.PurgesPerMinute);
        var since = now - RateWindow;
        var recent = await db.Purges.CountAsync(
            row => row.Tenant == tenant && row.At > since && row.At <= now, cancellationToken);
        return recent < limit ? null : ManagementError.Limit(
            string.Create(CultureInfo.InvariantCulture, $"A tenant can request {limit} purges per minute."));
    }

    private static ManagementError? Validate(string field, string? value, int lengthMax) =>
        value is null || (value.Length > 0 && PlainText.IsValid(value, lengthMax))
            ? null
            : ManagementError.Invalid(string.Create(CultureInfo.InvariantCulture,
                $"The {field} must have 1 to {lengthMax} characters and no control characters, or be omitted."));

    private static string GetSubject(long position) => string.Create(CultureInfo.InvariantCulture, $"purge/{position}");
}
