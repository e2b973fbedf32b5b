using System.Reflection;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.Status;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Status;

/// <summary>Builds a status report from the edge's in-memory state.</summary>
internal sealed class EdgeReportFactory(
    TrafficWindow traffic, ITicketQueue queue, Fleet fleet, IPoisonLedger ledger, IOptions<DispatchOptions> dispatch,
    IOptions<StatusOptions> options)
{
    private const int WarningsMax = 16;

    private static readonly string Version = typeof(EdgeReportFactory).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    /// <inheritdoc cref="TrafficWindow.Read"/>
    public EdgeReport Create(DateTimeOffset since)
    {
        var cells = queue.Health;
        var entries = ledger.List();
        var quarantined = entries.Where(entry => entry.IsQuarantined).ToList();
        return new EdgeReport(
            dispatch.Value.Name, Version, traffic.StartedAt, options.Value.Interval.TotalSeconds, traffic.Read(since),
            [.. GetLanes(cells)], [.. fleet.List().Take(EdgeReport.WorkersMax).Select(ToReport)],
            [.. quarantined.Take(EdgeReport.ItemsMax).Select(ToReport)],
            [.. GetWarnings(cells, quarantined.Count).Take(WarningsMax)],
            new BlockedImages(entries.Count(entry => entry.HeldUntil is not null), quarantined.Count));
    }

    private static IEnumerable<LaneReport> GetLanes(IReadOnlyList<CellHealth> cells) =>
        from cell in cells
        where cell.IsHealthy && cell.IsBacklogKnown
        from lane in cell.Lanes
        group lane by lane.Lane into same
        select new LaneReport(
            same.Key.Name(), same.Sum(lane => lane.Depth), same.Max(lane => lane.OldestAge.TotalSeconds));

    private IEnumerable<string> GetWarnings(IReadOnlyList<CellHealth> cells, int quarantined)
    {
        if (ledger.LagReason is { } lag) yield return $"The list of quarantined images is out of date: {lag}";
        if (quarantined > EdgeReport.ItemsMax)
            yield return $"More than {EdgeReport.ItemsMax} images are quarantined. Only the latest are listed.";
        foreach (var warning in QueueWarnings.Find(cells)) yield return warning;
    }

    private static WorkerReport ToReport(FleetMember member) =>
        new(member.Worker.Instance, member.Worker.Name, member.Worker.Kernels, member.IsThrottled);

    private static QuarantineReport ToReport(PoisonEntry entry) => new(
        entry.Fingerprint.Text, entry.Strikes, entry.Tenant, entry.Cause.ToString().ToLowerInvariant(), entry.LastAt,
        entry.ExpiresAt);
}
