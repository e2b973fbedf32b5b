using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Management.Plans;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Manages the lifecycle, plan and limit overrides of tenants.</summary>
public sealed class TenantRepository
{
    /// <summary>The maximum number of tenants that can be created in one transaction.</summary>
    public const int ImportMax = 1_000;

    /// <summary>The maximum page size.</summary>
    public const int PageMax = 1_000;

    private const int NameMax = 200;
    private const int IdLength = 22;
    private const string IdAlphabet = "abcdefghijklmnopqrstuvwxyz0123456789";

    private readonly ChangeLog _changes;
    private readonly DatabaseConnector _database;

    internal TenantRepository(ChangeLog changes, DatabaseConnector database) =>
        (_changes, _database) = (changes, database);

    /// <summary>Returns whether a text has the form of a generated tenant ID.</summary>
    public static bool IsId(string text) =>
        text.StartsWith(TenantFilter.IdPrefix, StringComparison.Ordinal)
        && text[TenantFilter.IdPrefix.Length..] is { Length: IdLength } random
        && random.All(IdAlphabet.Contains);

    /// <summary>Creates tenants in a single transaction.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    /// <param name="tenants">Between 1 and <see cref="ImportMax"/> tenants.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<IReadOnlyList<TenantView>, ManagementError>> CreateAsync(
        string actor, IReadOnlyList<NewTenant> tenants, CancellationToken cancellationToken) =>
        _changes.RunAsync<IReadOnlyList<TenantView>>(
            actor, change => CreateAsync(change, tenants), cancellationToken);

    /// <summary>Creates a tenant, or returns the one that its idempotency key has created.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<TenantView, ManagementError>> CreateAsync(
        string actor, NewTenant tenant, CancellationToken cancellationToken) =>
        _changes.RunAsync<TenantView>(actor, change => CreateOnceAsync(change, tenant), cancellationToken);

    /// <summary>Updates a tenant's name, plan, limit overrides or allowed regions.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    /// <param name="update">The new values. Null properties are left unchanged.</param>
    /// <param name="expected">The expected current revision, or null to skip the concurrency check.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<TenantView, ManagementError>> UpdateAsync(
        string actor, string tenant, TenantChange update, long? expected, CancellationToken cancellationToken) =>
        EditAsync(actor, tenant, expected, (change, row) => ApplyAsync(change, row, update), cancellationToken);

    /// <summary>Suspends a tenant, so that its requests are rejected until it is resumed.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<TenantView, ManagementError>> SuspendAsync(
        string actor, string tenant, long? expected, CancellationToken cancellationToken) =>
        SetStateAsync(actor, "tenant.suspend", tenant, expected, TenantState.Suspended, cancellationToken);

    /// <summary>
    /// Resumes a suspended tenant, or restores a deleted tenant to its previous state during the grace period.
    /// </summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<TenantView, ManagementError>> ResumeAsync(
        string actor, string tenant, long? expected, CancellationToken cancellationToken) =>
        SetStateAsync(actor, "tenant.resume", tenant, expected, TenantState.Active, cancellationToken);

    /// <summary>
    /// Marks a tenant as deleted, so that its keys are treated as unknown. The tenant can be restored until the grace
    /// period ends, after which its name, keys and secrets are purged. Idempotent.
    /// </summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<Result<TenantView, ManagementError>> DeleteAsync(
        string actor, string tenant, long? expected, CancellationToken cancellationToken) =>
        SetStateAsync(actor, "tenant.delete", tenant, expected, TenantState.Deleted, cancellationToken);

    /// <summary>Returns a tenant that has not been purged.</summary>
    public async Task<Result<TenantView, ManagementError>> FindAsync(string tenant, CancellationToken cancellationToken)
    {
        var found = await _database.ReadAsync(db => db.Tenants.AsNoTracking()
            .SingleOrDefaultAsync(row => row.Id == tenant && !row.IsRemoved, cancellationToken));
        return found is null ? ManagementError.NotFound("tenant") : ToView(found);
    }

    /// <summary>Lists tenants, ordered by ID.</summary>
    /// <param name="after">The last ID of the previous page, or null for the first page.</param>
    /// <param name="limit">The page size, from 1 to <see cref="PageMax"/>.</param>
    /// <param name="state">The state to filter by, or null for all states.</param>
    public Task<IReadOnlyList<TenantView>> ListAsync(
        string? after, int limit, TenantState? state, CancellationToken cancellationToken) =>
        SearchAsync(after, limit, new TenantFilter { State = state }, cancellationToken);

    /// <summary>Lists the tenants that match a filter, like <see cref="ListAsync"/>.</summary>
    public async Task<IReadOnlyList<TenantView>> SearchAsync(
        string? after, int limit, TenantFilter filter, CancellationToken cancellationToken)
    {
        var page = await _database.ReadAsync(
            db => filter.Apply(db, after).Take(Math.Clamp(limit, 1, PageMax)).ToListAsync(cancellationToken));
        return [.. page.Select(ToView)];
    }

    /// <summary>Lists a tenant's plan assignments, oldest first. Billing is based on this history.</summary>
    public async Task<IReadOnlyList<TenantPlan>> ListPlanHistoryAsync(
        string tenant, CancellationToken cancellationToken)
    {
        var rows = await _database.ReadAsync(db => db.TenantPlans.AsNoTracking()
            .Where(row => row.Tenant == tenant).OrderBy(row => row.Revision).ToListAsync(cancellationToken));
        return [.. rows.Select(row => new TenantPlan(row.From, row.Plan))];
    }

    internal static TenantView ToView(TenantRow row) => new(
        row.Id, row.Name, row.State, row.Plan,
        row.Overrides is null ? null : JsonSerializer.Deserialize(row.Overrides, StoreJson.Default.LimitOverrides),
        row.CreatedAt, row.DeletedAt, row.Revision)
    {
        Regions = row.GetRegions(),
    };

    internal Task<Result<TenantView, ManagementError>> EditAsync(
        string actor, string tenant, long? expected, Func<Change, TenantRow, Task<ManagementError?>> edit,
        CancellationToken cancellationToken) =>
        _changes.RunAsync<TenantView>(
            actor,
            async change =>
            {
                var row = await change.Db.Tenants.SingleOrDefaultAsync(
                    each => each.Id == tenant && !each.IsRemoved, change.CancellationToken);
                if (row is null) return ManagementError.NotFound("tenant");
                if (expected is { } seen && row.Revision != seen) return ManagementError.Outdated;
                if (await edit(change, row) is { } refusal) return refusal;
                if (change.IsAudited) change.AssignRevisions();
                return ToView(row);
            },
            cancellationToken);

    private static string NewId() => TenantFilter.IdPrefix + RandomNumberGenerator.GetString(IdAlphabet, IdLength);

    private static async Task<Result<TenantView, ManagementError>> CreateOnceAsync(Change change, NewTenant tenant)
    {
        if (await TenantCreation.FindAsync(change, tenant) is { } earlier) return earlier;
        var outcome = await CreateAsync(change, [tenant]);
        return outcome.IsSuccess ? outcome.Value[0] : outcome.Error;
    }

    private static async Task<Result<IReadOnlyList<TenantView>, ManagementError>> CreateAsync(
        Change change, IReadOnlyList<NewTenant> tenants)
    {
        if (tenants.Count is < 1 or > ImportMax)
            return ManagementError.Invalid($"Between 1 and {ImportMax} tenants can be created at a time.");
        var plans = await change.Db.Plans.Select(row => row.Id).ToListAsync(change.CancellationToken);
        var rows = new List<TenantRow>();
        foreach (var tenant in tenants)
        {
            if (CheckName(tenant.Name) is { } wrong) return wrong;
            if (!plans.Contains(tenant.Plan))
                return ManagementError.Invalid($"The plan '{tenant.Plan}' does not exist.");
            if (await CheckIdAsync(change, tenant.Id) is { } unusable) return unusable;
            rows.Add(new TenantRow
            {
                Id = tenant.Id ?? NewId(),
                Name = tenant.Name,
                State = TenantState.Active,
                Plan = tenant.Plan,
                CreatedAt = change.Now,
            });
            TenantCreation.Mark(rows[^1], tenant);
            if (await AllowedRegions.SetAsync(change, rows[^1], tenant.Regions) is { } unknown) return unknown;
        }
        foreach (var row in rows) Add(change, row);
        change.AssignRevisions();
        return rows.ConvertAll(ToView);
    }

    // The ID of an erased tenant is not available either, because its billing history remains.
    private static async Task<ManagementError?> CheckIdAsync(Change change, string? id)
    {
        if (id is null) return null;
        if (!IsId(id))
            return ManagementError.Invalid($"A tenant ID must be 't-' and {IdLength} lowercase letters or digits.");
        return await change.Db.Tenants.AnyAsync(row => row.Id == id, change.CancellationToken)
            ? ManagementError.Conflict($"The tenant {id} already exists or has been erased.")
            : null;
    }

    private static void Add(Change change, TenantRow row)
    {
        change.Db.Tenants.Add(row);
        RecordPlanAssignment(change, row);
        var after = $"{row.Name}, plan {row.Plan}{AllowedRegions.FormatForAudit(row)}";
        change.Audit("tenant.create", $"tenant/{row.Id}", null, after);
    }

    private static void RecordPlanAssignment(Change change, TenantRow row) =>
        change.Db.TenantPlans.Add(new TenantPlanRow
        {
            Tenant = row.Id,
            Revision = change.Revision,
            From = change.Now,
            Plan = row.Plan,
        });

    private static async Task<ManagementError?> ApplyAsync(Change change, TenantRow row, TenantChange update)
    {
        if (row.State == TenantState.Deleted)
            return ManagementError.Conflict("The tenant is pending deletion. Restore it with :resume first.");
        if (update.Name is { } name && CheckName(name) is { } wrong) return wrong;
        var plan = update.Plan ?? row.Plan;
        var planRow = await change.Db.Plans.AsNoTracking().SingleOrDefaultAsync(
            each => each.Id == plan, change.CancellationToken);
        if (planRow is null) return ManagementError.Invalid($"The plan '{plan}' does not exist.");
        var limits = (update.Overrides ?? LimitOverrides.None).ApplyTo(PlanRepository.ParseTerms(planRow.Terms).Limits);
        if (PlanRules.Validate(limits) is { Count: > 0 } failures)
            return ManagementError.Invalid(string.Join(' ', failures));
        return await SetAsync(change, row, update, plan);
    }

    private static async Task<ManagementError?> SetAsync(Change change, TenantRow row, TenantChange update, string plan)
    {
        var before = FormatForAudit(row);
        if (await AllowedRegions.SetAsync(change, row, update.Regions ?? row.GetRegions()) is { } unknown)
            return unknown;
        var hasMoved = plan != row.Plan;
        (row.Name, row.Plan) = (update.Name ?? row.Name, plan);
        if (update.Overrides is { } overrides)
        {
            row.Overrides = overrides == LimitOverrides.None
                ? null
                : JsonSerializer.Serialize(overrides, StoreJson.Default.LimitOverrides);
        }
        var after = FormatForAudit(row);
        if (before == after) return null;
        if (hasMoved) RecordPlanAssignment(change, row);
        change.Audit("tenant.change", $"tenant/{row.Id}", before, after);
        return null;
    }

    private static string FormatForAudit(TenantRow row) =>
        $"{row.Name}, plan {row.Plan}, {row.Overrides ?? "no exceptions"}{AllowedRegions.FormatForAudit(row)}";

    private Task<Result<TenantView, ManagementError>> SetStateAsync(
        string actor, string action, string tenant, long? expected, TenantState state,
        CancellationToken cancellationToken) =>
        EditAsync(
            actor, tenant, expected,
            (change, row) =>
            {
                if (row.State == state) return Task.FromResult<ManagementError?>(null);
                if (row.State == TenantState.Deleted && state == TenantState.Suspended)
                {
                    return Task.FromResult<ManagementError?>(
                        ManagementError.Conflict("The tenant is pending deletion. Restore it with :resume first."));
                }
                var before = row.State;
                ApplyState(row, state, change.Now);
                change.Audit(action, $"tenant/{row.Id}", before.ToString(), row.State.ToString());
                return Task.FromResult<ManagementError?>(null);
            },
            cancellationToken);

    // A restored tenant returns to its previous state, so deleting and restoring a tenant does not lift a suspension.
    private static void ApplyState(TenantRow row, TenantState state, DateTimeOffset now)
    {
        var wasDeleted = row.State == TenantState.Deleted;
        if (state == TenantState.Deleted) (row.WasSuspended, row.DeletedAt) = (row.State == TenantState.Suspended, now);
        else row.DeletedAt = null;
        row.State = wasDeleted && row.WasSuspended ? TenantState.Suspended : state;
    }

    private static ManagementError? CheckName(string name) => PlainText.IsValid(name, NameMax) && name.Trim().Length > 0
        ? null
        : ManagementError.Invalid($"The tenant name must have 1 to {NameMax} characters and no control characters.");
}
