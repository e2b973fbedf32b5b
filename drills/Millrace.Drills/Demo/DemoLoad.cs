using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Engines;
using Millrace.Harness.Bills;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Drills.Demo;

/// <summary>The demo's region under a steady load of uploads and jobs from several tenants.</summary>
internal sealed class DemoLoad
{
    private const int SteadyTenants = 4;

    // With less load, the slowed worker of a fast machine would still keep up.
    private static readonly LoadPlan Plan = new() { ConversionsPerSecond = 96, JobsPerSecond = 4 };
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(60);

    private readonly Func<Task> _stopAsync;
    private int _taken;

    private DemoLoad(DrillContext context, MeasuredLoad measured, TopFeed top, Func<Task> stopAsync) =>
        (Context, Measured, Top, _stopAsync) = (context, measured, top, stopAsync);

    public DrillContext Context { get; }

    public MeasuredLoad Measured { get; }

    public TopFeed Top { get; }

    /// <summary>Tells the viewer what is happening.</summary>
    public required Action<string> Say { get; init; }

    public bool IsStopped { get; private set; }

    public RunningRegion Region => Context.Region.Region;

    /// <summary>A tenant without steady load, which sends the burst and the jobs of the killed edge.</summary>
    public Caller BusyTenant => Context.Callers[SteadyTenants];

    /// <summary>A tenant without steady load, which sends the poison image.</summary>
    public Caller HostileTenant => Context.Callers[SteadyTenants + 1];

    /// <summary>The RabbitMQ nodes, in the order of <see cref="RabbitCluster.Nodes"/>.</summary>
    public IReadOnlyList<Target> Brokers =>
        [.. Context.Region.BrokerTargets.Select((node, index) => node with { Name = $"rabbitmq-{index + 1}" })];

    public string Description => FormattableString.Invariant(
        $"On {Environment.ProcessorCount} cores, the region's capacity is {Measured.Capacity:0} requests per second. ")
        + FormattableString.Invariant($"The load is {Measured.PerSecond:0} per second from {SteadyTenants} tenants, ")
        + "a small fraction of the design target of 10,000.";

    public static RegionOptions CreateOptions(string root, string folder)
    {
        // In sessions of their own, the processes share the CPU fairly, and do not receive the terminal's Ctrl+C.
        var host = EngineHost.Loopback with
        {
            StartsSessions = true,
            Marks = new Dictionary<string, string> { [Leftovers.Mark] = Leftovers.Own },
        };
        return new RegionOptions
        {
            Root = root,
            Folder = folder,
            Program = Path.Combine(root, "artifacts/bin/Millrace/debug/millrace"),
            Faulty = true,
            FaultyKernelPath = Path.Combine(root, "artifacts/bin/Millrace.Kernel.Faulty/debug/Millrace.Kernel.Faulty"),
            Kernels = 2,
            Management = 1,
            UsesSqlite = true,
            SharedFiles = true,
            Webhooks = false,
            HasIdleSender = true,
            HostOf = _ => host,
        };
    }

