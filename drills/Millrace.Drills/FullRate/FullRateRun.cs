using Millrace.Drills.Checkers;
using Millrace.Drills.Demo;
using Millrace.Drills.Reporting;
using Millrace.Engines.Seaweed;
using Millrace.Harness.Bills;
using Millrace.Harness.Running;
using static System.FormattableString;

namespace Millrace.Drills.FullRate;

/// <summary>Warms a region, offers the load while faults occur, and bills the month. Prints each check.</summary>
internal sealed class FullRateRun : IDisposable
{
    // In the first half, the edges compile their code and fill their memory caches.
    private const int RampSeconds = 60;

    // Their images fit into an edge's memory cache.
    private const int TenantsInMemory = 10_000;

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(15);

    private readonly RatePlan _plan;
    private readonly RunningRegion _region;
    private readonly SeaweedServer _store;
    private readonly string _folder;
    private readonly TimeProvider _time;
    private readonly ImageClient _client;
    private readonly RateLoad _load;
    private readonly RateMeter _meter;

    public FullRateRun(RatePlan plan, RunningRegion region, SeaweedServer store, string folder, TimeProvider time)
    {
        (_plan, _region, _store, _folder, _time) = (plan, region, store, folder, time);
        var judge = new ImageJudge(time);
        _client = new(plan.Tenants, judge);
        _load = new(plan, _client, judge, time) { Edges = region.Edges };
        _meter = new(region, store, time);
    }

    // The metrics of the edge that is killed are lost.
    private IEnumerable<RoleProcess> Survivors => _region.Edges.SkipLast(1);

    /// <summary>Returns the first rate that passes, or else the last, with its checks and the invoices'.</summary>
    /// <exception cref="InvalidOperationException">A step could not be completed.</exception>
    public async Task<(int Rate, List<CheckResult> Checks)> RunAsync(CancellationToken cancellationToken)
    {
        var month = _time.GetUtcNow();
        await WarmAsync(cancellationToken);
        using var measuring = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var busy = _load.KeepEdgesBusyAsync(measuring.Token);
        var hits = await MeasureHitsAsync(cancellationToken);
        (int Rate, List<CheckResult> Checks) result = (0, []);
        foreach (var rate in _plan.Rates)
        {
            result = (rate, await TryAsync(rate, cancellationToken));
            if (!result.Checks.Exists(check => check is { State: CheckState.Broken, Judge: not RateChecks.Size }))
                break;
        }
        await measuring.CancelAsync();
        await busy;
        Console.Out.WriteLine("billing");
        result.Checks.AddRange(Print(RateChecks.CheckInvoices(await BillAsync(month, cancellationToken), _client)));
        return (result.Rate, [.. hits, .. result.Checks]);
    }

    public void Dispose()
    {
        _meter.Dispose();
        _load.Dispose();
        _client.Dispose();
    }

    private static CheckResult[] Print(params CheckResult[] checks)
    {
        Report.Print(checks);
        return checks;
    }

    private static void Note(string name, string text) => Print(new CheckResult(name, CheckState.Measured, text, []));

    private async Task WarmAsync(CancellationToken cancellationToken)
    {
        Console.Out.WriteLine($"requesting the images of {_plan.Tenants:N0} tenants from each edge");
        var start = _time.GetTimestamp();
        await _load.WarmAsync(_region.Edges, cancellationToken);
        var (seconds, requests) = (_time.GetElapsedTime(start).TotalSeconds, _plan.Tenants * RatePlan.Edges);
        var reads = (await _meter.ReadAsync(cancellationToken)).StoreRequests / requests;
        var text = Invariant($"{requests:N0} first requests took {seconds:0} s, and {reads:0.0} store requests each");
        Note("cold start", text);
        await _load.StorePhotosAsync();
    }

    private async Task<List<CheckResult>> MeasureHitsAsync(CancellationToken cancellationToken)
    {
        List<CheckResult> checks = [];
        var cost = new HitCost(_client, _meter, _region.Edges[0], _time);
        foreach (var tenants in new[] { Math.Min(TenantsInMemory, _plan.Tenants), _plan.Tenants }.Distinct())
            checks.AddRange(Print(await cost.MeasureAsync(tenants, cancellationToken)));
        return checks;
    }

    // A rate that is too high even without faults is given up early, unless it is the last.
    private async Task<List<CheckResult>> TryAsync(int rate, CancellationToken cancellationToken)
    {
        if (_load.Edges.Count < RatePlan.Edges) await _load.WarmAsync([_region.Edges[^1]], cancellationToken);
        _load.Edges = _region.Edges;
        Console.Out.WriteLine($"offering {rate:N0} requests per second for {RampSeconds} s without faults");
        var ramp = new RateTimeline(rate, RampSeconds);
        await _load.RunAsync(ramp, cancellationToken);
        var latency = Print(RateChecks.CheckLatency(ramp, (RampSeconds / 2)..))[0];
        if (latency.State is CheckState.Broken && rate != _plan.Rates[^1]) return [latency];
        return await OfferWithFaultsAsync(rate, cancellationToken);
    }

