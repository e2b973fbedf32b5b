using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.Buckets;
using Millrace.Storage.ImageSources.Local;

namespace Millrace.Storage.ImageSources;

/// <summary>Registers the stores for source images in the operator's own storage.</summary>
public static class OriginalServices
{
    /// <summary>
    /// Adds a store for <c>local:///photo.jpg</c> source URLs. If the directory does not exist, resolving the service
    /// throws an <see cref="IOException"/>.
    /// </summary>
    public static IServiceCollection AddLocalOriginalStore(this IServiceCollection services, string folder) =>
        services.AddSingleton<IOriginalStore>(_ => new LocalOriginalStore(folder));

    /// <summary>
    /// Adds a store for <c>s3://bucket/key</c> source URLs, configured from the <c>Pictures:Sources:S3</c> section.
    /// </summary>
    public static IServiceCollection AddS3OriginalStore(this IServiceCollection services)
    {
        services.AddSettings<BucketOriginalsOptions>();
        return services.AddSingleton<IOriginalStore>(provider =>
            new S3OriginalStore(provider.GetRequiredService<IOptions<BucketOriginalsOptions>>().Value));
    }
}
