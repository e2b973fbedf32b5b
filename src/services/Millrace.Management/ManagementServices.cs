using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Management.Audit;
using Millrace.Management.Feed;
using Millrace.Management.Keys;
using Millrace.Management.Plans;
using Millrace.Management.Store;
using Millrace.Management.Tenants;

namespace Millrace.Management;

/// <summary>
/// Registers the database-backed management services: tenants, keys, plans, the audit log and the feed.
/// </summary>
public static class ManagementServices
{
    /// <summary>
    /// Adds the repositories, the <see cref="IIdentityFeed"/> implementation, and a startup task that opens the
    /// database. Configured from the <c>Management:Store</c> section.
    /// </summary>
    public static IServiceCollection AddManagementStore(this IServiceCollection services)
    {
        services.AddOptions<StoreOptions>().BindConfiguration("Management:Store").ValidateOnStart();
        services.AddSingleton<IValidateOptions<StoreOptions>, StoreOptionsValidator>();
        services.AddSingleton<IValidateOptions<StoreOptions>, StoreKindCheck>();
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton<DatabaseConnector>().AddSingleton<ChangeSignal>().AddSingleton<ChangeLog>();
        services.AddSingleton<StoreOpening>().AddSingleton<Sealing>().AddSingleton<ReaderList>();
        services.AddSingleton(provider => new PlanRepository(Log(provider), Database(provider)));
        services.AddSingleton(provider => new TenantRepository(Log(provider), Database(provider), Options(provider)));
        services.AddSingleton(provider => new KeyRepository(Log(provider), Database(provider), Options(provider)));
        services.AddSingleton(provider => new AuditReader(Database(provider)));
        services.AddSingleton(provider => new PlanChoices(Database(provider)));
        services.AddSingleton(provider => new ExtrasRepository(
            provider.GetRequiredService<TenantRepository>(), Database(provider),
            provider.GetRequiredService<Sealing>()));
        services.AddSingleton<IIdentityFeed, DirectoryFeed>();
        services.AddSingleton<Housekeeping>();
        services.AddHostedService<StoreStart>();
        services.AddHostedService(provider => provider.GetRequiredService<Housekeeping>());
        return services;
    }

    private static ChangeLog Log(IServiceProvider provider) => provider.GetRequiredService<ChangeLog>();

    private static DatabaseConnector Database(IServiceProvider provider) =>
        provider.GetRequiredService<DatabaseConnector>();

    private static IOptions<StoreOptions> Options(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<StoreOptions>>();
}
