using Millrace.Billing.Periods;
using Millrace.Billing.Sealing;
using Millrace.Billing.Sql;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Billing.Reconciling;

/// <summary>
/// Compares the sealed usage that invoices are based on with the usage ledger that tenants see. The comparison is
/// exact, by tenant, hour, lane and class.
/// </summary>
internal sealed class Reconciler(IObjectStore store, LedgerCoverage coverage, SealLog log, BillingOptions options)
{
    /// <summary>Reconciles a month. Unsealed hours are skipped and counted.</summary>
    /// <param name="tenants">
    /// Additional tenants to check, which may appear only in the ledger. Tenants with sealed usage are always checked.
    /// </param>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="UsageLedgerException">A usage ledger request failed.</exception>
    public async Task<Reconciliation> RunAsync(
        Period period, IEnumerable<string> tenants, CancellationToken cancellationToken)
    {
        await log.ReadAsync(cancellationToken);
        var seals = log.Seals.Where(seal => seal.Hour >= period.From && seal.Hour < period.Until)
            .Where(seal => !coverage.Excluded.Contains(seal.Hour))
            .Select(seal => new BilledSeal(seal.Number, seal.Hour, seal.Sums)).ToList();
        using var engine = new DuckDbEngine(options);
        var reading = new SealedUsageReader(store, engine, options);
        engine.CreateSumsView("sums", await reading.DownloadAsync(seals.Select(seal => seal.Sums), cancellationToken));
        var raw = engine.Query(DuckDbEngine.LoadSql("hours-used"), row => (
            Place: new ReconciledKey(
                row.GetString(0), DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1)), (Lane)row.GetInt32(2),
                (UsageClass)row.GetInt32(3)),
            Sums: new ReconciledTotals(
                row.GetInt64(4), row.GetInt64(5), row.GetInt64(6), row.GetInt64(7), row.GetInt64(8))));
        var differences = new List<UsageDifference>();
        var answers = 0L;
        var asked = new HashSet<string>(StringComparer.Ordinal);
        foreach (var ofTenant in raw.GroupBy(row => row.Place.Tenant))
        {
            asked.Add(ofTenant.Key);
            var sums = ofTenant.ToDictionary(row => row.Place, row => row.Sums);
            answers += sums.Values.Sum(each => each.Answers);
            await CompareAsync(period, ofTenant.Key, sums, differences, cancellationToken);
        }
        foreach (var tenant in tenants.Where(asked.Add))
            await CompareAsync(period, tenant, [], differences, cancellationToken);
        reading.Remove(seals);
        var hours = (int)(period.Until - period.From).TotalHours - seals.Select(seal => seal.Hour).Distinct().Count()
            - coverage.Excluded.Count;
        return new Reconciliation(asked.Count, answers, hours, differences);
    }

    private async Task CompareAsync(
        Period period, string tenant, Dictionary<ReconciledKey, ReconciledTotals> raw,
        List<UsageDifference> differences,
        CancellationToken cancellationToken)
    {
        var ledgerTotals = new Dictionary<ReconciledKey, ReconciledTotals>();
        await foreach (var sum in coverage.Ledgers.ToAsyncEnumerable().SelectMany(
            ledger => ledger.ReadAsync(tenant, period.From, period.Until, cancellationToken)))
        {
            var hour = Inventory.TruncateToHour(sum.Minute);
            if (!log.IsSealed(hour) || coverage.Excluded.Contains(hour)) continue;
            var place = new ReconciledKey(tenant, hour, sum.Lane, sum.Class);
            ledgerTotals[place] = ledgerTotals.GetValueOrDefault(place, ReconciledTotals.None).Add(sum);
        }
        differences.AddRange(raw.Keys.Union(ledgerTotals.Keys).OrderBy(place => place.Hour).ThenBy(place => place.Lane)
            .ThenBy(place => place.Class)
            .Select(place => new UsageDifference(
                place, raw.GetValueOrDefault(place, ReconciledTotals.None),
                ledgerTotals.GetValueOrDefault(place, ReconciledTotals.None)))
            .Where(difference => difference.Raw != difference.Ledger));
    }
}

/// <summary>The grouping key by which usage is compared.</summary>
internal sealed record ReconciledKey(string Tenant, DateTimeOffset Hour, Lane Lane, UsageClass Class);

/// <summary>The usage totals for one <see cref="ReconciledKey"/>.</summary>
internal sealed record ReconciledTotals(long Answers, long Billable, long BytesIn, long BytesOut, long Pixels)
{
    /// <summary>Totals with all values set to zero.</summary>
    public static ReconciledTotals None { get; } = new(0, 0, 0, 0, 0);

    /// <summary>Returns a copy with one minute of ledger usage added.</summary>
    public ReconciledTotals Add(UsageSum sum) => new(
        Answers + sum.Answers, Billable + sum.Billable, BytesIn + sum.BytesIn, BytesOut + sum.BytesOut,
        Pixels + sum.Pixels);
}

/// <summary>A mismatch between the sealed usage and the usage ledger.</summary>
internal sealed record UsageDifference(ReconciledKey Place, ReconciledTotals Raw, ReconciledTotals Ledger)
{
    public override string ToString() => FormattableString.Invariant(
        $"{Place.Tenant}, {Place.Hour.UtcDateTime:yyyy-MM-dd'T'HH}Z, {Place.Lane.Name()}, {Place.Class}: ")
        + $"raw {FormatTotals(Raw)}, ledger {FormatTotals(Ledger)}";

    private static string FormatTotals(ReconciledTotals sums) => FormattableString.Invariant(
        $"{sums.Answers} responses, {sums.Billable} billable, {sums.BytesIn} B in, {sums.BytesOut} B out, ")
        + FormattableString.Invariant($"{sums.Pixels} pixels");
}

/// <summary>The result of a reconciliation.</summary>
/// <param name="Tenants">Number of tenants compared.</param>
/// <param name="Answers">Number of responses in the sealed hours.</param>
/// <param name="HoursOpen">Number of hours that were skipped because they are not sealed.</param>
/// <param name="Differences">The mismatches, by tenant and hour. Empty if both sources agree.</param>
internal sealed record Reconciliation(
    int Tenants, long Answers, int HoursOpen, IReadOnlyList<UsageDifference> Differences);
