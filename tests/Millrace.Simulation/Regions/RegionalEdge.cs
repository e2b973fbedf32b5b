using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Retries;
using Millrace.Edge.Admission;
using Millrace.Identity.Following;
using Millrace.Imaging.Formats;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Regions;

/// <summary>
/// A simulated machine that runs an edge's feed follower and rate limiter, and restarts them after a crash. The
/// snapshot file is simulated by a page in memory.
/// </summary>
internal sealed class RegionalEdge(FeedWorld world, string region, int number)
{
    /// <summary>The longest time that a crashed edge stays down.</summary>
    public static readonly TimeSpan DowntimeMax = TimeSpan.FromSeconds(3);

    private static readonly IOptions<IdentityOptions> Identity = Options.Create(new IdentityOptions());

    private int _starts;
    private IdentityPage? _saved;
    private (SimProcess Process, IdentityCache Known, AdmissionGate Gate)? _running;

    public string Region => region;

    public string Name => $"{region}/edge{number}";

    public void Kill() => _running?.Process.Kill("killed");

    /// <summary>Starts a new process from the saved snapshot, unless the region is lost.</summary>
    public void Start()
    {
        if (world.Lost.Contains(region)) return;
        var process = new SimProcess(world.Line, $"{Name}.{++_starts}", world.Line.Between(-20_000, 20_000))
        {
            OnUnexpectedException = fault => world.Checker.ReportException(Name, fault),
            MayCrash = true,
        };
        process.Died += () =>
        {
            _running = null;
            world.Line.After(world.Line.Between(200, DowntimeMax.TotalMilliseconds), null, Start);
        };
        SynchronizationContext.SetSynchronizationContext(process.Context);
        var known = new IdentityCache(Identity, process.Time);
        Load(known);
        var capacity = new EdgeCapacity(
            new AdmissionOptions(), connectionsMax: 10_000, () => null, () => known.LiveEdges);
        var gate = new AdmissionGate(capacity, new ImageLimits(), new AdmissionMetrics(world), process.Time);
        _running = (process, known, gate);
        if (world.Bug != PlantedBug.FeedAbandoned || !world.CutOff.Contains(region)) Follow(process, known);
        process.Watch(SavePeriodicallyAsync(process, known));
    }

    /// <summary>Returns the caller that a key identifies, or null if the edge is down or rejects the key.</summary>
    public Caller? Authenticate(KeyHash key)
    {
        if (_running is not var (process, known, _) || known.UsableTable is not { } table) return null;
        var finding = table.Find(key, process.Time.GetUtcNow());
        world.Keys.CheckLookup(process.Name, key, table, finding.Standing);
        return finding.Standing == KeyStatus.Live ? finding.Caller : null;
    }

    /// <summary>Sends requests at one instant, and returns how many of them the rate limit admits.</summary>
    public int Flood(KeyHash key, int requests) => Authenticate(key) is { } caller
        ? Enumerable.Range(0, requests).Count(_ => _running!.Value.Gate.TakeToken(caller).IsTaken)
        : 0;

    // As in the product, each process has a new reader ID, so management counts a crashed edge until its ID expires.
    private void Follow(SimProcess process, IdentityCache known)
    {
        var feed = new SimFeed(world.Management, world.Network, process);
        var follower = new IdentityFollower(
            feed, known, new SnapshotLoader(feed, known, Identity, process.Time, new SimLog<SnapshotLoader>(process)),
            new IdentityReader(process.Name, IdentityRole.Edge) { Region = region },
            new FeedBackoff(new Jitter(new Random(world.Line.Chance.Next())), Identity, process.Time),
            new IdentityMetrics(world, known), Identity, process.Time, new SimLog<IdentityFollower>(process));
        process.Watch(follower.RunAsync(CancellationToken.None));
    }

    private void Load(IdentityCache known)
    {
        if (_saved is null) return;
        var table = new IdentityTable();
        table.Apply(_saved);
        known.ReplaceTable(table, TimeSpan.Zero);
    }

    private async Task SavePeriodicallyAsync(SimProcess process, IdentityCache known)
    {
        while (process.IsAlive)
        {
            await Task.Delay(Identity.Value.SaveInterval, process.Time);
            if (known.Table is not { } table) continue;
            _saved = new IdentityPage
            {
                Entries = [.. table.GetEntries()],
                Reaches = table.AppliedRevision,
                Head = table.AppliedRevision,
                At = process.Time.GetUtcNow(),
                LiveEdges = world.Bug == PlantedBug.EdgeCountNotSaved ? 1 : known.LiveEdges,
            };
        }
    }
}
