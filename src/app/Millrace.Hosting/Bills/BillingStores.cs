using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Hosting.Stores;
using Millrace.Management.Regions;
using Millrace.Management.Store;

namespace Millrace.Hosting.Bills;

/// <summary>Keeps billing from sealing and invoicing what an emptied or wrong bucket has.</summary>
internal static class BillingStores
{
    /// <summary>Guards the stores in billing's settings. Requires the management database.</summary>
    public static void Guard(IServiceCollection services)
    {
        foreach (var kind in (string[])[StoreKinds.Objects, StoreKinds.Originals])
        {
            StoreGuards.Add(services, kind, new(StoreGuards.GetKey(kind)), provider => CreateRecord(
                "REGION", cancellationToken => FindIdAsync(provider, kind, cancellationToken)));
        }
    }

    /// <summary>Guards the store in a region's record.</summary>
    public static IObjectStore Guard(IObjectStore store, string region, StoreIdentityRepository ids, TimeProvider time)
    {
        var record = CreateRecord(region, async cancellationToken =>
            (await ids.ReadAsync(region, cancellationToken)).GetValueOrDefault(StoreKinds.Objects));
        var name = StoreGuards.GetName(StoreKinds.Objects);
        return new GuardedObjectStore(new(store, name, new(StoreIdentity.Key), record, time));
    }

    private static ReadOnlyStoreRecord CreateRecord(string region, Func<CancellationToken, Task<string?>> find) => new(
        ManagedStoreRecord.DescribeAcceptance(region),
        async cancellationToken =>
        {
            try
            {
                return await find(cancellationToken);
            }
            catch (ManagementStoreException exception)
            {
                throw new ObjectStoreException(ObjectStoreFault.Unavailable, exception.Message, exception);
            }
        });

    // Returns null unless the regions that use the store agree on its ID.
    private static async Task<string?> FindIdAsync(
        IServiceProvider services, string kind, CancellationToken cancellationToken)
    {
        var ids = services.GetRequiredService<StoreIdentityRepository>();
        var regions = await services.GetRequiredService<RegionRepository>()
            .ListAsync(includeRemoved: true, cancellationToken);
        var settings = services.GetRequiredService<IConfiguration>();

        // With region records, billing can have a bucket of its own, which no edge records.
        var names = regions.Count == 0
            ? await ids.ListRegionsAsync(cancellationToken)
            : regions.Where(region => region.RemovedAt is null)
                .Where(region => kind == StoreKinds.Originals || IsConfigured(region.Store, settings))
                .Select(region => region.Name);
        HashSet<string> found = [];
        foreach (var name in names)
        {
            if ((await ids.ReadAsync(name, cancellationToken)).TryGetValue(kind, out var id)) found.Add(id);
        }
        found.Remove(StoreProtocol.Accepted);
        return found.Count == 1 ? found.Single() : null;
    }

    private static bool IsConfigured(RegionStore store, IConfiguration settings) =>
        store.Bucket == settings["Storage:S3:Bucket"] && store.Endpoint == settings.GetValue<Uri>("Storage:S3:Endpoint")
        && string.IsNullOrEmpty(settings["Storage:S3:Prefix"]);
}
