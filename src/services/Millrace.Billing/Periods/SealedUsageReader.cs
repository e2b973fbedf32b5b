using System.Data.Common;
using Millrace.Billing.Rating;
using Millrace.Billing.Raw;
using Millrace.Billing.Sql;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Periods;

/// <summary>Reads sealed usage totals and aggregates them by tenant and plan period.</summary>
internal sealed class SealedUsageReader(IObjectStore store, DuckDbEngine engine, BillingOptions options)
{
    /// <summary>The plan period index for usage that is not covered by any plan.</summary>
    public const int NoPlanPeriod = -1;

    private readonly StagingArea _staging = new(store, options);

    /// <summary>Returns the usage by tenant and plan period index. Tenants without usage are omitted.</summary>
    /// <param name="planPeriods">The plan periods of the month that contains the sealed hours.</param>
    /// <exception cref="InvalidDataException">A totals file is missing or was modified.</exception>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public async Task<Dictionary<string, SortedDictionary<int, UsedUnits>>> ReadAsync(
        IEnumerable<BilledSeal> seals, IReadOnlyList<FrozenPlanPeriod> planPeriods, CancellationToken cancellationToken)
    {
        var paths = await DownloadAsync(seals.Select(seal => seal.Sums), cancellationToken);
        engine.CreateSumsView("sums", paths);
        engine.CreateTable(
            "periods", "tenant VARCHAR, period INTEGER, from_ms BIGINT, until_ms BIGINT",
            GetEffectiveRanges(planPeriods),
            (row, span) => row.AppendValue(span.Tenant).AppendValue(span.PlanPeriod).AppendValue(span.From)
                .AppendValue(span.Until));
        var used = new Dictionary<string, SortedDictionary<int, UsedUnits>>(StringComparer.Ordinal);
        foreach (var (tenant, planPeriod, add) in engine.Query(DuckDbEngine.LoadSql("month-usage"), ReadRow))
        {
            if (!used.TryGetValue(tenant, out var ofTenant)) used[tenant] = ofTenant = [];
            ofTenant[planPeriod] = add(ofTenant.GetValueOrDefault(planPeriod, UsedUnits.None));
        }
        return used;
    }

    /// <summary>Downloads totals files to the local disk.</summary>
    /// <returns>
    /// The file paths. Duplicates are intentional and must be counted twice, because the totals of a late seal can be
    /// identical to those of an earlier seal.
    /// </returns>
    public async Task<IReadOnlyList<string>> DownloadAsync(
        IEnumerable<string?> sums, CancellationToken cancellationToken)
    {
        var downloads = sums.OfType<string>().Select(hash => (BillingKeys.Sums(hash), hash)).ToList();
        var staged = await _staging.DownloadAsync(downloads, null, cancellationToken);
        if (staged.FirstOrDefault(each => each.Fault is not null) is { } broken)
            throw new InvalidDataException(broken.Fault);
        return [.. staged.Select(each => each.Path!)];
    }

    /// <summary>Deletes the downloaded totals files of the specified seals.</summary>
    public void Remove(IEnumerable<BilledSeal> seals) =>
        _staging.Remove(seals.Select(seal => seal.Sums).OfType<string>());

    /// <summary>Returns the time range, in Unix milliseconds, whose usage belongs to each plan period.</summary>
    /// <remarks>
    /// Usage in the gap between two plan periods is assigned to the earlier period, because edges learn of the end of a
    /// plan with a short delay. The first period is extended back to the start of its hour, because that hour may have
    /// been aggregated before the plan was known.
    /// </remarks>
    public static IEnumerable<(string Tenant, int PlanPeriod, long From, long Until)> GetEffectiveRanges(
        IReadOnlyList<FrozenPlanPeriod> planPeriods)
    {
        for (var i = 0; i < planPeriods.Count; i++)
        {
            var isFirst = i == 0 || planPeriods[i - 1].Tenant != planPeriods[i].Tenant;
            var isLast = i + 1 == planPeriods.Count || planPeriods[i + 1].Tenant != planPeriods[i].Tenant;
            var from = planPeriods[i].From.ToUnixTimeMilliseconds();
            yield return (
                planPeriods[i].Tenant, i, isFirst ? from / 3_600_000 * 3_600_000 : from,
                isLast ? long.MaxValue : planPeriods[i + 1].From.ToUnixTimeMilliseconds());
        }
    }

    private static (string Tenant, int PlanPeriod, Func<UsedUnits, UsedUnits> Add) ReadRow(DbDataReader row)
    {
        var (@class, answers, results) = ((UsageClass)row.GetInt32(2), row.GetInt64(3), row.GetInt64(4));
        var (pixels, bytesIn, bytesOut) = (row.GetInt64(5), row.GetInt64(6), row.GetInt64(7));
        return (
            row.GetString(0), row.GetInt32(1),
            used => used.Add(@class, answers, results, pixels, bytesIn, bytesOut));
    }
}
