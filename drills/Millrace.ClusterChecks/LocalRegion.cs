using Millrace.Harness.Running;

namespace Millrace.ClusterChecks;

/// <summary>Starts a region on the loopback interface and prints its processes.</summary>
internal static class LocalRegion
{
    public static async Task<RunningRegion> StartAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine(
            $"starting {options.Brokers} brokers, {options.Workers} workers, {options.Edges} edges and "
            + $"{options.Management} management replicas; logs in {options.Folder}");
        var region = await RunningRegion.StartAsync(options, cancellationToken);
        foreach (var node in region.Brokers.Nodes)
            Console.Out.WriteLine($"  broker {node.Name}  pid {node.ProcessId}  127.0.0.1:{node.Port}");
        var management = region.Management?.Replicas ?? [];
        foreach (var role in management.Concat(region.Workers).Concat(region.Edges).Concat(region.WebhookSenders))
        {
            var inside = role.Start.InternalAddress is { } address ? $"  internal {address}" : "";
            Console.Out.WriteLine($"  {role.Name}  pid {role.Id}  {role.Start.Address}{inside}");
        }
        return region;
    }
}
