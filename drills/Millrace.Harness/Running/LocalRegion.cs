namespace Millrace.Harness.Running;

/// <summary>Runs a region on the loopback interface for a person to use, and prints how to use it.</summary>
internal static class LocalRegion
{
    /// <summary>Starts the region and prints its processes.</summary>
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

    /// <summary>Creates a tenant, prints how to use and break the region, and waits for Ctrl+C.</summary>
    public static async Task KeepAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        var management = region.Management!;
        var tenant = await management.CreateTenantAsync("first", cancellationToken);
        var (key, _) = await management.CreateKeyAsync(tenant, cancellationToken);
        var servers = string.Join(' ', region.Roles.Select(role => role.Start.Address.AbsoluteUri.TrimEnd('/')));
        var kills = region.Brokers.Nodes.Select((node, index) => (Name: $"rabbitmq-{index + 1}", Id: node.ProcessId))
            .Concat(region.Roles.Select(role => (role.Name, role.Id)))
            .Select(process => $"  kill -9 {process.Id,-8} # {process.Name}");
        Console.Out.WriteLine($"""

            The region is running.
              console      {management.Replicas[0].Start.Address}console
              management   {management.Addresses}
              owner token  {management.Token}
              API key      {key}

            Convert a photo:
              curl -H 'Authorization: Bearer {key}' --data-binary @tests/corpus/p10-wine.jpg \
                '{region.Edges[0].Start.Address}v1/images:convert?width=300&format=webp' -o artifacts/out.webp

            Watch the processes:
              {region.Options.ProgramPath} top --server {servers}

            Kill a process, which is not restarted. To pause it instead, use -STOP and then -CONT.
            {string.Join('\n', kills)}

            Press Ctrl+C to stop the region.
            """);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Console.Out.WriteLine("stopping");
    }
}
