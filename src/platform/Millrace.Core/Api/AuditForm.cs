using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>An audit log entry in an API response.</summary>
public sealed record AuditForm
{
    [Description("Time of the change.")]
    public required DateTimeOffset At { get; init; }

    [Description("The caller who made the change, in the form token:NAME, oidc:SUBJECT or key:ID.")]
    public required string Actor { get; init; }

    [Description("Name of the OIDC user or the API key that made the change. Omitted if there is none.")]
    public string? ActorName { get; init; }

    [Description("ID of the tenant that the change concerns. Omitted if there is none.")]
    public string? Tenant { get; init; }

    [Description("The tenant's current name. Omitted if the tenant has been erased.")]
    public string? TenantName { get; init; }

    [Description("Name of the affected API key. Omitted for other resources.")]
    public string? SubjectName { get; init; }

    [Description("Action performed, for example key.revoke.")]
    public required string Action { get; init; }

    [Description("Affected resource, for example key/ID.")]
    public required string Subject { get; init; }

    [Description("Value before the change. Omitted if there was none.")]
    public string? Before { get; init; }

    [Description("Value after the change. Omitted if there is none.")]
    public string? After { get; init; }
}
