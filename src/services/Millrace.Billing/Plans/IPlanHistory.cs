namespace Millrace.Billing.Plans;

/// <summary>
/// The history of each tenant's plans and prices. Past entries are immutable: a change applies only from the time at
/// which it was made.
/// </summary>
public interface IPlanHistory
{
    /// <summary>
    /// Returns all plan periods that overlap a time range, ordered by tenant (ordinal comparison) and then by time. The
    /// periods of one tenant do not overlap.
    /// </summary>
    /// <param name="from">Start of the range (inclusive).</param>
    /// <param name="until">End of the range (exclusive).</param>
    /// <exception cref="IOException">The history could not be read.</exception>
    /// <exception cref="InvalidDataException">The history contains invalid data.</exception>
    IAsyncEnumerable<PlanPeriod> ReadAsync(
        DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken);

    /// <summary>Like <see cref="ReadAsync"/>, but returns the plan periods of one tenant.</summary>
    IAsyncEnumerable<PlanPeriod> ReadTenantAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        ReadAsync(from, until, cancellationToken).Where(planPeriod => planPeriod.Tenant == tenant);
}
