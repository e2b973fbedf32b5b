using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Drills;
using Millrace.Drills.Faults;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Bills;
using Millrace.Harness.Load;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;
using Checks = System.Collections.Generic.IReadOnlyList<Millrace.Drills.Checkers.CheckResult>;

namespace Millrace.Drills.Demo;

/// <summary>The demo's script. Each step injects a fault and measures its effects.</summary>
internal static class DemoSteps
{
    private const double FaultSeconds = 6;
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(30);

    public static IReadOnlyList<DemoStep> All { get; } =
    [
        new("The region starts", "Start",
            "The region returns the same bytes as millrace convert, and no request fails.",
            static async (load, token) => DemoChecks.CheckStart(await load.TakeHistoryAsync(token))),
        new("A burst exceeds the workers", "Burst",
            "While one tenant overloads the region, 99% of the others' requests succeed. The queue then drains.",
            BurstAsync),
        new("The queue's leader is killed", "Leader killed",
            "The other RabbitMQ nodes elect a new leader, and no request fails.", KillLeaderAsync),
        new("A worker is slow but not dead", "Slow worker",
            "A slow worker takes less work, and no request fails.", SlowWorkerAsync),
        new("A poison image arrives many times", "Poison image",
            "The image is quarantined after it crashes two kernels, and no other request fails.", PoisonAsync),
        new("Management is stopped", "No management",
            "Known keys keep working without management. After it returns, a new key works within seconds.",
            StopManagementAsync),
        new("An edge is killed with kill -9", "Edge killed",
            "Accepted jobs and recorded usage survive. Only the requests in flight on that edge fail.", KillEdgeAsync),
        new("The bill", "Bill",
            "Invoices match what the clients received, apart from requests that the kill broke off.", BillAsync),
    ];

