namespace Millrace.Core.Identity;

/// <summary>Provides the tenant settings replicated from the management service. Thread-safe.</summary>
public interface ITenantDirectory
{
    /// <summary>
    /// The time since the local data was last known to be complete. Null while replication is behind, in which case a
    /// missing item may simply not have arrived yet.
    /// </summary>
    TimeSpan? TimeSinceSync { get; }

    /// <summary>
    /// Returns a tenant's optional settings, or null if the tenant has none, is deleted or is unknown.
    /// </summary>
    TenantExtras? GetExtras(string tenant);

    /// <summary>Returns the IDs of the tenants that have a budget.</summary>
    IEnumerable<string> ListBudgeted();
}
