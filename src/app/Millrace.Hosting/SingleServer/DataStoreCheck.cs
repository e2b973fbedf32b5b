using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Hosting.Logging;
using Millrace.Hosting.Roles;
using Millrace.Primitives.Files;
using Millrace.Storage.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Keeps a server or command from using a data directory whose object store is missing or is another store. The store's
/// ID is recorded outside <c>objects</c>, which can be a volume of its own. <see cref="DataBuckets"/> records buckets.
/// </summary>
internal static class DataStoreCheck
{
    /// <summary>The option of <c>millrace serve</c> that overrides the check.</summary>
    public const string AcceptOption = "--accept-store";

    private const string IdName = "objects.id";
    private const string BucketAdvice = "Check the settings and the environment variables.";
    private const string FilesAdvice =
        "Mount its volume, check Storage:S3 if the server uses a bucket, or restore a backup.";

    private const int IdBytes = 16;

    // The errno value ENOSPC, which .NET reports in HResult.
    private const int NoSpace = 28;

    /// <summary>Checks a data directory without creating a store in it.</summary>
    /// <exception cref="IOException">The store is missing, incomplete, another store or unreadable.</exception>
    public static void Verify(string data, ConfigurationManager settings)
    {
        VerifyStore(data, settings);
        if (DataBuckets.FindOriginalsChange(data, settings) is { } change) throw CreateException(change, BucketAdvice);
    }

    /// <summary>Like <see cref="Verify"/>, for a command that may not need the bucket of originals.</summary>
    public static void VerifyStore(string data, ConfigurationManager settings)
    {
        UnfinishedRestore.Reject(data);
        if (DataBuckets.FindStoreChange(data, settings) is { } change) throw CreateException(change, BucketAdvice);
        if (ObjectStores.UsesFiles(settings)) VerifyFiles(data);
    }

    /// <summary>Records the directory's store as its own. Creates the store and its ID if necessary.</summary>
    /// <exception cref="IOException">The store cannot be opened.</exception>
    public static async Task RecordAsync(
        string data, ConfigurationManager settings, CancellationToken cancellationToken)
    {
        if (!ObjectStores.UsesFiles(settings)) return;
        var path = Path.Combine(data, IdName);
        using var store = Open(GetOptions(data));
        try
        {
            var id = await StoreIdentity.FindOrCreateAsync(store, StoreIdentity.Key, cancellationToken);
            if (AtomicFile.Read(path) != id) WriteUnlessFull(path, id);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Full)
        {
            WarnOfFullDisk(path);
        }
    }

    /// <summary>Records an ID. A server must start on a full disk, because its cleanup frees space.</summary>
    public static void WriteUnlessFull(string path, string id)
    {
        try
        {
            AtomicFile.Write(path, id, AtomicFile.Readable);
        }
        catch (IOException exception) when (exception.HResult == NoSpace)
        {
            WarnOfFullDisk(path);
        }
    }

    private static void WarnOfFullDisk(string path) =>
        ConsoleLog.Print(LogLevel.Warning, $"warning: '{path}' was not written because the disk is full.");

    private static void VerifyFiles(string data)
    {
        var (options, expected) = (GetOptions(data), AtomicFile.Read(Path.Combine(data, IdName)));
        if (!FileObjectStore.Exists(options))
        {
            // Release 0.4 and earlier recorded no ID, but their queue shows that a server has run here.
            if (expected is null && !File.Exists(Path.Combine(data, "queue", "queue.db"))) return;
            throw CreateException($"'{options.Folder}' has no objects.db, although a server has run in '{data}'.");
        }
        if (expected is null) return;
        using var store = Open(options);
        if (StoreIdentity.FindAsync(store, CancellationToken.None).GetAwaiter().GetResult() != expected)
            throw CreateException($"'{options.Folder}' is not the object store that '{IdName}' names.");
    }

    // The settings have not been validated yet, and the ID may use the reserved space.
    private static FileObjectStoreOptions GetOptions(string data) =>
        new() { Folder = Path.Combine(data, "objects"), FreeBytesMin = 0, Threads = 1 };

    private static FileObjectStore Open(FileObjectStoreOptions options) =>
        new(Options.Create(options), TimeProvider.System, NewId);

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(IdBytes));

    private static IOException CreateException(string problem, string advice = FilesAdvice) => new(
        $"--data: {problem} {advice} To use the directory as it is, start 'millrace serve' once with {AcceptOption}.");
}
