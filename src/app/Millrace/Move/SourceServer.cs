using Millrace.Backups;
using Millrace.Convert;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.SingleServer;
using Millrace.Storage.Files;

namespace Millrace.Move;

/// <summary>The data directory and the settings of the server that is moved.</summary>
internal sealed class SourceServer : IDisposable
{
    private const string CacheSetting = "Pictures:Cache:Folder";

    // Each of these entries is copied, or has no use in a region. Any other is reported.
    private static readonly string[] KnownEntries =
    [
        "objects", "management", "ledger", "queue", "usage", "millrace.json", "pictures", "answers", "billing",
        "operator.secret", "first.key", "server.url", "operator.url", "management.url", "objects.id", "history.id",
        "originals.hidden", ".gitignore", DataBuckets.StoreName, DataBuckets.OriginalsName, DataDirectory.LockName,
        StartRecord.FileName, MovedServer.MarkerName, FileTree.VolumeEntry,
    ];

    private readonly FileStream? _lock;

    private SourceServer(string data, Dictionary<string, string?> settings, FileStream? held)
    {
        (Data, Settings, _lock) = (data, settings, held);
        using var configuration = new ConfigurationManager();
        configuration.AddInMemoryCollection(settings).AddInMemoryCollection(
        [
            new("Storage:Files:Folder", Path.Combine(data, "objects")),
            new("Ledger:Sqlite:Folder", DataDirectory.GetLedgerPath(data)),
            new(CacheSetting, FindCache(data, settings)),
        ]);
        DataStoreCheck.Verify(data, configuration);
        Buckets = DataBuckets.ListByKind(configuration).ToDictionary();
        Stores = new StoreClients(configuration.AsEnumerable());
    }

    public string Data { get; }

    /// <summary>The settings that the operator has given the server, from all sources.</summary>
    public Dictionary<string, string?> Settings { get; }

    /// <summary>The server's buckets, by <see cref="StoreKinds"/>.</summary>
    public Dictionary<string, BucketRecord> Buckets { get; }

    public StoreClients Stores { get; }

    /// <summary>The local object store, or null if the server has a bucket instead.</summary>
    public FileObjectStore? Store => Stores.Find<FileObjectStore>();

    /// <summary>Whether the server has stopped cleanly, and cannot start until this instance is disposed.</summary>
    public bool IsStopped => _lock is not null;

    public string RegionName => Settings.GetValueOrDefault(RegionNames.Setting) ?? RegionNames.Default;

    public string ManagementPath => Path.Combine(Data, DataSnapshot.Management);

    /// <exception cref="UsageException">The server cannot be moved in its current state.</exception>
    public static SourceServer Open(string data, bool mustBeStopped)
    {
        if (!Directory.Exists(data)) throw new UsageException($"--data: '{data}' does not exist.");
        if (!Directory.Exists(Path.Combine(data, "queue")))
            throw new UsageException($"--data: '{data}' is not the data directory of a server.");
        var start = StartRecord.Read(data) ?? throw new UsageException(
            $"--data: '{data}' has no {StartRecord.FileName}, which says where the server's settings are. Start this "
            + "version of 'millrace serve' there once, with its usual options.");
        if (start.IsOpen)
        {
            throw new UsageException(
                "--data: The server runs with --open, but a region needs tenants and keys. Export its originals, "
                + "restart it without --open, and import them with a tenant's key.");
        }
        var settings = ReadSettings(data, start);
        var held = mustBeStopped ? LockStopped(data) : null;
        try
        {
            return new(data, settings, held);
        }
        catch
        {
            held?.Dispose();
            throw;
        }
    }

    /// <summary>Returns the ID of the object store, which the region adopts.</summary>
    public async Task<string> ReadIdAsync(CancellationToken cancel) => Store is { } store
        ? await StoreIdentity.FindAsync(store, cancel) ?? throw CreateMissingIdException()
        : ReadBucketId(StoreKinds.Objects);

    public string ReadBucketId(string kind) =>
        DataBuckets.FindId(Data, Buckets[kind]) ?? throw CreateMissingIdException();

    public string ReadSeal() => File.ReadAllText(Path.Combine(Data, DataSnapshot.Seal)).Trim();

    /// <summary>Describes what stays on the server.</summary>
    public IEnumerable<string> GetNotes()
    {
        yield return "the quarantine and the availability figures start empty in the region";
        if (Store is null) yield return "the objects are already in the region's bucket, except for the image cache";
        var names = Directory.GetFileSystemEntries(Data).Select(path => Path.GetFileName(path));
        if (names.Except(KnownEntries).Order(StringComparer.Ordinal).ToList() is { Count: > 0 } others)
            yield return $"these entries of the data directory stay on the server: {Report.ListNames(others)}";
        if (Store?.DescribeSetAside() is { } aside) yield return $"these files stay on the server: {aside}";
    }

    public void Dispose()
    {
        Stores.Dispose();
        _lock?.Dispose();
    }

    private static IOException CreateMissingIdException() => new(
        "--data: The server has not recorded the ID of its store or bucket. Start it, and wait until it is ready.");

    private static string FindCache(string data, Dictionary<string, string?> settings)
    {
        var folder = settings.GetValueOrDefault(CacheSetting) ?? DataDirectory.GetImageCachePath(data);
        if (folder.Length == 0 || Path.IsPathRooted(folder) || Directory.Exists(folder)) return folder;
        throw new UsageException(
            $"{CacheSetting}: '{folder}' does not exist here. Run this command in the server's working directory.");
    }

    private static Dictionary<string, string?> ReadSettings(string data, StartRecord start)
    {
        using var all = new ConfigurationManager();
        all.AddEnvironmentVariables();
        if (start.SettingsFile is { } file) Hosting.Configuration.Settings.AddFile(all, file);
        Hosting.Configuration.Settings.AddFile(all, DataDirectory.GetSettingsPath(data), isOptional: true);
        ImgproxyVariables.AddTo(all);
        var given = ConfiguredSetting.Read(all).ToLookup(setting => setting.IsForUs);
        var missing = start.Variables.Except(given[false].Select(each => each.Key), StringComparer.OrdinalIgnoreCase);
        if (missing.ToList() is { Count: > 0 } names)
        {
            throw new UsageException(
                $"The server has {string.Join(", ", names)} from its environment. Run this command with the same "
                + "variables, for example after 'set -a; . /etc/millrace/serve.conf'.");
        }

        // Later values take precedence. This process can have variables that the server does not have.
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        var used = ConfiguredSetting.Read(all)
            .Where(each => each.IsForUs || start.Variables.Contains(each.Key, StringComparer.OrdinalIgnoreCase));
        foreach (var setting in used) settings[setting.Key] = setting.Value;
        foreach (var (key, value) in start.Options) settings[key] = value;
        return settings;
    }

    private static FileStream LockStopped(string data)
    {
        if (DataDirectory.IsServed(data))
            throw new UsageException($"--final: The server in '{data}' is running. Stop it first.");
        var path = Path.Combine(data, DataDirectory.LockName);
        var held = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.None);

        // A server deletes the directory of a journal once both stores have all of its records and its end.
        var unsent = BackupDirectory.ListFiles(data, "usage").FirstOrDefault(name => name.Split('/').Length > 3);
        if (unsent is null) return held;
        held.Dispose();
        throw new UsageException(
            $"--final: The server did not stop cleanly, so '{Path.GetDirectoryName(unsent)}' has usage that it has not "
            + "stored. Start it, and stop it with SIGTERM. If its host name has changed, first start it once with "
            + $"Metering__Recorder={unsent.Split('/')[1]}.");
    }
}
