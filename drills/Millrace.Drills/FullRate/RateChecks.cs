using Millrace.Drills.Checkers;
using Millrace.Harness.Bills;
using Millrace.Harness.Running;
using static System.FormattableString;

namespace Millrace.Drills.FullRate;

/// <summary>The conditions under which a run passes.</summary>
internal static class RateChecks
{
    /// <summary>The name of the check that a lower rate would not change.</summary>
    public const string Size = "size";

    private const double SuccessMin = 0.999;
    private const double LatencyMillisecondsMax = 100;
    private const double StoreRequestsPerHitMax = 0.05;
    private const double RowsPerRequestMax = 0.2;
    private const double MegabytesMax = 1_000;
    private const double GrowthMax = 1.2;

    public static IEnumerable<CheckResult> CheckLoad(RateTimeline timeline, int changes)
    {
        var (offered, succeeded) = ((long)timeline.Rate * timeline.Seconds, timeline.Succeeded.Sum());
        var errors = string.Concat(timeline.Errors.Select(error => Invariant($"; {error.Key}: {error.Value:N0}")));
        yield return CheckResult.Expect(
            "responses", succeeded >= SuccessMin * offered,
            Invariant($"{succeeded:N0} of {offered:N0} succeeded ({(double)succeeded / offered:P3}), ")
                + Invariant($"of which {timeline.Hits:N0} were hits{errors}"));

        yield return CheckLatency(timeline, ..);

        var lastStart = timeline.Seconds * (1 - RateFaults.FaultShare);
        var late = timeline.Faults.Where(fault => fault.From > lastStart).Select(fault => fault.Name);
        yield return CheckResult.From("faults", timeline.Faults.Count, "each must last a tenth of the load", [.. late]);

        var conversions = (double)timeline.Conversions.Sum() / timeline.Seconds;
        yield return CheckResult.Expect(
            "conversions", Math.Round(conversions) >= RatePlan.ConversionsPerSecond,
            Invariant($"{conversions:0.0} photos were converted per second"));

        var wrong = timeline.Errors.Where(error => error.Key is ImageJudge.Stale or ImageJudge.Foreign);
        yield return CheckResult.From(
            "images", changes, Invariant($"{changes:N0} originals were replaced or deleted"),
            [.. wrong.Select(error => Invariant($"{error.Key}: {error.Value:N0}"))]);

        var thirds = timeline.EdgeMegabytes.Chunk((timeline.Seconds + 2) / 3).Select(third => third.Max()).ToList();
        yield return CheckResult.Expect(
            "memory", thirds[^1] <= GrowthMax * thirds[^2],
            $"an edge's peaks in the thirds of the run: {string.Join(", ", thirds.Select(Format))}");
        yield return CheckResult.Expect(
            Size, thirds.Max() <= MegabytesMax, $"an edge needs at most {Format(thirds.Max())}");

        static string Format(double? megabytes) => Invariant($"{megabytes:0} MB");
    }

    public static CheckResult CheckLatency(RateTimeline timeline, Range seconds)
    {
        var (median, slowest) = (timeline.GetHitLatency(0.5, seconds), timeline.GetHitLatency(0.99, seconds));
        return CheckResult.Expect(
            "latency", slowest < LatencyMillisecondsMax,
            Invariant($"the median of the hits is {median} ms, and the 99th percentile {slowest} ms"));
    }

    public static CheckResult CheckStoreRequests(double requests, int hits) => CheckResult.Expect(
        "store", requests < StoreRequestsPerHitMax * hits, Invariant($"{requests / hits:0.000} requests per hit"));

    /// <param name="isDesignLoad">A lower rate has fewer requests per row, and therefore no limit.</param>
    public static CheckResult CheckLedgerRows(double rows, double records, bool isDesignLoad)
    {
        var text = Invariant($"has caught up, with one row for every {records / rows:0.0} requests");
        return isDesignLoad
            ? CheckResult.Expect("ledger", rows <= RowsPerRequestMax * records, text)
            : new("ledger", CheckState.Measured, text, []);
    }

    /// <summary>Compares each invoice with what its tenant has received.</summary>
    public static CheckResult CheckInvoices(IReadOnlyDictionary<string, TenantBill> invoices, ImageClient client)
    {
        var interrupted = client.Interrupted.CountBy(tenant => tenant).ToDictionary();
        List<string> differences = [];
        for (var tenant = 0; tenant < client.Images.Length; tenant++)
        {
            var billed = invoices.GetValueOrDefault(BulkTenants.GetId(tenant)).Use;
            var (images, bytes) = (client.Images[tenant], client.Bytes[tenant]);
            var excess = billed.Results + billed.CacheHits - images;
            var isExact = excess == 0 && billed.BytesOut == bytes;
            if (isExact || (excess > 0 && excess <= interrupted.GetValueOrDefault(tenant))) continue;
            differences.Add(Invariant($"tenant {tenant} got {images} images and {bytes} B, but was billed {billed}"));
        }
        var text = Invariant($"{invoices.Count:N0} invoices, of which {differences.Count:N0} differ from the client's ")
            + Invariant($"counts; {client.Interrupted.Count:N0} requests were interrupted");
        return CheckResult.From("invoices", invoices.Count, text, differences);
    }
}
