using System.Text.Json.Nodes;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Engines;
using Millrace.Harness.Bills;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;

namespace Millrace.Drills.Running;

/// <summary>
/// Bills a drill's usage twice and records the invoices and the usage ledger's totals in the history. Billing runs on a
/// copy of a file store, because a closed month cannot be billed again and several drills share one region.
/// </summary>
/// <param name="lostBefore">Epochs that earlier drills lost in this region.</param>
internal sealed class DrillBilling(
    DrillRegion region, Drill drill, DrillContext context, IReadOnlyList<(string Edge, string Epoch)> lostBefore)
{
    /// <summary>Begins the error of a billing run that could not start because a recorder stopped too slowly.</summary>
    public const string Unshipped = "usage was not shipped";

    private static readonly string[] Runs = ["first", "second"];

    // Drills set clocks ahead by at most one hour.
    private static readonly TimeSpan AheadMax = TimeSpan.FromHours(1.5);

    private bool _isPrepared;

    /// <summary>Stops edges and workers so that they ship all usage, and then runs billing.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var left = await region.StopRecordersAsync(cancellationToken);
        if (left.Count > 0)
        {
            Fail($"{Unshipped}: {string.Join(", ", left)}");
            return;
        }
        var folder = Path.Combine(region.Options.Folder, "books");
        var bills = new Dictionary<(string Run, string Tenant), TenantBill>();
        try
        {
            var storage = region.Region.Store?.Settings ?? await CopyObjectsAsync(Path.Combine(folder, "objects"));
            var (now, runners) = (context.Time.GetUtcNow(), new Dictionary<int, BillingRunner>());
            foreach (var month in Months())
            {
                var runner = runners[month.Month] = new BillingRunner(
                    region.Region, storage.DeepClone(), Path.Combine(folder, $"{month:yyyy-MM}"), month);
                if (!await BillAsync(runner, bills, cancellationToken)) return;
            }
            if (drill.AfterBillAsync is { } after) await after(context, runners[now.Month], cancellationToken);
        }
        finally
        {
            if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        }
        foreach (var caller in context.Callers) RecordInvoices(caller, bills);
        foreach (var caller in context.Callers) await ReadLedgerAsync(caller, cancellationToken);
    }

    private async Task<JsonObject> CopyObjectsAsync(string objects)
    {
        Directory.CreateDirectory(objects);
        // Object contents are immutable, so hard links suffice. The index database changes and must be copied.
        foreach (var file in Directory.EnumerateFiles(region.Options.ObjectsPath))
            await Shell.RunAsync(EngineHost.Loopback, "cp", "-a", file, objects);
        var contents = Path.Combine(region.Options.ObjectsPath, "contents");
        await Shell.RunAsync(EngineHost.Loopback, "cp", "-al", contents, objects);
        return RegionSettings.Files(objects);
    }

    // A drill can span two months, and a clock that is ahead reaches the next month early.
    private IEnumerable<DateTimeOffset> Months()
    {
        var last = Latest();
        for (var at = region.StartedAt; at.Year < last.Year || at.Month < last.Month; at = at.AddMonths(1))
            yield return at;
        yield return last;
    }

    private DateTimeOffset Latest() => context.Time.GetUtcNow() + AheadMax;

    private async Task<bool> BillAsync(
        BillingRunner runner, Dictionary<(string Run, string Tenant), TenantBill> bills,
        CancellationToken cancellationToken)
    {
        // Prepare only once, because the declarations apply to every month.
        if (!_isPrepared && !await PrepareAsync(runner, cancellationToken)) return false;
        _isPrepared = true;
        if (!CheckSuccess(await runner.SealAsync(cancellationToken))) return false;
        foreach (var run in Runs)
        {
            if (!CheckSuccess(await runner.BillAsync(run, cancellationToken))) return false;
            foreach (var (tenant, bill) in await runner.ReadInvoicesAsync(run, cancellationToken))
            {
                var known = bills.GetValueOrDefault((run, tenant));
                bills[(run, tenant)] = new(known.Use + bill.Use, known.Sha256 + bill.Sha256);
            }
        }
        return true;
    }

    // The fresh copy has no declarations for the losses of earlier drills.
    private async Task<bool> PrepareAsync(BillingRunner runner, CancellationToken cancellationToken)
    {
        foreach (var (edge, epoch) in lostBefore)
        {
            string[] declaration = ["bill", "declare-lost", edge, epoch, "--reason", "lost in an earlier drill"];
            if (!CheckSuccess(await runner.RunAsync(runner.At, declaration, cancellationToken))) return false;
        }
        if (drill.BeforeBillAsync is { } before) await before(context, runner, cancellationToken);
        return true;
    }

    private bool CheckSuccess(CommandResult answer)
    {
        if (answer.ExitCode != 0) Fail(answer.Transcript);
        return answer.ExitCode == 0;
    }

    private void Fail(string why) => context.History.Append(new HistoryEntry
    {
        Process = "office",
        F = Operation.Bill,
        Type = EntryType.Fail,
        Error = why,
    });

    private void RecordInvoices(Caller caller, Dictionary<(string Run, string Tenant), TenantBill> bills)
    {
        foreach (var run in Runs)
        {
            if (!bills.TryGetValue((run, caller.Tenant), out var bill)) continue;
            context.History.Append(Entry(Operation.Bill, caller, bill.Use) with { Key = run, Sha256 = bill.Sha256 });
        }
    }

    private async Task ReadLedgerAsync(Caller caller, CancellationToken cancellationToken)
    {
        if (region.Region.Ledger is not { } ledger) return;
        var items = await ledger.ReadAsync(caller.Tenant, region.StartedAt, Latest(), cancellationToken);
        var sum = default(BilledUsage);
        foreach (var item in items)
        {
            var use = new BilledUsage(item.Results, item.BytesIn, item.BytesOut, item.CacheHits);
            sum += use;
            if (item.Job != Guid.Empty)
                context.History.Append(Entry(Operation.Usage, caller, use) with { JobId = item.Job.ToString() });
        }
        if (items.Count > 0) context.History.Append(Entry(Operation.Ledger, caller, sum));
    }

    private static HistoryEntry Entry(string operation, Caller caller, BilledUsage use) => new()
    {
        Process = "office",
        F = operation,
        Type = EntryType.Ok,
        Tenant = caller.Tenant,
        Units = use.Results,
        CacheHits = use.CacheHits,
        BytesIn = use.BytesIn,
        BytesOut = use.BytesOut,
    };
}
