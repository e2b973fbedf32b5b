using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Management.Store;

namespace Millrace.Management.Plans;

/// <summary>Manages plans. Each change creates a new version, and earlier versions are retained for billing.</summary>
public sealed class PlanRepository
{
    private const int PlansMax = 1_000;

    private readonly ChangeLog _changes;
    private readonly DatabaseConnector _database;

    internal PlanRepository(ChangeLog changes, DatabaseConnector database) =>
        (_changes, _database) = (changes, database);

    /// <summary>Creates a plan, or adds a version that takes effect immediately.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    /// <param name="expected">The expected current revision, or null to skip the concurrency check.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<PlanView, ManagementError>> PutAsync(
        string actor, string plan, PlanTerms terms, long? expected, CancellationToken cancellationToken) =>
        _changes.RunAsync<PlanView>(actor, change => PutAsync(change, plan, terms, expected), cancellationToken);

    /// <summary>Lists all plans, ordered by name.</summary>
    public async Task<IReadOnlyList<PlanView>> ListAsync(CancellationToken cancellationToken)
    {
        var rows = await _database.ReadAsync(
            db => db.Plans.AsNoTracking().OrderBy(row => row.Id).ToListAsync(cancellationToken));
        return [.. rows.Select(ToView)];
    }

    /// <summary>Returns the current version of a plan.</summary>
    public async Task<Result<PlanView, ManagementError>> FindAsync(string plan, CancellationToken cancellationToken)
    {
        var found = await _database.ReadAsync(
            db => db.Plans.AsNoTracking().SingleOrDefaultAsync(row => row.Id == plan, cancellationToken));
        return found is null ? ManagementError.NotFound("plan") : ToView(found);
    }

    /// <summary>Lists all versions of a plan, oldest first.</summary>
    public async Task<IReadOnlyList<PlanVersion>> ListVersionsAsync(string plan, CancellationToken cancellationToken)
    {
        var rows = await _database.ReadAsync(db => db.PlanVersions.AsNoTracking()
            .Where(row => row.Plan == plan).OrderBy(row => row.Version).ToListAsync(cancellationToken));
        return [.. rows.Select(row => new PlanVersion(row.Version, row.From, ParseTerms(row.Terms)))];
    }

    internal static PlanTerms ParseTerms(string terms) =>
        JsonSerializer.Deserialize(terms, StoreJson.Default.PlanTerms)!;

    private static PlanView ToView(PlanRow row) => new(row.Id, row.Version, ParseTerms(row.Terms), row.Revision);

    private static async Task<Result<PlanView, ManagementError>> PutAsync(
        Change change, string plan, PlanTerms terms, long? expected)
    {
        if (Check(plan, terms) is { } refusal) return refusal;
        var token = change.CancellationToken;
        var row = await change.Db.Plans.SingleOrDefaultAsync(each => each.Id == plan, token);
        if (expected is { } seen && row?.Revision != seen) return ManagementError.Outdated;
        if (row is null && await change.Db.Plans.CountAsync(token) >= PlansMax)
            return ManagementError.Limit($"At most {PlansMax} plans are allowed.");
        var text = JsonSerializer.Serialize(terms, StoreJson.Default.PlanTerms);
        return row?.Terms == text ? ToView(row) : await WriteAsync(change, plan, row, text);
    }

    private static async Task<PlanView> WriteAsync(Change change, string plan, PlanRow? row, string text)
    {
        change.Audit(row is null ? "plan.create" : "plan.change", $"plan/{plan}", row?.Terms, text);
        if (row is null) change.Db.Plans.Add(row = new PlanRow { Id = plan, Version = 0, Terms = text });
        (row.Version, row.Terms) = (row.Version + 1, text);
        change.Db.PlanVersions.Add(
            new PlanVersionRow { Plan = plan, Version = row.Version, From = change.Now, Terms = text });
        await TouchTenantsWithOverridesAsync(change, plan);
        change.AssignRevisions();
        return ToView(row);
    }

    // For a tenant with limit overrides, the feed sends the plan's limits merged with the overrides. A plan change must
    // therefore also give these tenants a new revision.
    private static async Task TouchTenantsWithOverridesAsync(Change change, string plan)
    {
        var rows = await change.Db.Tenants
            .Where(row => row.Plan == plan && row.Overrides != null && !row.IsRemoved)
            .ToListAsync(change.CancellationToken);
        foreach (var row in rows) change.Db.Entry(row).Property(each => each.Plan).IsModified = true;
    }

    private static ManagementError? Check(string plan, PlanTerms terms)
    {
        if (!IdentityNames.IsValid(plan))
            return ManagementError.Invalid("The plan name must be 1 to 64 characters from a-z, 0-9 and '-'.");
        var failures = PlanRules.Validate(terms);
        return failures.Count > 0 ? ManagementError.Invalid(string.Join(' ', failures)) : null;
    }
}

/// <summary>The current version of a plan.</summary>
/// <param name="Plan">The plan name.</param>
/// <param name="Version">The version number, starting at 1.</param>
/// <param name="Revision">The revision of the last change, used as the ETag.</param>
public sealed record PlanView(string Plan, int Version, PlanTerms Terms, long Revision);

/// <summary>One version in a plan's history.</summary>
/// <param name="Version">The version number, starting at 1.</param>
/// <param name="From">The time the version took effect.</param>
public sealed record PlanVersion(int Version, DateTimeOffset From, PlanTerms Terms);
