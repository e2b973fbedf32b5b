using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Objects;

namespace Millrace.Storage.S3;

/// <summary>Registers the S3 object store.</summary>
public static class S3StoreServices
{
    private const int IdBytes = 16;

    /// <summary>
    /// Adds an S3-based <see cref="IObjectStore"/>, its startup check and <see cref="StorageHealth"/>, configured from
    /// the <c>Storage:S3</c> section. Also adds <see cref="TimeProvider"/> if it is not registered. Call this before
    /// adding services that use the store, because hosted services start in registration order and stop in reverse
    /// order.
    /// </summary>
    public static IServiceCollection AddS3ObjectStore(this IServiceCollection services)
    {
        services.AddCommonStorageServices();
        services.AddSettings<S3ObjectStoreOptions>();
        services.AddSingleton(provider => new S3ObjectStore(
            provider.GetRequiredService<IOptions<S3ObjectStoreOptions>>(),
            provider.GetRequiredService<StorageMetrics>(), provider.GetRequiredService<TimeProvider>(),
            () => new Guid(RandomNumberGenerator.GetBytes(IdBytes)), RandomNumberGenerator.GetInt32(int.MaxValue)));
        services.AddSingleton<IObjectStore>(
            provider => provider.WithMetrics(provider.GetRequiredService<S3ObjectStore>()));
        services.AddHostedService<S3StartupCheck>();
        services.AddHostedService<S3LifecycleCheck>();
        return services;
    }
}
