using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Processes;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Load;

/// <summary>
/// Clients that send conversions at random times, whatever the latency, and never retry. The tenant of rank n sends 1/n
/// times as many requests as the largest. A load balancer sends each request to a random running edge.
/// </summary>
internal sealed class LoadTraffic
{
    // Half of the requests are for images that were converted before, because only those can be hedged.
    private const double PopularShare = 0.5;
    private const int PopularImages = 200;

    private static readonly TenantLimits Limits = new()
    {
        RequestsPerSecond = 2_000,
        Burst = 4_000,
        InFlight = 10_000,
        JobsOpen = 1_000,
        BytesMax = 1 << 20,
        PixelsMax = 1L << 30,
        Lanes = Lanes.Images,
        Retention = TimeSpan.FromDays(7),
    };

    private readonly Region _region;
    private readonly Timeline _line;
    private readonly (string Name, KeyHash Key)[] _tenants;
    private readonly double[] _cumulativeWeights;
    private readonly SimImage[] _popular;

    /// <summary>Creates the tenants, each with one key.</summary>
    public LoadTraffic(Region region, int tenants)
    {
        (_region, _line) = (region, region.Line);
        _tenants = [.. Enumerable.Range(1, tenants).Select(rank => ($"tenant-{rank}", KeyHash.Compute($"key-{rank}")))];
        var total = 0.0;
        _cumulativeWeights = [.. Enumerable.Range(1, tenants).Select(rank => total += 1.0 / rank)];
        _popular = [.. Enumerable.Range(0, PopularImages).Select(_ => region.Images.Add(SimImageKind.Harmless))];
        region.Management.Put(new PlanEntry { Revision = 0, Plan = "plan", Limits = Limits });
        region.Management.Put(_tenants.SelectMany(tenant => new IdentityEntry[]
        {
            new TenantEntry { Revision = 0, Tenant = tenant.Name, Plan = "plan", State = TenantState.Active },
            new KeyEntry
            {
                Revision = 0, Hash = tenant.Key, Id = $"key_{tenant.Name}", Tenant = tenant.Name,
                Scopes = KeyScopes.All,
            },
        }));
    }

    /// <summary>The number of conversions that each tenant has received.</summary>
    public Dictionary<string, long> Received { get; } = [];

    /// <summary>Starts sending harmless images.</summary>
    /// <returns>A tally that is complete once all requests have ended.</returns>
    public LoadTally Start(double perSecond, TimeSpan duration)
    {
        var (tally, end) = (new LoadTally(), _line.Now + duration);
        SendNext();
        return tally;

        void SendNext()
        {
            if (_line.Now >= end) return;
            var isPopular = _line.Hits(PopularShare);
            Send(isPopular ? Any(_popular) : _region.Images.Add(SimImageKind.Harmless), tally);
            _line.After(TimeSpan.FromSeconds(-Math.Log(1 - _line.Chance.NextDouble()) / perSecond), null, SendNext);
        }
    }

    /// <summary>Sends one request of a random tenant.</summary>
    public void Send(SimImage image, LoadTally tally)
    {
        var rank = Array.BinarySearch(_cumulativeWeights, _line.Chance.NextDouble() * _cumulativeWeights[^1]);
        var (tenant, key) = _tenants[rank < 0 ? ~rank : rank];
        var edge = Any([.. _region.Edges.Select(host => host.Current).OfType<EdgeProcess>()]);
        var request = new SimRequest(edge.Process.NewId(), tenant, key, image, IsJob: false);
        tally.RecordRequest(edge.Process);
        edge.Process.After(TimeSpan.Zero, () => edge.Process.Watch(ServeAsync(edge, request, tally)));
    }

    private async Task ServeAsync(EdgeProcess edge, SimRequest request, LoadTally tally)
    {
        var sentAt = _line.Now;
        var response = await edge.ServeAsync(request, CancellationToken.None);
        _region.Order.RecordRequestEnded(request.Id);
        tally.RecordResponse(edge.Process, response.Word, _line.Now - sentAt);
        if (response.Made is not { } result) return;
        Received[request.Tenant] = Received.GetValueOrDefault(request.Tenant) + 1;
        if (!result.AsSpan().SequenceEqual(request.Picture.ExpectedResult))
            _region.Checker.ReportViolation("result", $"{request.Id:N} received the result of another image");
    }

    private T Any<T>(T[] some) => some[_line.Chance.Next(some.Length)];
}
