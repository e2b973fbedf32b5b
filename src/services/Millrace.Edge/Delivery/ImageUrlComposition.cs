using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>Adds pictures by URL to an edge.</summary>
internal static class ImageUrlComposition
{
    /// <summary>
    /// Adds all that they need. Options come from the sections <c>Pictures</c> and <c>Pictures:Sources</c>; how URLs
    /// are read, from a <see cref="ImageUrlRules"/> that is registered beside it.
    /// </summary>
    public static IServiceCollection AddImageUrls(this IServiceCollection services)
    {
        services.AddSettings<ImageServingOptions>();
        services.AddSingleton<IValidateOptions<ImageServingOptions>, ImageServingListsValidator>();
        services.AddSettings<ImageCacheOptions>();
        services.AddSingleton<IValidateOptions<ImageCacheOptions>, SharedStoreValidator>();
        services.AddSingleton<SharedImageCache>();
        services.AddHostedService(provider => provider.GetRequiredService<SharedImageCache>());
        services.AddSingleton<ImageCache>();
        services.TryAddSingleton(ImageUrlRules.Default);
        services.AddImageSources();
        services.AddSingleton<KnownSources>();
        services.AddSingleton<SingleFlight>();
        services.AddSettings<WatermarkOptions>();
        services.AddSingleton<IValidateOptions<WatermarkOptions>, WatermarkOptionsValidator>();
        services.AddSingleton<WatermarkCache>();
        services.AddSingleton<ImageUrlOwners>();
        services.AddSingleton<SourceInspector>();
        services.AddSingleton<ImageProducer>();
        services.AddSingleton<ImageOperationFactory>();
        services.AddSingleton<CacheRefresher>();
        services.AddSingleton<ImageUrlEndpoint>();
        services.AddSingleton<ImageUrlGate>();
        services.AddCors();
        return services;
    }

    /// <summary>
    /// Puts their gate before that of callers, and says at all addresses which sites' pages may read answers.
    /// </summary>
    public static void Use(WebApplication app)
    {
        var origins = app.Services.GetRequiredService<IOptions<ImageServingOptions>>().Value.AllowOrigins;
        if (origins.Count > 0)
        {
            app.UseCors(policy => policy.WithOrigins([.. origins]).AllowAnyHeader().AllowAnyMethod()
                .WithExposedHeaders(
                    "ETag", "Millrace-Job", "Retry-After", "RateLimit", "Location", ConvertEndpoint.DamagedHeader));
        }
        var gate = app.Services.GetRequiredService<ImageUrlGate>();
        app.Use(next => context => gate.HandleAsync(context, next));
    }
}
