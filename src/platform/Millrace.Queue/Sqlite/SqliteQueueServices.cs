using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Millrace.Configuration;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;

namespace Millrace.Queue.Sqlite;

/// <summary>Registers the embedded ticket queue and poison ledger.</summary>
public static class SqliteQueueServices
{
    /// <summary>
    /// Registers an <see cref="ITicketQueue"/> and an <see cref="IPoisonLedger"/> that are opened at host startup.
    /// <see cref="PoisonRules"/>, <see cref="QueueMetrics"/> and <see cref="TimeProvider"/> are added if they are not
    /// registered yet. Options are bound to the section <c>Queue:Sqlite</c>. Call this method before registering
    /// services that use the queue, because hosted services start in registration order and stop in reverse order.
    /// </summary>
    public static IServiceCollection AddSqliteQueue(this IServiceCollection services)
    {
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(new PoisonRules());
        services.TryAddSingleton<QueueMetrics>();
        services.AddSettings<SqliteQueueOptions>();
        services.AddSingleton<SqliteTicketQueue>();
        services.AddSingleton<SqlitePoisonLedger>();
        services.AddSingleton<ITicketQueue>(provider => provider.GetRequiredService<SqliteTicketQueue>());
        services.AddSingleton<IPoisonLedger>(provider => provider.GetRequiredService<SqlitePoisonLedger>());
        services.AddHostedService(provider => provider.GetRequiredService<SqliteTicketQueue>());
        services.AddHostedService(provider => provider.GetRequiredService<SqlitePoisonLedger>());
        return services;
    }
}
