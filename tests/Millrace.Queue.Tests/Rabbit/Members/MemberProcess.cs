using System.Diagnostics.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Members;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit.Members;

/// <summary>The queue client of an edge, a worker or a sender, composed as in a region.</summary>
internal sealed class MemberProcess(IHost host) : IAsyncDisposable
{
    public ITicketQueue Queue => host.Services.GetRequiredService<ITicketQueue>();

    public RegionMembership Membership => host.Services.GetRequiredService<RegionMembership>();

    public IRegionNotices Notices => host.Services.GetRequiredService<IRegionNotices>();

    public static async Task<MemberProcess> StartAsync(
        RabbitStore rabbit, string role, IObjectStore store, int cells = 1)
    {
        var identity = new StoreIdentity(StoreIdentity.Key);
        var id = Guid.CreateVersion7(TimeProvider.System.GetUtcNow());
        await StoreIdentity.FindOrCreateAsync(store, StoreIdentity.Key, CancellationToken.None);
        await identity.ReadAsync(store, CancellationToken.None);
        rabbit.Options = rabbit.Options with { Cells = cells };
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Configuration.AddInMemoryCollection(rabbit.Settings());
        builder.Services.AddSingleton(identity).AddSingleton(new JobRepository(store)).AddRabbitQueue(id.GetHashCode())
            .AddRegionMembership(new Member(id, role, "host", new Dictionary<string, string>()));
        var host = builder.Build();
        await host.StartAsync(CancellationToken.None);
        return new(host);
    }

    /// <summary>Returns the value of a gauge, or null if it has none.</summary>
    public int? ReadGauge(string name)
    {
        var meters = host.Services.GetRequiredService<IMeterFactory>();
        return Gauges.Read(meters, name) is [.., var value] ? (int)value : null;
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(CancellationToken.None);
        await ((IAsyncDisposable)host).DisposeAsync();
    }
}
