using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Http.Health;
using Millrace.Originals;

namespace Millrace.Hosting.Stores;

/// <summary>Puts a <see cref="StoreGuard"/> in front of a store that is already registered.</summary>
internal static class StoreGuards
{
    /// <summary>Returns the object that contains the ID of a region's bucket.</summary>
    public static ObjectKey GetKey(string kind) =>
        kind == StoreKinds.Objects ? StoreIdentity.Key : StoreIdentity.BucketKey;

    /// <summary>Names one of <see cref="StoreKinds"/> at the start of a sentence.</summary>
    public static string GetName(string kind) =>
        kind == StoreKinds.Objects ? "The object store" : "The bucket of originals";

    /// <summary>Guards a store. Does nothing if the store is not configured.</summary>
    /// <param name="kind">One of <see cref="StoreKinds"/>, which is also the key of the guard's service.</param>
    public static void Add(
        IServiceCollection services, string kind, StoreIdentity identity, Func<IServiceProvider, IStoreRecord> record)
    {
        var type = kind == StoreKinds.Objects ? typeof(IObjectStore) : typeof(SharedOriginalsStore);
        if (services.LastOrDefault(each => each.ServiceType == type) is not { ImplementationFactory: { } open } plain)
            return;
        services.Remove(plain);
        services.AddKeyedSingleton(type, kind, (provider, _) => open(provider));
        services.AddKeyedSingleton(kind, (provider, _) => new StoreGuard(
            provider.GetKeyedService<IObjectStore>(kind) ?? GetShared(provider).Store, GetName(kind), identity,
            record(provider), TimeProvider.System));
        if (kind == StoreKinds.Objects) services.AddSingleton<IObjectStore>(Wrap);
        else services.AddSingleton(provider => GetShared(provider) with { Store = Wrap(provider) });

        SharedOriginalsStore GetShared(IServiceProvider provider) =>
            provider.GetRequiredKeyedService<SharedOriginalsStore>(kind);

        GuardedObjectStore Wrap(IServiceProvider provider) => new(provider.GetRequiredKeyedService<StoreGuard>(kind));
    }

    /// <summary>Like <see cref="Add"/>, and adds the guard's <see cref="StoreWatcher"/>.</summary>
    public static void AddWatched(
        IServiceCollection services, string kind, StoreIdentity identity, Func<IServiceProvider, IStoreRecord> record)
    {
        Add(services, kind, identity, record);
        if (!services.Any(each => each.ServiceType == typeof(StoreGuard) && Equals(each.ServiceKey, kind))) return;
        services.AddKeyedSingleton(kind, (provider, _) => ActivatorUtilities.CreateInstance<StoreWatcher>(
            provider, provider.GetRequiredKeyedService<StoreGuard>(kind)));
        services.AddSingleton<IHostedService>(GetWatcher);

        // Only the first reason is reported, and a wrong store also fails other checks.
        services.Insert(0, ServiceDescriptor.Singleton<IReadinessCheck>(GetWatcher));

        StoreWatcher GetWatcher(IServiceProvider provider) => provider.GetRequiredKeyedService<StoreWatcher>(kind);
    }
}
