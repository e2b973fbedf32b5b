using Microsoft.Extensions.DependencyInjection;
using Millrace.Configuration;
using Millrace.Outbound;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Registers the services that fetch source images.</summary>
internal static class SourceComposition
{
    /// <summary>Registers <see cref="ImageSources"/> with its settings and dependencies.</summary>
    public static IServiceCollection AddImageSources(this IServiceCollection services)
    {
        services.AddOutbound();
        services.AddSettings<SourceOptions>();
        services.AddSingleton<HttpSourceFetcher>();
        services.AddSingleton<HostGate>();
        services.AddSingleton<WebSources>();
        services.AddSingleton<ImageSources>();
        services.AddSettings<OriginalsOptions>().AddSingleton<OriginalResolver>();
        return services;
    }
}
