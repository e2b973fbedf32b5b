using Millrace.Storage.ImageSources;

namespace Millrace.Hosting.Roles;

/// <summary>Registers the operator's source image stores for a role that serves images by URL.</summary>
internal static class Originals
{
    /// <summary>The setting for the directory that <c>local://</c> URLs refer to.</summary>
    public const string FolderSetting = "Pictures:Sources:Folder";

    private const string BucketsSetting = "Pictures:Sources:S3:Buckets";

    /// <summary>Registers the local directory and the S3 buckets, if they are configured.</summary>
    public static void Add(WebApplicationBuilder builder)
    {
        if (builder.Configuration[FolderSetting] is { Length: > 0 } folder)
            builder.Services.AddLocalOriginalStore(folder);
        if (builder.Configuration.GetSection(BucketsSetting).GetChildren().Any())
            builder.Services.AddS3OriginalStore();
    }
}
