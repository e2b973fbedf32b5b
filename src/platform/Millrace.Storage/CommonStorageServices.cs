using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Millrace.Core.Objects;

namespace Millrace.Storage;

/// <summary>Registers the services shared by the file and S3 object stores.</summary>
internal static class CommonStorageServices
{
    public static void AddCommonStorageServices(this IServiceCollection services)
    {
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<StorageMetrics>();
        services.TryAddSingleton<StorageHealth>();
    }

    public static MeteredObjectStore WithMetrics(this IServiceProvider provider, IObjectStore store) => new(
        store, provider.GetRequiredService<StorageMetrics>(), provider.GetRequiredService<TimeProvider>());
}
