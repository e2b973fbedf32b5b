namespace Millrace.Management.Store;

/// <summary>
/// An audit log entry. Database triggers make the table append-only, except that the values of an erased tenant's
/// entries can be cleared.
/// </summary>
internal sealed class AuditRow
{
    public required long Revision { get; set; }

    public required int Part { get; set; }

    public required DateTimeOffset At { get; set; }

    public required string Actor { get; set; }

    public required string Action { get; set; }

    public required string Subject { get; set; }

    /// <summary>The tenant that owns the affected resource, or null if there is none.</summary>
    public string? Tenant { get; set; }

    public string? Before { get; set; }

    public string? After { get; set; }
}
