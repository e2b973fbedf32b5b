using Microsoft.Extensions.DependencyInjection;
using Millrace.Configuration;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Sqlite;

/// <summary>Registers the embedded SQLite usage ledger.</summary>
public static class SqliteLedgerServices
{
    /// <summary>
    /// Registers <see cref="IUsageLedger"/> and <see cref="IUsageRows"/> backed by SQLite, <see cref="LedgerHealth"/>,
    /// and a default <see cref="TimeProvider"/>. Binds the <c>Ledger:Sqlite</c> configuration section. Call this method
    /// before registering services that use the ledger, because hosted services start in registration order and stop in
    /// reverse order.
    /// </summary>
    public static IServiceCollection AddSqliteLedger(this IServiceCollection services)
    {
        services.AddLedgerCommon<SqliteLedger>();
        services.AddSettings<SqliteLedgerOptions>();
        services.AddSingleton<SqliteLedger>();
        services.AddHostedService(provider => provider.GetRequiredService<SqliteLedger>());
        return services;
    }
}
