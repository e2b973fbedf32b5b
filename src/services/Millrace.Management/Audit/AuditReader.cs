using Microsoft.EntityFrameworkCore;
using Millrace.Management.Keys;
using Millrace.Management.Store;

namespace Millrace.Management.Audit;

/// <summary>Reads the append-only audit log.</summary>
public sealed class AuditReader
{
    /// <summary>The maximum page size.</summary>
    public const int PageMax = 1_000;

    private const string KeySubject = "key/";

    private readonly DatabaseConnector _database;

    internal AuditReader(DatabaseConnector database) => _database = database;

    /// <summary>Lists entries, newest first.</summary>
    /// <param name="before">The entry after which to continue, or null to start with the newest.</param>
    /// <param name="subject">The resource to filter by, for example <c>tenant/t-…</c>, or null for all.</param>
    /// <param name="limit">The page size, from 1 to <see cref="PageMax"/>.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<IReadOnlyList<AuditEntry>> ListAsync(
        AuditCursor? before, string? subject, int limit, CancellationToken cancellationToken) =>
        FindAsync(new AuditFilter { Subject = subject }, before, limit, cancellationToken);

    /// <summary>Lists the entries that match a filter, newest first.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task<IReadOnlyList<AuditEntry>> FindAsync(
        AuditFilter filter, AuditCursor? before, int limit, CancellationToken cancellationToken)
    {
        var page = await _database.ReadAsync(db =>
        {
            var rows = filter.Apply(db.Audit.AsNoTracking());
            if (before is { } mark)
            {
                rows = rows.Where(row => row.Revision < mark.Revision
                    || (row.Revision == mark.Revision && row.Part < mark.Part));
            }
            return rows.OrderByDescending(row => row.Revision).ThenByDescending(row => row.Part)
                .Take(Math.Clamp(limit, 1, PageMax)).ToListAsync(cancellationToken);
        });
        return [.. page.Select(row => new AuditEntry(
            new(row.Revision, row.Part), row.At, row.Actor, row.Action, row.Subject, row.Before, row.After)
        { Tenant = row.Tenant })];
    }

    /// <summary>Returns the names of tenants and API keys by ID, except those of an erased tenant.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    internal Task<Dictionary<string, string>> FindNamesAsync(List<string> ids, CancellationToken cancellationToken) =>
        _database.ReadAsync(async db =>
        {
            var tenants = db.Tenants.Where(row => !row.IsRemoved);
            var keys = db.Keys.Where(key => tenants.Any(tenant => tenant.Id == key.Tenant));
            var names = await tenants.Where(row => ids.Contains(row.Id)).Select(row => new { row.Id, row.Name })
                .Concat(keys.Where(row => ids.Contains(row.Id)).Select(row => new { row.Id, row.Name }))
                .ToDictionaryAsync(row => row.Id, row => row.Name, cancellationToken);

            // The row of a revoked key is deleted after a while.
            List<string> subjects = [.. ids.Except(names.Keys).Select(id => KeySubject + id)];
            var revocations = await db.Audit.AsNoTracking()
                .Where(row => subjects.Contains(row.Subject) && row.Action == KeyRepository.RevokeAction)
                .Where(row => tenants.Any(tenant => tenant.Id == row.Tenant)).ToListAsync(cancellationToken);
            foreach (var row in revocations)
            {
                var end = row.Before!.LastIndexOf(':');
                if (end >= 0) names[row.Subject[KeySubject.Length..]] = row.Before[..end];
            }
            return names;
        });
}

/// <summary>The position of an entry in the audit log.</summary>
/// <param name="Revision">The revision of the change.</param>
/// <param name="Part">The zero-based index of the entry within the change.</param>
public readonly record struct AuditCursor(long Revision, int Part);

/// <summary>An audit log entry.</summary>
/// <param name="Actor">The operator or API key that made the change.</param>
/// <param name="Action">The action, for example <c>key.revoke</c>.</param>
/// <param name="Subject">The affected resource.</param>
/// <param name="Before">The value before the change, or null if there was none.</param>
/// <param name="After">The value after the change, or null if there is none.</param>
public sealed record AuditEntry(
    AuditCursor Mark, DateTimeOffset At, string Actor, string Action, string Subject, string? Before, string? After)
{
    /// <summary>The ID of the tenant that the change concerns, or null.</summary>
    public string? Tenant { get; init; }
}
