using System.Security.Cryptography;
using System.Text.Json;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.Extensions.Options;
using Millrace.Client;
using Millrace.Engines.Swift;
using Millrace.Originals;
using Millrace.Storage.Files;
using Millrace.Testing;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>What a user can observe. Each value is the hash of a file, or the target of a link.</summary>
internal sealed record WorldState(
    SortedDictionary<string, string> Live, List<TrashEntry> Trash, SortedDictionary<string, string> Files)
{
    public HashSet<string> Images => [.. Live.Values, .. Trash.Select(entry => entry.Original.Sha256)];
}

/// <summary>A server on a small disk, its backup, a bucket, and the directories that commands use.</summary>
internal sealed class ModelWorld : IAsyncDisposable
{
    private const string Tenant = "open";

    private static readonly (string, string)[] Variables =
    [
        ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey), ("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey),
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("PATH", $"{Path.GetDirectoryName(TestFiles.Executable)}:{Environment.GetEnvironmentVariable("PATH")}"),
    ];

    private static readonly string[] Directories = ["photos", "export", "mirror", "outside", "converted"];

    private MillraceProcess? _server;
    private HttpClient? _http;
    private SwiftCluster? _swift;

    public TemporaryDirectory Disk { get; } = new();

    /// <summary>The disk that contains the data directory.</summary>
    public ModelDisk ServerDisk { get; private set; } = null!;

    public OriginalsClient Originals { get; private set; } = null!;

    public bool HasBucket => _swift is not null;

    public static string Hash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>Kills the server if it is running, and starts it.</summary>
    public async Task RestartAsync()
    {
        await KillServerAsync();
        ServerDisk ??= await ModelDisk.MountAsync(Disk["small"]);
        _server = Start(["serve", "--urls", "http://127.0.0.1:0", "--open", "--kernels", "1"]);
        _http = await _server.ConnectAsync();
        Originals = new MillraceClient(new() { BaseUrl = _http.BaseAddress }, _http).Originals;
    }

    public async Task KillServerAsync()
    {
        _http?.Dispose();
        if (_server is not null) await _server.DisposeAsync();
        _server = null;
    }

    /// <summary>Kills the server, and adds a bucket to its settings.</summary>
    public async Task AddBucketAsync()
    {
        await KillServerAsync();
        _swift = await SwiftCluster.StartAsync(Directory.CreateDirectory(Disk["swift"]).FullName, 1, Cancel);
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
            new AmazonS3Config { ServiceURL = _swift.Endpoint.AbsoluteUri, ForcePathStyle = true });
        await s3.PutBucketAsync("originals", Cancel);
        var bucket = new { Bucket = "originals", _swift.Endpoint, AllowRacingCreates = true };
        var settings = new { Storage = new { Originals = new { Region = "local", S3 = bucket } } };
        await File.WriteAllTextAsync(ServerDisk["data/millrace.json"], JsonSerializer.Serialize(settings), Cancel);
    }

    /// <summary>Starts a command on the data directory.</summary>
    public MillraceProcess Start(string[] arguments)
    {
        string[] data = arguments[0] == "convert" ? [] : ["--data", Disk["small/data"]];
        return ServerDisk.Start([TestFiles.Executable, .. arguments, .. data], Variables);
    }

    public MillraceProcess StartShell(string script) => ServerDisk.Start(["/bin/sh", "-c", script], Variables);

    /// <summary>Restores the backup elsewhere, and returns the hashes of the files that can be read from it.</summary>
    public async Task<HashSet<string>> ReadBackupAsync()
    {
        using var data = new TemporaryDirectory();
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["restore", Disk["backup"], "--data", data["data"]]);
        Assert.True(exitCode == 0, errors);
        var (time, options) = (TimeProvider.System, new FileObjectStoreOptions { Folder = data["data/objects"] });
        using var store =
            new FileObjectStore(Options.Create(options), time, () => Guid.CreateVersion7(time.GetUtcNow()));
        var library = new OriginalLibrary(store, time);
        var trashed = library.Trash.ListAllAsync(Tenant, Cancel).Select(entry => entry.Original);
        HashSet<string> hashes = [];
        await foreach (var original in library.ListAllAsync(Tenant, Cancel).Concat(trashed))
            hashes.Add(Hash(await library.ReadAsync(Tenant, original, Cancel)));
        return hashes;
    }

    public async Task<WorldState> ObserveAsync()
    {
        var live = await Originals.ListAsync("", Cancel)
            .ToDictionaryAsync(each => each.Path, each => each.Sha256, cancellationToken: Cancel);

        // The hidden files are the records and the drafts of commands.
        var files = Directories.SelectMany(name => ListFiles(new(Disk[name]))).Where(file => file.Name[0] != '.')
            .ToDictionary(
                file => Path.GetRelativePath(Disk.Path, file.FullName),
                file => file.LinkTarget ?? Hash(File.ReadAllBytes(file.FullName)));
        return new(
            new(live, StringComparer.Ordinal), await Originals.Trash.ListAsync(null, Cancel).ToListAsync(Cancel),
            new(files, StringComparer.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await KillServerAsync();
        if (_swift is not null) await _swift.DisposeAsync();
        if (ServerDisk is not null) await ServerDisk.DisposeAsync();
        Disk.Dispose();
    }

    private static IEnumerable<FileSystemInfo> ListFiles(DirectoryInfo directory) => !directory.Exists ? []
        : directory.EnumerateFileSystemInfos()
            .SelectMany(entry => entry is DirectoryInfo { LinkTarget: null } child ? ListFiles(child) : [entry]);
}
