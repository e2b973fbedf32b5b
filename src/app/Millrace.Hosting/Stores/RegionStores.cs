using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Originals;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Hosting.Stores;

/// <summary>Guards the stores of an edge, a worker or a webhook sender.</summary>
internal static class RegionStores
{
    private const string IdentityFolder = "Identity:Folder";
    private const string ServiceFolder = "Service:Folder";

    private static readonly TimeSpan AnnouncementTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Guards a store that is already registered, and returns its identity.</summary>
    /// <param name="kind">One of <see cref="StoreKinds"/>.</param>
    /// <param name="role">One of the roles that <see cref="Member"/> defines.</param>
    public static StoreIdentity Guard(IServiceCollection services, string kind, string role)
    {
        var identity = new StoreIdentity(StoreGuards.GetKey(kind));
        StoreGuards.AddWatched(services, kind, identity, provider => CreateRecord(provider, kind, role));
        return identity;
    }

    private static IStoreRecord CreateRecord(IServiceProvider services, string kind, string role)
    {
        var settings = services.GetRequiredService<IConfiguration>();
        var folder = settings[IdentityFolder] is { Length: > 0 } path ? path : settings[ServiceFolder];
        var log = services.GetRequiredService<ILogger<StoreIdFile>>();
        if (role != Member.Edge)
        {
            return new AnnouncedStoreRecord(
                ManagedStoreRecord.DescribeAcceptance(settings[RegionNames.Setting]), new(folder, kind, log),
                AnnouncementTimeout, TimeProvider.System);
        }
        if (services.GetService<IStoreFeed>() is null)
        {
            // An open edge has no management service, in which an operator could replace a record.
            return new AnnouncedStoreRecord(
                "stop all edges, and start them again", new(null, kind, log), TimeSpan.Zero, TimeProvider.System);
        }
        var hasOriginalsBucket =
            services.GetRequiredService<IServiceProviderIsService>().IsService(typeof(SharedOriginalsStore));
        return ActivatorUtilities.CreateInstance<ManagedStoreRecord>(
            services, kind, hasOriginalsBucket, new StoreIdFile(folder, kind, log));
    }
}