    private async Task<List<CheckResult>> OfferWithFaultsAsync(int rate, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine($"offering {rate:N0} requests per second for {_plan.Seconds} s");
        var (rows, records) = await ReadLedgerAsync(cancellationToken);
        var (timeline, machine, changes) = (new RateTimeline(rate, _plan.Seconds), CpuTime.Read(), _load.Changes);
        await Task.WhenAll(
            _load.RunAsync(timeline, cancellationToken), _meter.SampleMemoryAsync(timeline, cancellationToken),
            MeasureQuietPeriodAsync(rate, cancellationToken),
            new RateFaults(_plan, _region, _store, _load, _time).RunAsync(timeline, cancellationToken));
        var checks = Print([CpuTime.Read().Check(machine), .. RateChecks.CheckLoad(timeline, _load.Changes - changes)]);
        var chart = Path.Combine(_folder, Invariant($"chart-{rate}.svg"));
        await File.WriteAllTextAsync(chart, RateChart.Draw(timeline), cancellationToken);

        Console.Out.WriteLine("waiting for the ledger");
        await _region.RestartAsync(_region.Edges[^1], cancellationToken);
        await WaitForLedgerAsync(cancellationToken);
        var (allRows, allRecords) = await ReadLedgerAsync(cancellationToken);
        var isDesignLoad = rate >= RatePlan.Mission.Rates[0];
        return [.. checks, .. Print(RateChecks.CheckLedgerRows(allRows - rows, allRecords - records, isDesignLoad))];
    }

    private async Task MeasureQuietPeriodAsync(int rate, CancellationToken cancellationToken)
    {
        // The reading must end before the first fault begins.
        var (before, start) = (await _meter.ReadAsync(cancellationToken), _time.GetTimestamp());
        await Task.Delay(_plan.Duration * RateFaults.QuietShare * 0.8, _time, cancellationToken);
        var offered = _time.GetElapsedTime(start).TotalSeconds * rate;
        var after = await _meter.ReadAsync(cancellationToken);
        var costs = after.CpuSeconds.Select(
            each => Invariant($"{each.Key} {(each.Value - before.CpuSeconds[each.Key]) * 1e6 / offered:0}"));
        Note("CPU time", $"µs per request before the faults: {string.Join(", ", costs)}");
        var requests = (after.StoreRequests - before.StoreRequests) / offered;
        Note("store", Invariant($"{requests:0.000} requests of the edges per image, with conversions and changes"));
    }

    private async Task<(double Rows, double Records)> ReadLedgerAsync(CancellationToken cancellationToken) => (
        await _meter.SumAsync(Survivors, "millrace_ledger_rows_total", "batch", cancellationToken),
        await _meter.SumAsync(Survivors, "millrace_metering_shipped_total", "ledger", cancellationToken));

    private async Task WaitForLedgerAsync(CancellationToken cancellationToken)
    {
        const string age = "millrace_metering_unshipped_age_seconds";
        var start = _time.GetTimestamp();

        // A few requests keep arriving, so only those from before the start must have been shipped.
        while (_time.GetElapsedTime(start).TotalSeconds
            < await _meter.SumAsync(_region.Edges, age, "ledger", cancellationToken))
        {
            if (_time.GetElapsedTime(start) > CatchUpTimeout)
                throw new InvalidOperationException("The ledger has not caught up.");
            await Task.Delay(TimeSpan.FromSeconds(2), _time, cancellationToken);
        }
    }

    private async Task<IReadOnlyDictionary<string, TenantBill>> BillAsync(
        DateTimeOffset month, CancellationToken cancellationToken)
    {
        if (await Recorders.StopAsync(_region, cancellationToken) is [var journal, ..])
            throw new InvalidOperationException($"The usage in {journal} was not shipped.");
        await _region.Billing!.StopAsync();
        var copy = Path.Combine(_folder, "usage-copy");
        await UsageCopy.RunAsync(_store, copy, cancellationToken);
        var billing = new BillingRunner(_region, RegionSettings.Files(copy), Path.Combine(_folder, "billing"), month);
        (await billing.SealAsync(cancellationToken)).EnsureSuccess("bill seal");
        (await billing.BillAsync("month", cancellationToken)).EnsureSuccess("bill");
        return await billing.ReadInvoicesAsync("month", cancellationToken);
    }
}
