namespace Millrace.Client;

/// <summary>
/// Identifies a history of originals. While it stays the same, an original that is gone was deleted or replaced on
/// purpose, so a mirror can discard its copy.
/// </summary>
/// <param name="Tenant">The ID of the tenant that owns the originals.</param>
/// <param name="Id">Changes when a backup is restored.</param>
public sealed record OriginalsHistory(string Tenant, string Id);
