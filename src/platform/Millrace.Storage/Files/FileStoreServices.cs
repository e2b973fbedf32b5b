using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>Registers the file-based object store.</summary>
public static class FileStoreServices
{
    private const int IdBytes = 16;

    /// <summary>
    /// Adds a file-based <see cref="IObjectStore"/> and its orphan sweep, configured from the <c>Storage:Files</c>
    /// section. Also adds <see cref="TimeProvider"/> if it is not registered. Call this before adding services that use
    /// the store, because hosted services start in registration order and stop in reverse order.
    /// </summary>
    public static IServiceCollection AddFileObjectStore(this IServiceCollection services)
    {
        services.AddCommonStorageServices();
        services.AddSettings<FileObjectStoreOptions>();
        services.AddSingleton(provider => new FileObjectStore(
            provider.GetRequiredService<IOptions<FileObjectStoreOptions>>(),
            provider.GetRequiredService<TimeProvider>(), NewId));
        services.AddSingleton<IObjectStore>(
            provider => provider.WithMetrics(provider.GetRequiredService<FileObjectStore>()));
        services.AddHostedService<OrphanSweepService>();
        services.AddHostedService<DatabaseCheckService>();
        return services;
    }

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(IdBytes));
}
