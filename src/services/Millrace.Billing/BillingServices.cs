using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Billing.Archive;
using Millrace.Billing.Exporting;
using Millrace.Billing.Plans;
using Millrace.Billing.Regions;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Originals;

namespace Millrace.Billing;

/// <summary>Registers the billing services.</summary>
public static class BillingServices
{
    /// <summary>
    /// Registers <see cref="BillingService"/>. Requires <see cref="IObjectStore"/> and <see cref="IPlanHistory"/>;
    /// <see cref="IUsageLedger"/>, <see cref="ColdStore"/>, <see cref="IBillingRegions"/> and
    /// <see cref="SharedOriginalsStore"/> are optional. Binds the <c>Billing</c> and <c>Archive</c> sections.
    /// </summary>
    public static IServiceCollection AddBilling(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddBillingOptions();
        services.AddSettings<ArchiveOptions>();
        services.AddSingleton(provider => new BillingService(
            provider.GetRequiredService<IObjectStore>(), provider.GetService<IUsageLedger>(),
            provider.GetRequiredService<IPlanHistory>(), provider.GetService<ColdStore>(),
            provider.GetRequiredService<IOptions<BillingOptions>>(),
            provider.GetRequiredService<IOptions<ArchiveOptions>>(), provider.GetRequiredService<TimeProvider>(),
            provider.GetService<IBillingRegions>(), provider.GetService<SharedOriginalsStore>()?.Store));
        return services;
    }

    /// <summary>
    /// Registers <see cref="SealedHours"/>, which requires <see cref="IObjectStore"/>. Binds the <c>Billing</c>
    /// configuration section.
    /// </summary>
    public static IServiceCollection AddSealedHours(this IServiceCollection services)
    {
        services.AddBillingOptions();
        return services.AddSingleton<SealedHours>();
    }

    private static void AddBillingOptions(this IServiceCollection services)
    {
        services.AddSettings<BillingOptions>();
    }

    /// <summary>
    /// Registers the background service that finalizes hourly usage and archives old usage while the host is running.
    /// </summary>
    public static IServiceCollection AddBillingLoop(this IServiceCollection services)
    {
        services.AddMetrics();
        services.AddSingleton<BillingMetrics>();
        services.AddSingleton<BillingHealth>();
        services.AddHostedService<BillingLoop>();
        return services;
    }
}
