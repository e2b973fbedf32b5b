using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Demo;
using Millrace.Engines.Seaweed;
using Millrace.Harness.Bills;
using Millrace.Harness.Running;
using static System.FormattableString;

namespace Millrace.Drills.FullRate;

/// <summary>Warms a region, offers the load while faults occur, and bills the month.</summary>
internal sealed class FullRateRun(
    RatePlan plan, RunningRegion region, SeaweedServer store, string folder, TimeProvider time)
{
    // The time in which the edges compile their code and fill their memory caches.
    private const int RampSeconds = 30;

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(15);

    private readonly List<CheckResult> _results = [];

    /// <summary>The checks so far, which remain available if a later step fails.</summary>
    public IReadOnlyList<CheckResult> Results => _results;

    // The metrics of the edge that is killed are lost.
    private IEnumerable<RoleProcess> Survivors => region.Edges.SkipLast(1);

    /// <exception cref="InvalidOperationException">A step could not be completed.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (judge, month) = (new ImageJudge(time), time.GetUtcNow());
        using var client = new ImageClient(plan.Tenants, judge);
        using var load = new RateLoad(plan, client, judge, time) { Edges = region.Edges };
        using var meter = new RateMeter(region, store, time);
        await WarmAsync(load, meter, cancellationToken);
        var (rows, records) = await ReadLedgerAsync(meter, cancellationToken);

        Console.Out.WriteLine($"offering {plan.Rate:N0} requests per second for {plan.Seconds} s");
        var (timeline, machine) = (new RateTimeline(plan.Seconds), CpuTime.Read());
        await Task.WhenAll(
            load.RunAsync(timeline, cancellationToken), meter.SampleMemoryAsync(timeline, cancellationToken),
            MeasureQuietPeriodAsync(meter, cancellationToken),
            new RateFaults(plan, region, store, load, time).RunAsync(timeline, cancellationToken));
        _results.AddRange([CpuTime.Read().Check(machine), .. RateChecks.CheckLoad(plan, timeline, load.Changes)]);
        await File.WriteAllTextAsync(Path.Combine(folder, "chart.svg"), RateChart.Draw(timeline), cancellationToken);

        Console.Out.WriteLine("waiting for the ledger");
        await region.RestartAsync(region.Edges[^1], cancellationToken);
        await WaitForLedgerAsync(meter, cancellationToken);
        var (allRows, allRecords) = await ReadLedgerAsync(meter, cancellationToken);
        _results.Add(RateChecks.CheckLedgerRows(allRows - rows, allRecords - records));
        Console.Out.WriteLine("billing");
        _results.Add(RateChecks.CheckInvoices(await BillAsync(month, cancellationToken), client));
    }

    private async Task WarmAsync(RateLoad load, RateMeter meter, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine($"requesting the images of {plan.Tenants:N0} tenants from each edge");
        var start = time.GetTimestamp();
        await load.WarmAsync(cancellationToken);
        var (seconds, requests) = (time.GetElapsedTime(start).TotalSeconds, plan.Tenants * RatePlan.Edges);
        var reads = (await meter.ReadAsync(cancellationToken)).StoreRequests / requests;
        var text = Invariant($"{requests:N0} first requests took {seconds:0} s, and {reads:0.0} store requests each");
        Note("cold start", text);
        await load.RunAsync(new(RampSeconds), cancellationToken);
    }

    private async Task MeasureQuietPeriodAsync(RateMeter meter, CancellationToken cancellationToken)
    {
        // The reading must end before the first fault begins.
        var (before, start) = (await meter.ReadAsync(cancellationToken), time.GetTimestamp());
        await Task.Delay(plan.Duration * RateFaults.QuietShare * 0.8, time, cancellationToken);
        var offered = time.GetElapsedTime(start).TotalSeconds * plan.Rate;
        var after = await meter.ReadAsync(cancellationToken);
        var costs = after.CpuSeconds.Select(
            each => Invariant($"{each.Key} {(each.Value - before.CpuSeconds[each.Key]) * 1e6 / offered:0}"));
        Note("CPU time", $"µs per request before the faults: {string.Join(", ", costs)}");
        _results.Add(RateChecks.CheckStoreRequests(after.StoreRequests - before.StoreRequests, offered));
    }

    private async Task<(double Rows, double Records)> ReadLedgerAsync(
        RateMeter meter, CancellationToken cancellationToken) => (
        await meter.SumAsync(Survivors, "millrace_ledger_rows_total", "batch", cancellationToken),
        await meter.SumAsync(Survivors, "millrace_metering_shipped_total", "ledger", cancellationToken));

    private async Task WaitForLedgerAsync(RateMeter meter, CancellationToken cancellationToken)
    {
        const string age = "millrace_metering_unshipped_age_seconds";
        for (var start = time.GetTimestamp(); await meter.SumAsync(region.Edges, age, "ledger", cancellationToken) > 0;)
        {
            if (time.GetElapsedTime(start) > CatchUpTimeout)
                throw new InvalidOperationException("The ledger has not caught up.");
            await Task.Delay(TimeSpan.FromSeconds(2), time, cancellationToken);
        }
    }

    private async Task<IReadOnlyDictionary<string, TenantBill>> BillAsync(
        DateTimeOffset month, CancellationToken cancellationToken)
    {
        if (await Recorders.StopAsync(region, cancellationToken) is [var journal, ..])
            throw new InvalidOperationException($"The usage in {journal} was not shipped.");
        await region.Billing!.StopAsync();
        var storage = new JsonObject { ["S3"] = RegionStore.Describe(store.Endpoint) };
        var billing = new BillingRunner(region, storage, Path.Combine(folder, "billing"), month);
        (await billing.SealAsync(cancellationToken)).EnsureSuccess("bill seal");
        (await billing.BillAsync("month", cancellationToken)).EnsureSuccess("bill");
        return await billing.ReadInvoicesAsync("month", cancellationToken);
    }

    private void Note(string name, string text)
    {
        Console.Out.WriteLine($"  {name}: {text}");
        _results.Add(new(name, CheckState.Measured, text, []));
    }
}
