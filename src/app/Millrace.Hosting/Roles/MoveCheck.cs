using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Storage.S3;

namespace Millrace.Hosting.Roles;

/// <summary>Keeps a role from starting on an incomplete bucket, and removes the mark of a complete one.</summary>
internal sealed class MoveCheck(S3ObjectStore store, TimeProvider time) : StartupCheck<IOException>(Interval, time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Adds the check if the role has a bucket. It precedes every service that could write.</summary>
    public static void Add(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(S3ObjectStore)))
            services.Insert(0, ServiceDescriptor.Singleton<IHostedService, MoveCheck>());
    }

    protected override async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (!await MoveMark.ExistsAsync(store, cancellationToken)) return;
        if (await StoreIdentity.FindAsync(store, cancellationToken) is null) throw new IOException(MoveMark.Unfinished);
        await store.DeleteAsync(MoveMark.Key, cancellationToken);
    }

    // The store's own check reports its failures. Meanwhile, a bucket without an ID cannot be used.
    protected override bool IsTransient(IOException exception) => exception is ObjectStoreException;

    protected override void OnNotReady(string reason)
    {
    }

    protected override void OnRecovered()
    {
    }

    protected override void OnResponse(bool isAccepted)
    {
    }
}
