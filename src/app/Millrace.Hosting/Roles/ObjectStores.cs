using Millrace.Edge.Http.Health;
using Millrace.Storage;
using Millrace.Storage.Files;
using Millrace.Storage.S3;

namespace Millrace.Hosting.Roles;

/// <summary>Selects the object store implementation from the settings.</summary>
internal static class ObjectStores
{
    private const string KindSetting = "Storage:Kind";
    private const string BucketSetting = "Storage:S3:Bucket";
    private const string EndpointSetting = "Storage:S3:Endpoint";
    private const string FolderSetting = "Storage:Files:Folder";

    /// <summary>
    /// Registers the store selected by <c>Storage:Kind</c> (<c>s3</c> or <c>files</c>). If that setting is absent, uses
    /// S3 when a bucket is configured, or the file store when a directory is configured.
    /// </summary>
    /// <remarks>A process whose store is unusable fails its readiness check.</remarks>
    /// <returns>False if no store is configured. The role then runs without the features that need one.</returns>
    public static bool Add(WebApplicationBuilder builder)
    {
        switch (GetKind(builder.Configuration))
        {
            case "s3":
                builder.Services.AddS3ObjectStore();
                AddReadiness<StorageHealth>(builder.Services, health => health.NotReadyReason);
                return true;
            case "files":
                builder.Services.AddFileObjectStore();
                AddReadiness<FileObjectStore>(builder.Services, store => store.DatabaseDamage);
                return true;
            case "":
                return false;
            default:
                // The kind is invalid. Settings validation reports this before the host is built.
                return true;
        }
    }

    /// <summary>Determines whether an object store is configured.</summary>
    public static bool IsConfigured(ConfigurationManager settings) => GetKind(settings).Length > 0;

    /// <summary>Determines whether the configured object store is in a directory.</summary>
    public static bool UsesFiles(IConfiguration settings) => GetKind(settings) == "files";

    /// <summary>Returns the settings that determine which store is used. Other processes may log them.</summary>
    public static Dictionary<string, string> DescribeLocation(IConfiguration settings)
    {
        var kind = GetKind(settings);
        string[] names = kind == "s3" ? [BucketSetting, "Storage:S3:Prefix", "Storage:S3:Region"] : [FolderSetting];
        var location = names.ToDictionary(name => name, name => settings[name] ?? "");
        location[KindSetting] = kind;
        if (kind == "s3" && Uri.TryCreate(settings[EndpointSetting], UriKind.Absolute, out var endpoint))
        {
            location[EndpointSetting] = endpoint.GetComponents(
                UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
        }
        return location;
    }

    private static void AddReadiness<T>(IServiceCollection services, Func<T, string?> getReason)
        where T : notnull => services.AddSingleton<IReadinessCheck>(
            provider => new StoreReadiness<T>(provider.GetRequiredService<T>(), getReason));

    private static string GetKind(IConfiguration settings)
    {
        if (settings[KindSetting] is { Length: > 0 } kind) return kind.ToLowerInvariant();
        if (!string.IsNullOrEmpty(settings[BucketSetting])) return "s3";
        return string.IsNullOrEmpty(settings[FolderSetting]) ? "" : "files";
    }

    private sealed class StoreReadiness<T>(T source, Func<T, string?> getReason) : IReadinessCheck
    {
        public string? NotReadyReason =>
            getReason(source) is { } reason ? "The object store is not ready: " + reason : null;

        public bool IsShared => true;
    }
}
