using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Regions;

/// <summary>
/// Runs one seed of the scenario in which several regions share a management service. After random faults, one region
/// is cut off, its edges restart, and it then returns or is lost. A tenant must have its full limit in every region,
/// and a revocation must reach every region that is connected.
/// </summary>
internal sealed class FeedScenario(FeedWorld world)
{
    // Divisible by every number of edges, so that no quota is rounded.
    private const int Burst = 12;
    private const int KeyCount = 8;
    private const int FaultsMax = 8;
    private const string Tenant = "acme";
    private static readonly TimeSpan FaultDuration = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan RevocationLimit = TimeSpan.FromSeconds(2);

    // Covers a restart, the expiry of the crashed edge's reader ID, a long poll and the next save of the snapshot.
    private static readonly TimeSpan RecoveryDuration = TimeSpan.FromSeconds(40);

    // Covers a long poll that times out and the longest retry delay, and then one more poll that counts all edges.
    private static readonly TimeSpan ReconnectDuration = TimeSpan.FromSeconds(15);

    private readonly Timeline _line = world.Line;
    private readonly List<KeyEntry> _valid = [];
    private readonly List<KeyHash> _revoked = [];
    private readonly Dictionary<string, int> _words = [];

    /// <summary>Runs a seed.</summary>
    /// <param name="bug">The bug to plant.</param>
    /// <param name="trace">The trace to write, or null for none.</param>
    public static SeedResult Run(int seed, PlantedBug bug, SimTrace? trace)
    {
        var outside = SynchronizationContext.Current;
        try
        {
            using var world = new FeedWorld(new Timeline(seed) { Trace = trace }, bug);
            return new FeedScenario(world).Run(seed);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outside);
        }
    }

    private SeedResult Run(int seed)
    {
        CreateAccount();
        foreach (var edge in world.Edges) edge.Start();
        InjectRandomFaults();
        Check();
        var region = Any(world.Regions);
        CutOff(region);
        Check();
        if (_line.Hits(0.7)) Reconnect(region);
        else Lose(region);
        RunFor(ReconnectDuration);
        Check();
        if (_line.HasCrossThreadCall)
            world.Checker.ReportViolation("thread", "code escaped from its context to the thread pool");
        return new SeedResult(seed, world.Checker.First, _line.Events, _line.EventHash, _line.Now, _words, _line.Trace);
    }

    private void InjectRandomFaults()
    {
        Action[] faults =
        [
            () => Any(world.Edges).Kill(),
            () => world.CutOff.Add(Any(world.Regions)),
            () => world.CutOff.Remove(Any(world.Regions)),
            () => world.Management.IsDown = !world.Management.IsDown,
            world.Management.PruneHistory,
            RevokeKey,
        ];
        for (var fault = _line.Chance.Next(FaultsMax); fault > 0; fault--)
            _line.After(_line.Between(0, FaultDuration.TotalMilliseconds), null, Any(faults));
        RunFor(FaultDuration);
        _line.Trace?.Write(_line.Now, "FAULTS", "stopped");
        world.Faults.Clear();
        world.CutOff.Clear();
        world.Management.IsDown = false;
        RunFor(RecoveryDuration);
    }

    // Some cuts end before management stops counting the region's edges, and others last longer.
    private void CutOff(string region)
    {
        _line.Trace?.Write(_line.Now, "NEMESIS", $"region {region} is cut off");
        world.CutOff.Add(region);
        var duration = _line.Between(1_000, 20_000);
        foreach (var edge in world.Edges.Where(edge => edge.Region == region && _line.Hits(0.5)))
        {
            _line.After(_line.Between(0, duration.TotalMilliseconds), null, edge.Kill);
            Count("cut-off edge restarted");
        }
        if (_line.Hits(0.3)) _line.After(duration, null, world.Management.PruneHistory);
        RevokeKey();
        RunFor(duration + RegionalEdge.DowntimeMax);
    }

    private void Reconnect(string region)
    {
        _line.Trace?.Write(_line.Now, "NEMESIS", $"region {region} returns");
        world.CutOff.Clear();
        Count("region returned");
    }

    private void Lose(string region)
    {
        _line.Trace?.Write(_line.Now, "NEMESIS", $"region {region} is lost");
        world.Lost.Add(region);
        foreach (var edge in world.Edges.Where(edge => edge.Region == region)) edge.Kill();
    }

    private void Check()
    {
        RevokeKey();
        RunFor(RevocationLimit);
        foreach (var edge in world.Edges.Where(edge => !world.CutOff.Contains(edge.Region)))
        {
            if (_revoked.Exists(key => edge.Authenticate(key) is not null))
                world.Checker.ReportViolation("revocation", $"{edge.Name} is connected but accepts a revoked key");
        }
        foreach (var region in world.Regions.Except(world.Lost))
        {
            var admitted = world.Edges.Where(edge => edge.Region == region)
                .Sum(edge => edge.Flood(_valid[0].Hash, 2 * Burst));
            if (admitted == Burst) Count("full limit");
            else world.Checker.ReportViolation("limit", $"region {region} admitted {admitted} instead of {Burst}");
        }
    }

    private void CreateAccount()
    {
        var limits = new TenantLimits
        {
            RequestsPerSecond = Burst,
            Burst = Burst,
            InFlight = 1000,
            JobsOpen = 1000,
            BytesMax = 1 << 20,
            PixelsMax = 1L << 30,
            Lanes = Lanes.Images,
            Retention = TimeSpan.FromDays(7),
        };
        world.Management.Put(
            new PlanEntry { Revision = 0, Plan = "free", Limits = limits },
            new TenantEntry { Revision = 0, Tenant = Tenant, Plan = "free", State = TenantState.Active });
        foreach (var id in Enumerable.Range(0, KeyCount).Select(number => $"key_{number}"))
        {
            _valid.Add(
                new() { Revision = 0, Hash = KeyHash.Compute(id), Id = id, Tenant = Tenant, Scopes = KeyScopes.All });
            world.Management.Put(_valid[^1]);
            world.Keys.RecordCreated(_valid[^1].Hash);
        }
    }

    // The first key is never revoked.
    private void RevokeKey()
    {
        if (_valid is not [_, .., var key]) return;
        _valid.Remove(key);
        world.Management.Put(key with { IsRemoved = true });
        world.Keys.Revoked(key.Hash);
        _revoked.Add(key.Hash);
    }

    private void RunFor(TimeSpan duration)
    {
        var end = _line.Now + duration;
        while (world.Checker.First is null && _line.Step(end))
        {
            // Each call to Step runs one event.
        }
    }

    private void Count(string word) => _words[word] = _words.GetValueOrDefault(word) + 1;

    private T Any<T>(IReadOnlyList<T> some) => some[_line.Chance.Next(some.Count)];
}
