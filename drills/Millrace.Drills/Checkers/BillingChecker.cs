using System.Globalization;
using Millrace.Drills.History;
using Millrace.Harness.Bills;

namespace Millrace.Drills.Checkers;

/// <summary>
/// J6: each tenant's invoice matches the results that it received, and billing again produces identical bytes. The
/// usage ledger has the same results, but may also count the source bytes of rejected requests. A request with an
/// unknown result may be billed once. Usage that was declared lost need not be billed, but may be in the ledger.
/// </summary>
internal static class BillingChecker
{
    /// <param name="hasLedger">Whether the region has a usage ledger, which must agree with the invoices.</param>
    public static CheckResult Check(HistoryIndex facts, bool hasLedger = true)
    {
        var told = facts.GetEntries(Operation.Bill).Concat(facts.GetEntries(Operation.Ledger)).ToList();
        if (told.Count == 0) return CheckResult.From("J6", 0, "this drill does not run billing", []);
        var counts = Counts(facts);
        var bills = told.Where(entry => entry.F == Operation.Bill && HistoryIndex.IsOk(entry)).ToLookup(
            bill => bill.Tenant);
        List<string> violations =
        [
            .. told.Where(entry => !HistoryIndex.IsOk(entry)).Select(entry => $"billing failed: {entry.Error}"),
            .. bills.SelectMany(runs => runs).Where(bill => !GetCount(counts, bill.Tenant).Matches(GetUsage(bill)))
                .Select(bill => $"{bill.Tenant}: billed {GetUsage(bill)}; {GetCount(counts, bill.Tenant)}"),
            .. bills.Where(runs => runs.Select(bill => bill.Sha256).Distinct().Count() > 1)
                .Select(runs => $"{runs.Key}: the second billing run produced a different invoice"),
            .. counts.Where(count => count.Value.Received.Results > count.Value.PossiblyLost.Results)
                .Where(count => !bills.Contains(count.Key)).Select(count => $"{count.Key}: {count.Value}; no invoice"),
            .. hasLedger ? FindLedgerViolations(facts, counts, bills) : [],
        ];
        return CheckResult.From("J6", told.Count, Text(counts, bills, violations.Count), violations);
    }

    /// <summary>Like <see cref="Check"/>, but a conversion that got an error response must not be billed.</summary>
    public static CheckResult CheckStrictly(HistoryIndex facts, bool hasLedger = true)
    {
        var entries = facts.Entries.Select(entry =>
            entry is { F: Operation.Convert, Type: EntryType.Info, Status: not "0" }
                ? entry with { Type = EntryType.Fail }
                : entry);
        return Check(new HistoryIndex([.. entries]), hasLedger) with { Judge = "strict J6" };
    }

    /// <summary>Computes each tenant's client-side usage count.</summary>
    public static IReadOnlyDictionary<string, ClientUsageCount> Counts(HistoryIndex facts)
    {
        var counts = new Dictionary<string, ClientUsageCount>();
        var losses = Losses(facts);
        foreach (var entry in facts.GetEntries(Operation.Convert).Where(HistoryIndex.IsOk))
        {
            if (entry.CacheHits > 0) GetOrAddCount(counts, entry).AddCacheHit();
            else GetOrAddCount(counts, entry).AddReceived(entry.BytesIn, entry.BytesOut);
            if (losses.Exists(loss => entry.TNs >= loss.FromNs && entry.TNs <= loss.ToNs))
                GetOrAddCount(counts, entry).AddPossiblyLost(entry.BytesIn, entry.BytesOut);
        }
        var results = facts.GetEntries(Operation.Result).Where(HistoryIndex.IsOk).ToLookup(entry => entry.JobId);
        foreach (var promise in facts.Accepted.Values)
        {
            GetOrAddCount(counts, promise).AddReceived(
                promise.BytesIn, results[promise.JobId].FirstOrDefault()?.BytesOut ?? 0);
        }
        var unsure = facts.GetEntries(Operation.Convert).Where(entry => entry.Type is EntryType.Info);
        foreach (var open in facts.Uncertain.Concat(unsure)) GetOrAddCount(counts, open).AddUncertain(open.BytesIn);
        return counts;
    }

    private static ClientUsageCount GetOrAddCount(Dictionary<string, ClientUsageCount> counts, HistoryEntry entry)
    {
        if (!counts.TryGetValue(entry.Tenant, out var count)) counts[entry.Tenant] = count = new ClientUsageCount();
        return count;
    }

    private static IEnumerable<string> FindLedgerViolations(
        HistoryIndex facts, IReadOnlyDictionary<string, ClientUsageCount> counts, ILookup<string, HistoryEntry> bills)
    {
        var isLost = facts.GetEntries(Operation.Loss).Any();
        var ledger = facts.GetEntries(Operation.Ledger).ToDictionary(entry => entry.Tenant, GetUsage);
        foreach (var tenant in bills.Select(runs => runs.Key).Union(ledger.Keys))
        {
            var (told, billed) = (ledger.GetValueOrDefault(tenant), bills[tenant].Select(GetUsage).FirstOrDefault());
            var count = GetCount(counts, tenant);
            var fits = isLost
                ? IsBetween(billed.Results, told.Results, count.Received.Results + count.Uncertain.Results)
                : told with { BytesIn = billed.BytesIn } == billed && told.BytesIn >= billed.BytesIn;
            if (!fits) yield return $"{tenant}: the ledger has {told}, but the invoice has {billed}; {count}";
        }
    }

    private static bool IsBetween(long least, long number, long most) => number >= least && number <= most;

    private static List<(long FromNs, long ToNs)> Losses(HistoryIndex facts)
    {
        // The client receives a response shortly after its usage record is created.
        const long blurNs = 1_000_000_000;
        var from = facts.GetEntries(Operation.Loss).Where(entry => entry.Type is EntryType.Invoke);
        var to = facts.GetEntries(Operation.Loss).Where(HistoryIndex.IsOk).ToDictionary(
            entry => entry.Key, entry => entry.TNs);
        return [.. from.Where(entry => to.ContainsKey(entry.Key))
            .Select(entry => (entry.TNs - blurNs, to[entry.Key] + blurNs))];
    }

    private static ClientUsageCount GetCount(IReadOnlyDictionary<string, ClientUsageCount> counts, string tenant) =>
        counts.GetValueOrDefault(tenant) ?? new ClientUsageCount();

    private static BilledUsage GetUsage(HistoryEntry entry) =>
        new(entry.Units, entry.BytesIn, entry.BytesOut, entry.CacheHits);

    private static string Text(
        IReadOnlyDictionary<string, ClientUsageCount> counts, ILookup<string, HistoryEntry> bills, int wrong)
    {
        var billed = bills.Sum(runs => runs.First().Units);
        var (given, doubtful, lost) = (
            counts.Values.Sum(count => count.Received.Results), counts.Values.Sum(count => count.Uncertain.Results),
            counts.Values.Sum(count => count.PossiblyLost.Results));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{billed} results billed to {bills.Count} tenants; {given} received, {doubtful} uncertain, {lost} "
            + $"possibly lost; {wrong} violations");
    }
}
