using System.Security.Cryptography;
using System.Text.Json;
using Amazon.Runtime;
using Amazon.S3;
using Millrace.Client;
using Millrace.Engines.Swift;
using Millrace.Tests.Serve;

namespace Millrace.Tests.StoredOriginals;

/// <summary>What a user can observe. Each value is the hash of a file, or the target of a link.</summary>
internal sealed record WorldState(
    SortedDictionary<string, string> Live, List<TrashEntry> Trash, SortedDictionary<string, string> Files)
{
    public HashSet<string> Images => [.. Live.Values, .. Trash.Select(entry => entry.Original.Sha256)];
}

/// <summary>A server, its backup, a bucket, and the local directories that commands read and write.</summary>
internal sealed class ModelWorld : IAsyncDisposable
{
    private static readonly (string, string)[] Credentials =
    [
        ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey), ("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey),
        ("AWS_EC2_METADATA_DISABLED", "true"),
    ];

    private MillraceProcess? _server;
    private HttpClient? _http;
    private SwiftCluster? _swift;

    public TemporaryDirectory Disk { get; } = new();

    public OriginalsClient Originals { get; private set; } = null!;

    public bool HasBucket => _swift is not null;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static string Hash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>Kills the server if it is running, and starts it.</summary>
    public async Task RestartAsync()
    {
        await KillServerAsync();
        _server = MillraceProcess.Start(
            ["serve", "--urls", "http://127.0.0.1:0", "--data", Disk["data"], "--open", "--kernels", "1"], Credentials);
        _http = await ServiceProcess.ConnectAsync(_server);
        Originals = new MillraceClient(new() { BaseUrl = _http.BaseAddress }, _http).Originals;
    }

    public async Task KillServerAsync()
    {
        _http?.Dispose();
        if (_server is not null) await _server.DisposeAsync();
        _server = null;
    }

    public async Task AddBucketAsync()
    {
        _swift = await SwiftCluster.StartAsync(Directory.CreateDirectory(Disk["swift"]).FullName, 1, Cancel);
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
            new AmazonS3Config { ServiceURL = _swift.Endpoint.AbsoluteUri, ForcePathStyle = true });
        await s3.PutBucketAsync("originals", Cancel);
        var bucket = new { Bucket = "originals", _swift.Endpoint, AllowRacingCreates = true };
        Disk.Write("data/millrace.json", JsonSerializer.SerializeToUtf8Bytes(
            new { Storage = new { Originals = new { Region = "local", S3 = bucket } } }));
        await RestartAsync();
    }

    /// <summary>Starts a command on the data directory.</summary>
    public MillraceProcess Start(string[] arguments) =>
        MillraceProcess.Start([.. arguments, "--data", Disk["data"]], Credentials);

    public async Task<WorldState> ObserveAsync()
    {
        var live = await Originals.ListAsync("", Cancel)
            .ToDictionaryAsync(each => each.Path, each => each.Sha256, cancellationToken: Cancel);
        var files = ((string[])["photos", "export", "outside"]).SelectMany(name => ListFiles(new(Disk[name])))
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
        Disk.Dispose();
    }

    private static IEnumerable<FileSystemInfo> ListFiles(DirectoryInfo directory) => !directory.Exists ? []
        : directory.EnumerateFileSystemInfos()
            .SelectMany(entry => entry is DirectoryInfo { LinkTarget: null } child ? ListFiles(child) : [entry]);
}
