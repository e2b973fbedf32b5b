using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Outbound;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>Adds pictures by URL to an edge.</summary>
internal static class PicturesComposition
{
    private const string Section = "Pictures";

    /// <summary>
    /// Adds all that they need. Options come from the sections <c>Pictures</c> and <c>Pictures:Sources</c>; how URLs
    /// are read, from a <see cref="PictureUrlRules"/> that is registered beside it.
    /// </summary>
    public static IServiceCollection AddPictures(this IServiceCollection services)
    {
        services.AddOptions<PicturesOptions>().BindConfiguration(Section).ValidateOnStart();
        services.AddSingleton<IValidateOptions<PicturesOptions>, PicturesOptionsValidator>();
        services.AddSingleton<IValidateOptions<PicturesOptions>, PictureListsValidator>();
        services.AddOptions<SourceOptions>().BindConfiguration(Section + ":Sources").ValidateOnStart();
        services.AddSingleton<IValidateOptions<SourceOptions>, SourceOptionsValidator>();
        services.AddOptions<PictureCacheOptions>().BindConfiguration(Section + ":Cache").ValidateOnStart();
        services.AddSingleton<IValidateOptions<PictureCacheOptions>, PictureCacheOptionsValidator>();
        services.AddSingleton<IValidateOptions<PictureCacheOptions>, SharedStoreValidator>();
        services.AddSingleton<SharedPictures>();
        services.AddHostedService(provider => provider.GetRequiredService<SharedPictures>());
        services.AddSingleton<PictureCache>();
        services.TryAddSingleton(PictureUrlRules.Default);
        services.AddOutbound();
        services.AddSingleton<HostGate>();
        services.AddSingleton<KnownSources>();
        services.AddSingleton<WebSources>();
        services.AddSingleton<PictureSources>();
        services.AddSingleton<SharedWork>();
        services.AddOptions<WatermarkOptions>().BindConfiguration(WatermarkOptions.Section).ValidateOnStart();
        services.AddSingleton<IValidateOptions<WatermarkOptions>, WatermarkOptionsValidator>();
        services.AddSingleton<PictureMarks>();
        services.AddSingleton<PictureOwners>();
        services.AddSingleton<SourceInspection>();
        services.AddSingleton<PictureMaking>();
        services.AddSingleton<PictureWorks>();
        services.AddSingleton<PictureRefreshing>();
        services.AddSingleton<PictureEndpoint>();
        services.AddSingleton<PictureGate>();
        services.AddCors();
        return services;
    }

    /// <summary>
    /// Puts their gate before that of callers, and says at all addresses which sites' pages may read answers.
    /// </summary>
    public static void Use(WebApplication app)
    {
        var origins = app.Services.GetRequiredService<IOptions<PicturesOptions>>().Value.AllowOrigins;
        if (origins.Count > 0)
        {
            app.UseCors(policy => policy.WithOrigins([.. origins]).AllowAnyHeader().AllowAnyMethod()
                .WithExposedHeaders(
                    "ETag", "Millrace-Job", "Retry-After", "RateLimit", "Location", ConvertEndpoint.DamagedHeader));
        }
        var gate = app.Services.GetRequiredService<PictureGate>();
        app.Use(next => context => gate.HandleAsync(context, next));
    }
}