    /// <summary>Starts the region, measures its capacity, and starts the load.</summary>
    public static async Task<DemoLoad> StartAsync(
        RegionOptions options, TextWriter lines, Action<string> say, TimeProvider time,
        CancellationToken cancellationToken)
    {
        say("Starting 11 processes, which takes about a minute on two cores.");
        var region = await DrillRegion.StartOnLoopbackAsync(options, "400", "webp", cancellationToken);
        var billing = new BillingRunner(
            region.Region, RegionSettings.Files(options.ObjectsPath), options.Folder, region.StartedAt);
        await region.Region.StartBillingAsync(billing.Role, cancellationToken);
        say("All processes are ready. Warming up, and measuring the capacity.");
        var topOutput = await TopFeed.StartAsync(region.Region);
        var callers = await region.CreateCallersAsync("tenant", SteadyTenants + 2, cancellationToken);
        await region.WarmUpAsync(cancellationToken);
        var measured = await CapacityProbe.MeasureAsync(region, region.Images, Plan, time, cancellationToken);

        var history = new HistoryRecorder(lines, time);
        foreach (var (name, hash) in region.Oracle)
            history.Append(new() { F = Operation.Oracle, Image = name, Sha256 = hash, Type = EntryType.Ok });
        var client = new ApiClient(() => region.EdgeAddresses);
        var (sending, polling) = (new CancellationTokenSource(), new CancellationTokenSource());
        var context = new DrillContext
        {
            Region = region,
            Faults = new FaultInjector(history, static _ => { }, time),
            History = history,
            Conversions = new Conversions(client, history, cancellationToken),
            ImageUrls = new ImageUrlRequests(client, history, cancellationToken),
            Jobs = new DurableJobs(client, history, null, time, polling.Token) { Resubmits = true },
            Uploads = new OriginalUploads(client, history, DrillRegion.Receiver, time),
            JobCount = 0,
            Callers = callers,
            Random = new Random(1),
            Time = time,
            Length = TimeSpan.Zero,
            LoadScale = measured.Scale,
        };
        var pumps = Task.WhenAll(
            PumpAsync(Plan.ConversionsPerSecond, (_, caller, image) => context.Conversions.ConvertAsync(caller, image)),
            PumpAsync(Plan.JobsPerSecond, context.Jobs.RunAsync));
        return new DemoLoad(context, measured, new TopFeed(topOutput, history.StartedAt), async () =>
        {
            await sending.CancelAsync();
            polling.CancelAfter(DrainLimit);
            await pumps;
        })
        {
            Say = say,
        };

        Task PumpAsync(double planned, Func<int, Caller, TestImage, Task> send) =>
            new Pump(Plan.InFlightMax, time).RunAsync(
                () => measured.Scale * planned,
                number => send(number, callers[number % SteadyTenants], region.Images[number % region.Images.Count]),
                sending.Token);
    }

    /// <summary>Kills a process with SIGKILL, runs an action, and restarts the process.</summary>
    public async Task KillAsync(Target target, Func<Task> meanwhile, CancellationToken cancellationToken)
    {
        Say($"Killing {target.Name}: kill -9 {target.ProcessId()}");
        await Context.Faults.InjectAsync(new KillFault(target), async () =>
        {
            await meanwhile();
            Say($"Restarting {target.Name}.");
        }, cancellationToken);
        Say($"{target.Name} is ready again.");
    }

    /// <summary>Runs an action whose requests are the fault, and records its period.</summary>
    public async Task DisturbAsync(string name, Func<Task> send)
    {
        Say(name + ".");
        Context.Faults.Record(name, EntryType.Invoke, "");
        await send();
        Context.Faults.Record(name, EntryType.Ok, "", Operation.Heal);
    }

    /// <summary>Stops the load, and waits for its requests and for up to a minute for its jobs.</summary>
    public Task StopAsync()
    {
        IsStopped = true;
        return _stopAsync();
    }

    /// <summary>
    /// Waits for the uploads in flight, and returns the history since the previous call. A request that a fault delays
    /// until its timeout therefore counts against that fault's step.
    /// </summary>
    public async Task<HistoryIndex> TakeHistoryAsync(CancellationToken cancellationToken)
    {
        var inFlight = GetInFlight();
        while (inFlight.Overlaps(GetInFlight())) await Context.WaitAsync(0.1, cancellationToken);
        var entries = Context.History.Entries;
        var fresh = entries.Where(entry => entry.Index >= _taken || entry.F == Operation.Oracle).ToList();
        _taken = entries.Count;
        return new HistoryIndex(fresh);

        HashSet<string> GetInFlight() =>
        [
            .. Context.History.Entries.Where(entry => entry.F == Operation.Convert).CountBy(entry => entry.Process)
                .Where(request => request.Value == 1).Select(request => request.Key),
        ];
    }

    public Timeline GetTimeline() =>
        Timeline.From(new HistoryIndex(Context.History.Entries), Top.Samples, Context.History.NowNs);
}
