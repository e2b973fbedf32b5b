using Millrace.Storage.Originals;

namespace Millrace.Hosting.Roles;

/// <summary>Adds the operator's own pictures to a role that serves pictures by URL, as the settings say.</summary>
internal static class Originals
{
    /// <summary>The setting that names the folder behind <c>local://</c>.</summary>
    public const string FolderSetting = "Pictures:Sources:Folder";

    private const string BucketsSetting = "Pictures:Sources:S3:Buckets";

    /// <summary>Adds a folder where one is named, and buckets where any are.</summary>
    public static void Add(WebApplicationBuilder builder)
    {
        if (builder.Configuration[FolderSetting] is { Length: > 0 } folder) builder.Services.AddFolderOriginals(folder);
        if (builder.Configuration.GetSection(BucketsSetting).GetChildren().Any())
            builder.Services.AddBucketOriginals();
    }
}