    private static async Task<Checks> BurstAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        const double backlogSeconds = 3;
        var context = load.Context;
        var clients = (int)Math.Clamp(backlogSeconds * load.Measured.Capacity, 60, 600);
        var from = Now(load);
        await load.DisturbAsync($"One tenant keeps {clients} uploads in flight", () => BackgroundActivity.RunAsync(
            stop => new ClosedLoop(clients, context.Time).RunAsync(
                int.MaxValue,
                _ => context.Conversions.ConvertAsync(load.BusyTenant, context.Region.Images[0], DemoChecks.Burst),
                stop),
            () => context.WaitAsync(FaultSeconds, cancellationToken), cancellationToken));
        var ended = Now(load);
        await MeasureAsync(
            load, () => Task.FromResult(load.Top.Samples.Any(sample => sample.Second > ended && sample.Waiting == 0)),
            cancellationToken);
        var samples = load.Top.Samples.Where(sample => sample.Second > from).ToList();
        return DemoChecks.CheckBurst(await load.TakeHistoryAsync(cancellationToken), samples);
    }

    private static async Task<Checks> KillLeaderAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        var nodes = load.Region.Brokers.Nodes.ToList();
        var leader = await Leaders.BusiestAsync(load.Region.Brokers);
        var survivor = nodes.First(node => node != leader);
        var led = (await survivor.GetLeadersAsync())
            .Where(queue => queue.Value == leader.Name && queue.Key.EndsWith(".interactive", StringComparison.Ordinal))
            .Select(queue => queue.Key).ToList();
        TimeSpan? election = null;
        await load.KillAsync(load.Brokers[nodes.IndexOf(leader)], async () =>
        {
            election = await MeasureAsync(load, HasElectedAsync, cancellationToken);
            await load.Context.WaitAsync(FaultSeconds / 2, cancellationToken);
        }, cancellationToken);
        return DemoChecks.CheckElection(await load.TakeHistoryAsync(cancellationToken), led.Count, election);

        async Task<bool> HasElectedAsync()
        {
            var leaders = await survivor.GetLeadersAsync();
            return led.TrueForAll(queue => leaders.GetValueOrDefault(queue, leader.Name) != leader.Name);
        }
    }

    private static async Task<Checks> SlowWorkerAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        var (other, slow) = (load.Region.Workers[0], load.Region.Workers[1]);
        var (before, during) = (await CountAsync(), default(WorkShare));
        var fault = new CpuCapFault(load.Context.Region.Role(slow.Name), 0.02);
        load.Say(fault.Name + ".");
        await load.Context.Faults.InjectAsync(fault, async () =>
        {
            await load.Context.WaitAsync(2 * FaultSeconds, cancellationToken);
            var total = await CountAsync();
            during = new WorkShare(total.Slow - before.Slow, total.Other - before.Other);
        }, cancellationToken);
        load.Say($"{slow.Name} runs at full speed again.");
        return DemoChecks.CheckSlowWorker(await load.TakeHistoryAsync(cancellationToken), before, during);

        async Task<WorkShare> CountAsync() => new(await CountConvertedAsync(slow), await CountConvertedAsync(other));

        Task<double> CountConvertedAsync(RoleProcess worker) =>
            ReadAsync(worker, "millrace_worker_leases_total", "outcome=\"converted\"", cancellationToken);
    }

    private static async Task<Checks> PoisonAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        const int copies = 100;
        var context = load.Context;
        var image = PoisonDrills.CreatePoisonImage(context, "crash", 1);
        var before = await PoisonDrills.CountCrashesAsync(context, "signal", cancellationToken);
        await load.DisturbAsync(
            $"One tenant sends {copies} copies of an image that crashes the decoding process (the kernel)",
            () => PoisonDrills.SendAsync(context, [load.HostileTenant], image, copies, concurrency: 1));
        var crashes = await PoisonDrills.CountCrashesAsync(context, "signal", cancellationToken) - before;
        return DemoChecks.CheckPoison(await load.TakeHistoryAsync(cancellationToken), crashes);
    }

    private static async Task<Checks> StopManagementAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        var (context, management) = (load.Context, load.Region.Management!);
        using var client = new ApiClient();
        var known = new List<bool>();
        await load.KillAsync(context.Region.Role(management.Replicas[0].Name), async () =>
        {
            await context.WaitAsync(FaultSeconds, cancellationToken);
            foreach (var caller in context.Callers) known.Add(await IsAcceptedEverywhereAsync(caller.Key));
        }, cancellationToken);
        var (key, _) = await management.CreateKeyAsync(load.BusyTenant.Tenant, cancellationToken);
        var delay = await MeasureAsync(load, () => IsAcceptedEverywhereAsync(key), cancellationToken);
        return DemoChecks.CheckKeys(await load.TakeHistoryAsync(cancellationToken), known, delay);

        async Task<bool> IsAcceptedEverywhereAsync(string key)
        {
            var replies = await Task.WhenAll(context.Region.EdgeAddresses.Select(
                edge => client.SendAsync(new Uri(edge, "/v1/jobs?limit=1"), key, null, cancellationToken)));
            return replies.All(reply => reply.Status == 200);
        }
    }

    private static async Task<Checks> KillEdgeAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        const int jobCount = 20;
        const string shippedMetric = "millrace_metering_shipped_total";
        var (context, edge, tenant) = (load.Context, load.Region.Edges[0], load.BusyTenant);
        IReadOnlyList<Uri> route = [edge.Start.Address];
        using var client = new ApiClient(() => route);
        var jobs = new DurableJobs(client, context.History, null, context.Time, cancellationToken) { Resubmits = true };
        var unshipped = await ReadAsync(edge, "millrace_metering_records_total", "", cancellationToken)
            - await ReadAsync(edge, shippedMetric, "raw", cancellationToken);
        load.Say($"Submitting {jobCount} jobs to {edge.Name}.");
        await Task.WhenAll(
            Enumerable.Range(0, jobCount).Select(number => jobs.SubmitAsync(number, tenant, context.Region.Images[0])));
        route = context.Region.EdgeAddresses;
        var survivors = 0;
        await load.KillAsync(context.Region.Role(edge.Name), async () =>
        {
            var killedAt = context.Time.GetUtcNow();
            await jobs.FinishAllAsync(4, WaitLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var job in jobs.Ended)
            {
                var reply = await client.SendAsync(
                    HttpMethod.Get, $"/v1/jobs/{job}", tenant.Key, null, null, cancellationToken);
                if ((DateTimeOffset)JsonNode.Parse(reply.EnsureSuccess().Body)!["finishedAt"]! > killedAt) survivors++;
            }
        }, cancellationToken);
        var shipped = 0.0;
        await MeasureAsync(load, HasShippedAsync, cancellationToken);
        var kill = new EdgeKill(edge.Start.Address, tenant.Tenant, survivors, unshipped, shipped);
        return DemoChecks.CheckEdgeKill(await load.TakeHistoryAsync(cancellationToken), kill);

        async Task<bool> HasShippedAsync()
        {
            shipped = await ReadAsync(edge, shippedMetric, "raw", cancellationToken);
            return shipped >= unshipped;
        }
    }

    private static async Task<Checks> BillAsync(DemoLoad load, CancellationToken cancellationToken)
    {
        var context = load.Context;
        await load.StopAsync();
        await context.Jobs.RecheckAsync([]);
        load.Say("Stopping the edges and workers, which upload their usage. Billing then runs with next month's date.");
        var drill = new Drill("demo", "", static (_, _) => Task.CompletedTask) { AfterBillAsync = KeepInvoicesAsync };
        await new DrillBilling(context.Region, drill, context, []).RunAsync(cancellationToken);
        return DemoChecks.CheckBill(new HistoryIndex(context.History.Entries));

        Task KeepInvoicesAsync(DrillContext _, BillingRunner runner, CancellationToken token)
        {
            var folder = Path.Combine(load.Region.Folder, "invoices");
            Directory.Move(runner.GetInvoiceDirectory("first"), folder);
            load.Say($"The invoices are in {Path.GetRelativePath(load.Region.Options.Root, folder)}.");
            return Task.CompletedTask;
        }
    }

    // Returns the time until the condition holds, or null if it does not hold within the limit.
    private static async Task<TimeSpan?> MeasureAsync(
        DemoLoad load, Func<Task<bool>> condition, CancellationToken cancellationToken)
    {
        var (time, start) = (load.Context.Time, load.Context.Time.GetTimestamp());
        while (!await condition())
        {
            if (time.GetElapsedTime(start) > WaitLimit) return null;
            await load.Context.WaitAsync(0.1, cancellationToken);
        }
        return time.GetElapsedTime(start);
    }

    private static async Task<double> ReadAsync(
        RoleProcess role, string metric, string label, CancellationToken cancellationToken)
    {
        using var client = new HttpClient();
        return await new Metrics(client).SumAsync(
            [role.Start.Address], metric, labels => labels.Contains(label, StringComparison.Ordinal),
            cancellationToken);
    }

    private static double Now(DemoLoad load) => Timeline.Seconds(load.Context.History.NowNs);
}
