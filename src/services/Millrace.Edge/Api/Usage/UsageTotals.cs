using System.Runtime.CompilerServices;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Edge.Api.Usage;

/// <summary>
/// Computes the total usage of all tenants by reading every ledger row and keeping one total per period, lane and class
/// in memory.
/// </summary>
internal sealed class UsageTotals(IUsageRows rows)
{
    /// <summary>Returns the maximum range of one query.</summary>
    public static TimeSpan GetMaxRange(UsageGranularity granularity) =>
        granularity == UsageGranularity.Minute ? TimeSpan.FromHours(1) : TimeSpan.FromDays(1);

    /// <summary>Returns the totals for each period, with an empty tenant.</summary>
    public async IAsyncEnumerable<IReadOnlyList<UsageSum>> ReadAsync(
        UsageQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var (from, until) in query.GetChunks())
        {
            var sums = await SumAsync(query.Granularity, from, until, cancellationToken);
            foreach (var period in sums.GroupBy(sum => sum.Key.At)) yield return [.. period.Select(sum => sum.Value)];
        }
    }

    private async Task<SortedDictionary<(DateTimeOffset At, Lane, UsageClass), UsageSum>> SumAsync(
        UsageGranularity granularity, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken)
    {
        var sums = new SortedDictionary<(DateTimeOffset At, Lane, UsageClass), UsageSum>();
        await foreach (var row in rows.ReadRowsAsync(null, from, until, cancellationToken))
        {
            var at = UsagePeriods.Floor(row.Sum.Minute, granularity.Length());
            var key = (at, row.Sum.Lane, row.Sum.Class);
            sums[key] = sums.TryGetValue(key, out var known)
                ? UsagePeriods.Add(known, row.Sum)
                : row.Sum with { Tenant = "", Minute = at };
        }
        return sums;
    }
}
