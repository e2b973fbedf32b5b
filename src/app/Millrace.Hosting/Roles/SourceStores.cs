using Millrace.Storage.ImageSources;

namespace Millrace.Hosting.Roles;

/// <summary>Registers the operator's source image stores for a role that serves images by URL.</summary>
internal static class SourceStores
{
    /// <summary>The setting for the directory that <c>local://</c> URLs refer to.</summary>
    public const string FolderSetting = "Pictures:Sources:Folder";

    /// <summary>Registers the local directory and the buckets, if they are configured.</summary>
    public static void Add(WebApplicationBuilder builder)
    {
        if (builder.Configuration[FolderSetting] is { Length: > 0 } folder)
            builder.Services.AddLocalSourceStore(folder);
        AddBuckets(builder);
    }

    /// <summary>Registers each cloud store that has a bucket list. The SDKs of the others are never loaded.</summary>
    public static void AddBuckets(WebApplicationBuilder builder)
    {
        if (HasEntries("Pictures:Sources:S3:Buckets")) builder.Services.AddS3SourceStore();
        if (HasEntries("Pictures:Sources:Azure:Containers")) builder.Services.AddAzureSourceStore();
        if (HasEntries("Pictures:Sources:Google:Buckets")) builder.Services.AddGoogleSourceStore();

        bool HasEntries(string setting) => builder.Configuration.GetSection(setting).GetChildren().Any();
    }
}
