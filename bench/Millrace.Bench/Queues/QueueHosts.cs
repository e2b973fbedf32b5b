using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Millrace.Core.Tickets;
using Millrace.Engines;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Sqlite;

namespace Millrace.Bench.Queues;

/// <summary>Starts the queue implementations with the same service registrations as the executable.</summary>
internal static class QueueHosts
{
    private const int Seed = 1;

    /// <summary>Starts the embedded queue in the given directory.</summary>
    public static Task<TicketQueueLoop> EmbeddedAsync(string name, string folder, Lane lane) => StartAsync(
        name, lane, cells: 1, engines: [],
        new Dictionary<string, string?>
        {
            ["Queue:Sqlite:Folder"] = folder,
            ["Queue:Sqlite:MemoryTicketsMax"] = "100000",
        },
        services => services.AddSqliteQueue());

    /// <summary>Starts a queue that is connected to a RabbitMQ cluster.</summary>
    public static Task<TicketQueueLoop> RabbitAsync(
        string name, RabbitCluster brokers, int cells, Lane lane = Lane.Interactive)
    {
        var user = brokers.Nodes[0].Address.UserInfo.Split(':');
        Environment.SetEnvironmentVariable(RabbitQueueOptions.UserVariable, user[0]);
        Environment.SetEnvironmentVariable(RabbitQueueOptions.PasswordVariable, user[1]);
        var settings = new Dictionary<string, string?>
        {
            ["Queue:Rabbit:Cells"] = cells.ToString(CultureInfo.InvariantCulture),
        };
        foreach (var (index, node) in brokers.Nodes.Index())
        {
            settings[string.Create(CultureInfo.InvariantCulture, $"Queue:Rabbit:Nodes:{index}")] =
                string.Create(CultureInfo.InvariantCulture, $"amqp://127.0.0.1:{node.Port}");
        }
        int[] engines = [.. brokers.Nodes.Select(node => node.ProcessId)];
        return StartAsync(name, lane, cells, engines, settings, services => services.AddRabbitQueue(Seed));
    }

    private static async Task<TicketQueueLoop> StartAsync(
        string name, Lane lane, int cells, IReadOnlyList<int> engines, Dictionary<string, string?> settings,
        Action<IServiceCollection> add)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(settings);
        add(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        var queue = host.Services.GetRequiredService<ITicketQueue>();
        return new TicketQueueLoop(name, queue, lane, cells, engines, new HostStopper(host));
    }

    private sealed class HostStopper(IHost host) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }
}
