using Millrace.Hosting.Roles;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Records the buckets of a data directory's server, each as <c>BUCKET/PREFIX</c>. A bucket can be down at startup, so
/// it is identified by its name instead of its ID.
/// </summary>
internal static class DataBuckets
{
    /// <summary>The file that names the bucket of <c>Storage:S3</c>.</summary>
    public const string StoreName = "objects.bucket";

    /// <summary>The file that names the bucket of <c>Storage:Originals</c>, if that is another one.</summary>
    public const string OriginalsName = "originals.bucket";

    private const string StoreSection = "Storage:S3";
    private const string OriginalsSection = "Storage:Originals:S3";

    /// <summary>Returns the bucket that has replaced the local store, or null.</summary>
    public static string? FindStore(string data) => AtomicFile.Read(Path.Combine(data, StoreName));

    /// <summary>Returns the bucket that has the originals, or null if they are in the local store.</summary>
    public static string? FindOriginals(string data) =>
        AtomicFile.Read(Path.Combine(data, OriginalsName)) ?? FindStore(data);

    /// <summary>Describes how the settings differ from the recorded object store, or returns null.</summary>
    public static string? FindStoreChange(string data, IConfiguration settings) =>
        DescribeChange(StoreSection, FindStore(data), GetStore(settings));

    /// <summary>Describes how the settings differ from the recorded bucket of originals, or returns null.</summary>
    public static string? FindOriginalsChange(string data, IConfiguration settings) => DescribeChange(
        OriginalsSection, AtomicFile.Read(Path.Combine(data, OriginalsName)),
        GetBucket(settings, OriginalsSection) ?? GetStore(settings));

    /// <summary>Records the buckets. Call this once they are in use, so that a mistyped name is not recorded.</summary>
    public static void Record(string data, IConfiguration settings)
    {
        var store = GetStore(settings);
        var originals = GetBucket(settings, OriginalsSection);
        Write(Path.Combine(data, StoreName), store);
        Write(Path.Combine(data, OriginalsName), originals == store ? null : originals);
    }

    private static void Write(string path, string? bucket)
    {
        if (bucket is null) File.Delete(path);
        else if (AtomicFile.Read(path) != bucket) AtomicFile.Write(path, bucket, AtomicFile.Readable);
    }

    private static string? DescribeChange(string section, string? recorded, string? configured)
    {
        if (recorded is null || recorded == configured) return null;
        return configured is null
            ? $"The server has used the bucket '{recorded}', but {section} is not set."
            : $"The server has used the bucket '{recorded}' as {section}, not '{configured}'.";
    }

    private static string? GetStore(IConfiguration settings) =>
        ObjectStores.UsesFiles(settings) ? null : GetBucket(settings, StoreSection);

    private static string? GetBucket(IConfiguration settings, string section) =>
        settings[$"{section}:Bucket"] is { Length: > 0 } bucket ? $"{bucket}/{settings[$"{section}:Prefix"]}" : null;
}
