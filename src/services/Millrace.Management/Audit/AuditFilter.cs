using Millrace.Management.Store;

namespace Millrace.Management.Audit;

/// <summary>Criteria for selecting audit log entries. Null properties are ignored.</summary>
public sealed record AuditFilter
{
    /// <summary>The affected resource, for example <c>key/key_…</c>.</summary>
    public string? Subject { get; init; }

    /// <summary>A tenant ID. Matches changes to the tenant, its keys and its settings.</summary>
    public string? Tenant { get; init; }

    /// <summary>The operator or API key that made the change.</summary>
    public string? Actor { get; init; }

    /// <summary>The action, for example <c>key.revoke</c>.</summary>
    public string? Action { get; init; }

    /// <summary>The start of the time range (inclusive).</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>The end of the time range (exclusive).</summary>
    public DateTimeOffset? Until { get; init; }

    internal IQueryable<AuditRow> Apply(IQueryable<AuditRow> rows)
    {
        if (Subject is not null) rows = rows.Where(row => row.Subject == Subject);
        if (Tenant is not null) rows = rows.Where(row => row.Tenant == Tenant);
        if (Actor is not null) rows = rows.Where(row => row.Actor == Actor);
        if (Action is not null) rows = rows.Where(row => row.Action == Action);
        if (From is { } from) rows = rows.Where(row => row.At >= from);
        if (Until is { } until) rows = rows.Where(row => row.At < until);
        return rows;
    }
}
