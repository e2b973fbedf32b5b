using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.AzureBlobs;
using Millrace.Storage.ImageSources.Buckets;
using Millrace.Storage.ImageSources.GoogleCloud;
using Millrace.Storage.ImageSources.Local;

namespace Millrace.Storage.ImageSources;

/// <summary>Registers the stores for source images in the operator's own storage.</summary>
public static class SourceStoreServices
{
    /// <summary>
    /// Adds a store for <c>local:///photo.jpg</c> source URLs. If the directory does not exist, resolving the service
    /// throws an <see cref="IOException"/>.
    /// </summary>
    public static IServiceCollection AddLocalSourceStore(this IServiceCollection services, string folder) =>
        services.AddSingleton<ISourceStore>(_ => new LocalSourceStore(folder));

    /// <summary>
    /// Adds a store for <c>s3://bucket/key</c> source URLs, configured from the <c>Pictures:Sources:S3</c> section.
    /// </summary>
    public static IServiceCollection AddS3SourceStore(this IServiceCollection services) =>
        services.AddStore<BucketSourceOptions>(options => new S3SourceStore(options));

    /// <summary>Adds a store for <c>abs://container/key</c> source URLs (<c>Pictures:Sources:Azure</c>).</summary>
    public static IServiceCollection AddAzureSourceStore(this IServiceCollection services) =>
        services.AddStore<AzureSourceOptions>(options => new AzureSourceStore(options));

    /// <summary>Adds a store for <c>gs://bucket/key</c> source URLs (<c>Pictures:Sources:Google</c>).</summary>
    public static IServiceCollection AddGoogleSourceStore(this IServiceCollection services) =>
        services.AddStore<GoogleSourceOptions>(options => new GoogleSourceStore(options));

    private static IServiceCollection AddStore<TOptions>(
        this IServiceCollection services, Func<TOptions, ISourceStore> create)
        where TOptions : class => services.AddSettings<TOptions>()
        .AddSingleton(provider => create(provider.GetRequiredService<IOptions<TOptions>>().Value));
}
