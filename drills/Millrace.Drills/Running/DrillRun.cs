using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Hosts;
using Millrace.Drills.Loading;
using Millrace.Harness.Load;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Running;

/// <summary>Runs one drill: applies load, injects and heals faults, drains the load and checks the history.</summary>
/// <param name="seed">Selects the targets of faults.</param>
/// <param name="length">The duration, for a drill that uses --minutes.</param>
internal sealed class DrillRun(DrillRegion region, Drill drill, int seed, TimeSpan length, TimeProvider time)
{
    private const double BeforeSeconds = 8;
    private const double AfterSeconds = 10;
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan WebhookTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);
    private string _phase = "starting";
    private MeasuredLoad? _load;
    private long _faultsFromNs;

    /// <summary>The value of --jobs.</summary>
    public required int JobCount { get; init; }

    /// <summary>The history so far, or null before the load starts.</summary>
    public HistoryRecorder? History { get; private set; }

    private IReadOnlyList<TestImage> Images => drill.Load.UsesSmallestPhoto ? [region.Images[0]] : region.Images;

    private double LoadScale => _load?.Scale ?? 1;

    /// <summary>Runs the drill and returns its verdict.</summary>
    /// <param name="lines">Receives the history.</param>
    /// <param name="cancellationToken">Cancels the drill. Active faults are still healed.</param>
    public async Task<DrillVerdict> RunAsync(TextWriter lines, CancellationToken cancellationToken)
    {
        await PrepareAsync(cancellationToken);
        var lostBefore = region.LostEpochs.ToList();
        var callers = await region.CreateCallersAsync(
            $"{drill.Name} {seed}", drill.Load.Tenants, cancellationToken,
            drill.WantsWebhooks ? name => region.CreateWebhookTenantAsync(name, cancellationToken) : null,
            drill.Load.KeysPerTenant);
        var history = History = new HistoryRecorder(lines, time);
        foreach (var (name, hash) in region.Oracle)
            history.Append(new() { F = Operation.Oracle, Image = name, Sha256 = hash, Type = EntryType.Ok });
        var logs = new TicketLogs(region.Region.Edges.Concat(region.Region.Workers).Select(role => role.Start.LogPath));
        await using var balancer =
            drill.HasBalancer ? await HaProxy.StartAsync(region.Region, cancellationToken) : null;
        using var client = CreateClient(balancer);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var jobs = new DurableJobs(client, history, drill.WantsWebhooks ? DrillRegion.Receiver : null, time, over.Token)
        {
            Resubmits = drill.Load.ResubmitsJobs,
        };
        var context = CreateContext(history, client, jobs, callers, balancer, cancellationToken);
        await RunUnderLoadAsync(context, over, cancellationToken);
        var copies = await CheckReplicasAsync(cancellationToken);
        var stuck = await PoisonStream.CountStuckAsync(region.Region, time, cancellationToken);
        var ledger = CheckResult.Expect("poison ledger", stuck == 0, $"{stuck} processes cannot read the stream");
        if (drill.IsBilled)
        {
            Log("billing");
            await new DrillBilling(region, drill, context, lostBefore).RunAsync(cancellationToken);
        }
        logs.ReadInto(history);
        return CreateVerdict(context, new HistoryIndex(history.Entries), [copies, ledger]);
    }

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await region.ServeAsync(cancellationToken);
        if (drill.WarmUpAsync is { } warmUp) await warmUp(region, cancellationToken);
        if (drill.Load.IsFixed) return;
        _load = await CapacityProbe.MeasureAsync(region, Images, drill.Load, time, cancellationToken);
        Log(FormattableString.Invariant($"capacity: {_load.Capacity:0.0} requests/s; load: {_load.PerSecond:0.0}"));
    }

    // Rebuild the nodes that have dead replicas so that the next drill starts with a healthy cluster.
    private async Task<CheckResult> CheckReplicasAsync(CancellationToken cancellationToken)
    {
        var dead = await QueueReplicas.FindDeadAsync(region.Region.Brokers, ReplicaTimeout, time, cancellationToken);
        await QueueReplicas.RebuildAsync(
            region.Region.Brokers, dead.Select(copy => copy.Node).Distinct(), cancellationToken);
        return CheckResult.Expect("replicas", dead.Count == 0, QueueReplicas.Describe(dead));
    }

    private ApiClient CreateClient(HaProxy? balancer) => new(
        () => balancer is null ? region.EdgeAddresses : [balancer.Address], drill.Load.Timeout, balancer?.Certificate)
    {
        IsStrict = drill.Load.IsStrict,
    };

    private DrillContext CreateContext(
        HistoryRecorder history, ApiClient client, DurableJobs jobs, IReadOnlyList<Caller> callers, HaProxy? balancer,
        CancellationToken cancellationToken) => new()
        {
            Region = region,
            Balancer = balancer,
            Faults = new FaultInjector(history, Log, time),
            History = history,
            Conversions = new Conversions(client, history, cancellationToken),
            ImageUrls = new ImageUrlRequests(client, history, cancellationToken),
            Jobs = jobs,
            Uploads = new OriginalUploads(client, history, DrillRegion.Receiver, time),
            JobCount = JobCount,
            Callers = callers,
            Random = new Random(seed),
            Time = time,
            Length = length,
            LoadScale = LoadScale,
            ConversionsPerSecond = LoadScale * drill.Load.ConversionsPerSecond,
            JobsPerSecond = LoadScale * drill.Load.JobsPerSecond,
        };

    private async Task RunUnderLoadAsync(
        DrillContext context, CancellationTokenSource over, CancellationToken cancellationToken)
    {
        using var load = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var hearing = drill.WantsWebhooks
            ? new WebhookRecorder(region.Region.WebhookReceiver!, context.History, time)
            : null;
        var (jobs, images) = (context.Jobs, Images);
        var (converting, handing) = (new Pump(drill.Load.InFlightMax, time), new Pump(drill.Load.InFlightMax, time));
        var conversions = converting.RunAsync(
            () => context.ConversionsPerSecond,
            number => context.Conversions.ConvertAsync(At(context.Callers, number), At(images, number)),
            load.Token);
        var durable = handing.RunAsync(
            () => context.JobsPerSecond,
            number => jobs.RunAsync(number, At(context.Callers, number), At(images, number)), load.Token);
        using var shown = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var progress = ReportProgressAsync(context.History, converting, jobs, shown.Token);
        try
        {
            _phase = "before";
            await context.WaitAsync(BeforeSeconds, cancellationToken);
            (_phase, _faultsFromNs) = ("faults", context.History.NowNs);
            await drill.ActAsync(context, cancellationToken);
            _phase = "after";
            await context.WaitAsync(AfterSeconds, cancellationToken);
        }
        finally
        {
            _phase = "draining";
            await load.CancelAsync();
            await conversions;
            await DrainAsync(durable, over);
            await shown.CancelAsync();
            await progress;
        }
        if (hearing is not null) await hearing.WaitForAsync(jobs.Ended, WebhookTimeout, cancellationToken);
        await jobs.RecheckAsync(context.Callers);
    }

    // Wait up to a minute for the jobs to finish. The checkers evaluate any that do not.
    private static async Task DrainAsync(Task durable, CancellationTokenSource over)
    {
        over.CancelAfter(DrainLimit);
        await durable;
    }

    private async Task ReportProgressAsync(
        HistoryRecorder history, Pump converting, DurableJobs jobs, CancellationToken stop)
    {
        var seen = 0;
        using var depth = new QueueDepth();
        while (await PausedAsync(stop))
        {
            var entries = history.Entries;
            var ends = entries.Skip(seen).Where(entry => entry.F == Operation.Convert)
                .Where(entry => entry.Type is not EntryType.Invoke).ToList();
            seen = entries.Count;
            var errors = ends.Count(entry => entry.Type is not EntryType.Ok);
            var waiting = await depth.ReadAsync(region.Region.Workers);
            Log(string.Create(
                CultureInfo.InvariantCulture,
                $"{_phase}: {ends.Count / ProgressInterval.TotalSeconds:0} conversions/s, {errors} errors, "
                + $"{converting.InFlight} in flight, {jobs.Open} jobs open, queue depth {waiting}"));
        }
    }

    private async Task<bool> PausedAsync(CancellationToken stop)
    {
        for (var waited = TimeSpan.Zero; waited < ProgressInterval; waited += PollInterval)
        {
            if (stop.IsCancellationRequested) return false;
            await Task.Delay(PollInterval, time, CancellationToken.None);
        }
        return true;
    }

    private DrillVerdict CreateVerdict(DrillContext context, HistoryIndex facts, IEnumerable<CheckResult> aftermath)
    {
        var phases = Phase.From(facts, Operation.Convert);
        List<CheckResult> rulings =
        [
            .. HistoryChecker.Check(facts, drill.Limits.IneffectiveFaultRateMax),
            GapChecker.Check(facts, Operation.Convert, drill.Limits.GapMax, drill.Limits.RecoveryMax),
            FailureRateChecker.Check(facts, drill.Limits.FailureRateMax),
            .. aftermath,
            .. context.Results,
            .. drill.Checks(context, facts),
        ];
        if (_load is not null) rulings.Insert(0, SaturationChecker.Check(facts, _load, _faultsFromNs));
        return new DrillVerdict(
            drill.Name, drill.Promise, seed, time.GetUtcNow(), HistoryChecker.Summarize(rulings), rulings, phases)
        {
            Minutes = drill.UsesMinutes ? Math.Max(0, length.TotalMinutes) : 0,
            FaultEvents = facts.GetEntries(Operation.Fault).Count(HistoryIndex.IsOk),
            LongestGapSeconds = Gaps.Measure(facts, Operation.Convert)?.LongestGap.TotalSeconds,
            Facts = facts,
        };
    }

    private static T At<T>(IReadOnlyList<T> list, int number) => list[number % list.Count];

    private void Log(string text) => Console.Out.WriteLine($"  [{drill.Name}] {text}");
}
