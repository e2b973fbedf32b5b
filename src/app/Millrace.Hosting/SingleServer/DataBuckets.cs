using Millrace.Core.Identity;
using Millrace.Hosting.Roles;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>A configured bucket, as <c>BUCKET/PREFIX</c>, and the name of the file that records it.</summary>
internal sealed record BucketRecord(string FileName, string Bucket);

/// <summary>
/// Records the buckets of a data directory's server. The first line of a record is the bucket's name, which can be
/// compared while the bucket is down. The second line is its ID, once it has answered.
/// </summary>
internal static class DataBuckets
{
    /// <summary>The file that names the bucket of <c>Storage:S3</c>.</summary>
    public const string StoreName = "objects.bucket";

    /// <summary>The file that names the bucket of <c>Storage:Originals</c>, if that is another one.</summary>
    public const string OriginalsName = "originals.bucket";

    private const string StoreSection = "Storage:S3";
    private const string OriginalsSection = "Storage:Originals:S3";

    private static readonly Lock Writing = new();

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

    /// <summary>Returns whether every configured bucket has been recorded.</summary>
    public static bool AreRecorded(string data, IConfiguration settings) =>
        List(settings).TrueForAll(record => AtomicFile.Read(Path.Combine(data, record.FileName)) == record.Bucket);

    /// <summary>Records the buckets. Call this once they are in use, so that a mistyped name is not recorded.</summary>
    public static void Record(string data, IConfiguration settings)
    {
        var records = List(settings);
        foreach (var name in (string[])[StoreName, OriginalsName])
        {
            var record = records.Find(each => each.FileName == name);
            lock (Writing)
            {
                if (record is null) File.Delete(Path.Combine(data, name));
                else if (AtomicFile.Read(Path.Combine(data, name)) != record.Bucket) RecordId(data, record, id: null);
            }
        }
    }

    /// <summary>Lists the configured buckets. One that both settings name is listed once.</summary>
    public static List<BucketRecord> List(IConfiguration settings)
    {
        var store = GetStore(settings);
        List<BucketRecord> records = store is null ? [] : [new(StoreName, store)];
        if (GetBucket(settings, OriginalsSection) is { } originals && originals != store)
            records.Add(new(OriginalsName, originals));
        return records;
    }

    /// <summary>Lists the bucket of each of the <see cref="StoreKinds"/>. Both can be the same one.</summary>
    public static IEnumerable<(string Kind, BucketRecord Bucket)> ListByKind(IConfiguration settings)
    {
        var records = List(settings);
        foreach (var record in records)
            yield return (record.FileName == StoreName ? StoreKinds.Objects : StoreKinds.Originals, record);
        if (records is [{ FileName: StoreName } store] && GetBucket(settings, OriginalsSection) is not null
            && settings[$"{OriginalsSection}:Endpoint"] == settings[$"{StoreSection}:Endpoint"])
        {
            yield return (StoreKinds.Originals, store);
        }
    }

    /// <summary>Forgets the IDs of the configured buckets, so that the buckets are recorded as they are.</summary>
    public static void ForgetIds(string data, IConfiguration settings)
    {
        foreach (var record in List(settings).Where(each => FindId(data, each) is not null))
            RecordId(data, record, id: null);
    }

    /// <summary>Returns the ID that was recorded for a bucket, or null.</summary>
    public static string? FindId(string data, BucketRecord record)
    {
        var path = Path.Combine(data, record.FileName);
        return AtomicFile.Read(path) == record.Bucket ? File.ReadLines(path).ElementAtOrDefault(1) : null;
    }

    /// <summary>Records a bucket with its ID, or without one.</summary>
    public static void RecordId(string data, BucketRecord record, string? id)
    {
        var lines = id is null ? record.Bucket : $"{record.Bucket}\n{id}";
        lock (Writing) AtomicFile.Write(Path.Combine(data, record.FileName), lines, AtomicFile.Readable);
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
