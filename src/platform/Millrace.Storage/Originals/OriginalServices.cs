using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;

namespace Millrace.Storage.Originals;

/// <summary>Composition of the pictures that URLs name and that are the operator's own.</summary>
public static class OriginalServices
{
    /// <summary>
    /// Adds the pictures below a folder, as <c>local:///photo.jpg</c> names them. A folder that is not there is told
    /// when it is first asked for: an <see cref="IOException"/> whose message says what to do.
    /// </summary>
    public static IServiceCollection AddFolderOriginals(this IServiceCollection services, string folder) =>
        services.AddSingleton<IOriginalStore>(_ => new FolderOriginals(folder));

    /// <summary>
    /// Adds the pictures of S3 buckets, as <c>s3://bucket/key</c> names them. Options come from the section
    /// <c>Pictures:Sources:S3</c>.
    /// </summary>
    public static IServiceCollection AddBucketOriginals(this IServiceCollection services)
    {
        services.AddOptions<BucketOriginalsOptions>().BindConfiguration("Pictures:Sources:S3").ValidateOnStart();
        services.AddSingleton<IValidateOptions<BucketOriginalsOptions>, BucketOriginalsOptionsValidator>();
        return services.AddSingleton<IOriginalStore>(provider =>
            new BucketOriginals(provider.GetRequiredService<IOptions<BucketOriginalsOptions>>().Value));
    }
}
