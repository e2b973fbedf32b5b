using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Core.Retries;
using Millrace.Core.Status;
using Millrace.Identity.Feed;
using Millrace.Identity.Following;

namespace Millrace.Identity;

/// <summary>Registers the services that replicate tenants and keys.</summary>
public static class IdentityServices
{
    /// <summary>
    /// Adds <see cref="IdentityCache"/> (also as <see cref="ITenantDirectory"/>), <see cref="KeyLookup"/> and the
    /// replication services, configured from the <c>Identity</c> section. Requires an <see cref="IIdentityFeed"/>:
    /// either the in-process management feed or the one from <see cref="AddHttpIdentityFeed"/>. Call this before adding
    /// the HTTP server, so that the snapshot file is loaded before requests arrive.
    /// </summary>
    /// <param name="seed">The seed for retry jitter. Use a different value in each process.</param>
    public static IServiceCollection AddIdentity(this IServiceCollection services, IdentityRole role, int seed)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddSettings<IdentityOptions>();
        services.AddSingleton<IdentityCache>();
        services.AddSingleton<ITenantDirectory>(provider => provider.GetRequiredService<IdentityCache>());
        services.AddSingleton<CredentialRetirement>();
        services.AddSingleton<IdentityMetrics>();
        services.AddSingleton<SnapshotLoader>();
        services.AddRegionDirectory();
        services.AddSingleton(provider => CreateReader(provider, role));
        services.AddSingleton(provider => new FeedBackoff(
            new Jitter(new Random(seed)), provider.GetRequiredService<IOptions<IdentityOptions>>(),
            provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton(provider => new KeyLookup(
            provider.GetRequiredService<IIdentityFeed>(), provider.GetRequiredService<IdentityReader>(),
            provider.GetRequiredService<IdentityCache>(), provider.GetRequiredService<IdentityMetrics>(),
            provider.GetRequiredService<IOptions<IdentityOptions>>(), provider.GetRequiredService<TimeProvider>()));
        services.AddHostedService<EdgeDeregistration>();
        services.AddHostedService<SnapshotFileService>();
        services.AddHostedService<IdentityFollower>();
        return services;
    }

    /// <summary>
    /// Adds an HTTP client for the feed of a remote management service, configured from the <c>Identity:Feed</c>
    /// section.
    /// </summary>
    public static IServiceCollection AddHttpIdentityFeed(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddSettings<HttpFeedOptions>();
        services.AddSingleton<IValidateOptions<HttpFeedOptions>, HttpFeedConnectionValidator>();
        services.AddSingleton<IIdentityFeed, HttpIdentityFeed>();
        // Each instance has its own connections, so purges and reports never hold up the replication of keys.
        services.AddSingleton<IPurgeFeed, HttpIdentityFeed>();
        services.AddSingleton<IOriginalsFeed, HttpIdentityFeed>();
        services.AddSingleton<IStoreFeed, HttpIdentityFeed>();
        services.AddSingleton<IStatusReceiver, HttpIdentityFeed>();
        return services;
    }

    /// <summary>
    /// Adds <see cref="IRegionDirectory"/>. Without <see cref="AddIdentity"/>, the directory lists no regions. Safe to
    /// call more than once.
    /// </summary>
    public static IServiceCollection AddRegionDirectory(this IServiceCollection services)
    {
        services.TryAddSingleton<IRegionDirectory>(provider => new RegionDirectory(
            provider.GetService<IConfiguration>()?[RegionNames.Setting] ?? RegionNames.Default,
            provider.GetService<IdentityCache>()));
        return services;
    }

    private static IdentityReader CreateReader(IServiceProvider provider, IdentityRole role)
    {
        var id = Guid.CreateVersion7(provider.GetRequiredService<TimeProvider>().GetUtcNow()).ToString("N");
        // A process that records no usage does not validate the setting, and must start with any value.
        var region = provider.GetRequiredService<IRegionDirectory>().LocalName;
        return new IdentityReader(id, role) { Region = RegionNames.IsValid(region) ? region : null };
    }
}
