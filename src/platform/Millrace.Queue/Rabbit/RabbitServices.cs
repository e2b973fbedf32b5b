using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit.Links;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Queue.Rabbit;

/// <summary>Registers the RabbitMQ ticket queue and poison ledger.</summary>
public static class RabbitServices
{
    /// <summary>
    /// Registers <see cref="ITicketQueue"/> and <see cref="IPoisonLedger"/> on RabbitMQ, and <see cref="RabbitBroker"/>
    /// for readiness checks. <see cref="PoisonRules"/>, <see cref="QueueMetrics"/> and <see cref="TimeProvider"/> are
    /// added if they are not registered yet. Options are bound to the section <c>Queue:Rabbit</c>. Host startup does
    /// not wait for the broker. Call this method before registering services that use the queue, because hosted
    /// services stop in reverse order and stopping the queue requeues all leased tickets.
    /// </summary>
    /// <param name="seed">
    /// The random seed for jitter and node selection. It must differ between processes, so that they do not retry in
    /// step or all start with the same node.
    /// </param>
    public static IServiceCollection AddRabbitQueue(this IServiceCollection services, int seed)
    {
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(new PoisonRules());
        services.AddSettings<RabbitQueueOptions>();
        services.TryAddSingleton<QueueMetrics>();
        services.AddSingleton<RabbitMetrics>();
        services.AddSingleton(provider => new RabbitBroker(
            provider.GetRequiredService<IOptions<RabbitQueueOptions>>(),
            provider.GetRequiredService<RabbitMetrics>(), provider.GetRequiredService<TimeProvider>(),
            new Random(seed), provider.GetRequiredService<ILogger<RabbitBroker>>(),
            provider.GetService<ProcessAcceptance>()?.Broker));
        services.AddSingleton(provider => new RabbitTicketQueue(
            provider.GetRequiredService<IOptions<RabbitQueueOptions>>(),
            provider.GetRequiredService<RabbitBroker>(), provider.GetRequiredService<QueueMetrics>(),
            provider.GetRequiredService<TimeProvider>(), new Random(seed),
            provider.GetRequiredService<ILoggerFactory>(), provider.GetService<RegionMembership>(),
            provider.GetService<JobRepository>()));
        services.AddSingleton<RabbitPoisonLedger>();
        services.AddSingleton<ITicketQueue>(provider => provider.GetRequiredService<RabbitTicketQueue>());
        services.AddSingleton<IPoisonLedger>(provider => provider.GetRequiredService<RabbitPoisonLedger>());
        services.AddHostedService<RabbitHostedService>();
        return services;
    }

    /// <summary>
    /// Registers <see cref="RegionMembership"/>, which the queue then enforces, and <see cref="IRegionNotices"/>.
    /// Requires <see cref="AddRabbitQueue"/> and a <see cref="Core.Objects.StoreIdentity"/>.
    /// </summary>
    /// <param name="self">This process, without its number of cells and the ID of its store.</param>
    public static IServiceCollection AddRegionMembership(this IServiceCollection services, Member self) => services
        .AddSingleton(provider => ActivatorUtilities.CreateInstance<RegionMembership>(provider, self))
        .AddSingleton<MemberNotices>()
        .AddSingleton<IRegionNotices>(provider => provider.GetRequiredService<MemberNotices>())
        .AddHostedService<MemberExchange>();

    // Injecting the queue and the ledger creates them at startup, so that polling and reading begin before the first
    // ticket arrives.
    private sealed class RabbitHostedService(RabbitBroker broker, RabbitTicketQueue queue, RabbitPoisonLedger ledger)
        : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            broker.Start();
            return Task.CompletedTask;
        }

        // The container disposes the broker client after the queue and the ledger.
        public Task StopAsync(CancellationToken cancellationToken) =>
            Task.WhenAll(queue.DisposeAsync().AsTask(), ledger.DisposeAsync().AsTask());
    }
}
