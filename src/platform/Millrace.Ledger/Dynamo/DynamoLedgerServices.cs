using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>Registers the DynamoDB usage ledger.</summary>
public static class DynamoLedgerServices
{
    /// <summary>
    /// Registers <see cref="IUsageLedger"/> and <see cref="IUsageRows"/> backed by DynamoDB, a startup check of the
    /// table, <see cref="LedgerHealth"/>, and a default <see cref="TimeProvider"/>. Binds the <c>Ledger:Dynamo</c>
    /// configuration section. Call this method before registering services that use the ledger.
    /// </summary>
    public static IServiceCollection AddDynamoLedger(this IServiceCollection services)
    {
        services.AddLedgerCommon<DynamoLedger>();
        services.AddSettings<DynamoLedgerOptions>();
        services.AddSingleton(provider => new DynamoLedger(
            provider.GetRequiredService<IOptions<DynamoLedgerOptions>>(),
            provider.GetRequiredService<LedgerMetrics>(), provider.GetRequiredService<TimeProvider>(),
            RandomNumberGenerator.GetInt32(int.MaxValue), findStore: provider.GetService<IObjectStore>));
        services.AddHostedService<DynamoStartupCheck>();
        services.AddHostedService<DailyTotalsUpdater>();
        return services;
    }
}
