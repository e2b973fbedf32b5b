using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.S3;
using Millrace.Engines.Minio;
using Millrace.Servers.Tests.Serve;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Membership;

/// <summary>
/// Real processes of the region <c>eu</c>, with management and one tenant. Each of its stores is a prefix in a bucket.
/// </summary>
internal sealed class BucketRegion : IAsyncDisposable
{
    public const string Objects = "objects";
    public const string Originals = "shared";

    private const string BucketName = "photos";
    private const string Owner = "the-owner-token-of-this-test";

    private const string Plan = """
        {"currency": "EUR", "monthlyMicros": 0, "limits": {"requestsPerSecond": 100, "burst": 200, "inFlight": 50,
         "jobsOpen": 100, "bytesMax": 1000000, "pixelsMax": 1000000, "lanes": ["interactive", "heavy", "bulk"],
         "retentionSeconds": 604800}}
        """;

    private readonly SingleBroker _broker;
    private readonly Uri _endpoint;
    private readonly AmazonS3Client _s3;
    private readonly TemporaryDirectory _files = new();
    private readonly Dictionary<string, MillraceProcess> _running = [];
    private readonly string _prefix = "t" + RandomNumberGenerator.GetHexString(8, lowercase: true);
    private readonly string _management = $"http://127.0.0.1:{Engines.FreePort.Take()}";

    public BucketRegion(SingleBroker broker, BucketServerTests.Bucket bucket)
    {
        (_broker, _endpoint) = (broker, bucket.Minio.Endpoint);
        _s3 = new(MinioServer.AccessKey, MinioServer.SecretKey, new AmazonS3Config
        {
            ServiceURL = _endpoint.AbsoluteUri,
            ForcePathStyle = true,
        });
        Write("secret", "the-secret-of-this-region");
        Write("feed", "the-feed-secret-of-this-region");
    }

    /// <summary>The tenant's API key.</summary>
    public string Key { get; private set; } = "";

    /// <summary>The setting that gives a process the bucket of originals.</summary>
    public (string, string)[] SharedOriginals =>
        [.. Locate("Storage__Originals__S3", Originals), ("Storage__Originals__Region", "eu")];

    /// <summary>The settings that give a process another object store.</summary>
    public (string, string)[] Use(string store) => Locate("Storage__S3", store);

    public async Task StartManagementAsync()
    {
        await StartAsync(
            "manage", ["manage", "--urls", _management, "--database", _files["m.db"], "--secret-file", _files["feed"]],
            [("Management__Callers__OwnerFile", Write("owner", Owner))]);
        if (Key.Length > 0) return;
        await AdministerAsync("plans", "put", "standard", Write("plan.json", Plan));
        await AdministerAsync("tenants", "create", "--name", "Acme");
        Key = (string)JsonNode.Parse(await AdministerAsync("keys", "create", "Acme", "--json"))!["key"]!;
    }

    /// <summary>Starts a role, which keeps its directories under its name.</summary>
    /// <param name="name">The role, optionally followed by a hyphen and more text.</param>
    public Task<MillraceProcess> StartRoleAsync(string name, params (string, string)[] settings)
    {
        var role = name.Split('-')[0];
        string[] feed = ["--management", _management, "--feed-secret-file", _files["feed"], "--identity", _files[name]];
        string[] options = role switch
        {
            "edge" => [.. feed, "--internal-urls", "http://127.0.0.1:0", "--secret-file", _files["secret"]],
            "worker" => ["--kernels", "1", "--secret-file", _files["secret"]],
            _ => feed,
        };
        var brokers = $"amqp://127.0.0.1:{_broker.Node.Port}";
        return StartAsync(
            name, [role, "--urls", "http://127.0.0.1:0", "--brokers", brokers, .. options],
            [
                ("MILLRACE_RABBIT_USER", "millrace"), ("Queue__Rabbit__QueuePrefix", _prefix),
                ("MILLRACE_RABBIT_PASSWORD", _broker.Node.Address.UserInfo.Split(':')[1]),
                ("Queue__Rabbit__Cells", "1"), ("Metering__Folder", _files["usage"]), ("Metering__Recorder", name),
                ("Metering__SegmentInterval", "00:00:01"), .. GetStoreSettings(), .. settings,
            ]);
    }

    /// <summary>Kills a process. An edge has first saved the keys, so that it can start without management.</summary>
    public async Task StopAsync(string name)
    {
        if (name.StartsWith("edge", StringComparison.Ordinal))
            await Wait.UntilAsync(() => File.Exists(_files[$"{name}/identity.copy"]));
        Assert.True(_running.Remove(name, out var process));
        await process.DisposeAsync();
    }

    public async Task<string> AdministerAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            [.. arguments, "--management", _management], null, ("MILLRACE_TOKEN", Owner));
        Assert.True(exitCode == 0, errors);
        return Encoding.UTF8.GetString(output);
    }

    /// <summary>Exports the tenant's originals as an owner does.</summary>
    public Task<string> ExportAsync(MillraceProcess edge, string directory) =>
        AdministerAsync("originals", "export", directory, "--tenant", "Acme", "--server", edge.Url);

    public Task<(int ExitCode, string Text)> RunDoctorAsync(params (string, string)[] settings) =>
        RunAsync(["doctor", "--management", _management, "--feed-secret-file", _files["feed"]], settings);

    public Task<(int ExitCode, string Text)> SealAsync() => RunAsync(
        ["bill", "seal"],
        [
            ("Billing__WorkFolder", _files["work"]), ("Management__Store__File", _files["m.db"]),
            ("Management__Store__SealFile", _files["m.db.seal"]),
        ]);

    /// <summary>Waits until management has recorded the ID of a number of buckets.</summary>
    public Task UntilRecordedAsync(int count) => Wait.UntilAsync(async () =>
    {
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Authorization = new("Bearer", File.ReadAllText(_files["feed"]));
        var ids = await client.GetFromJsonAsync<Dictionary<string, string>>(
            $"{_management}/feed/v1/stores?reader=test&role=sender&region=eu", Cancel);
        return ids!.Values.Count(id => id.Length > 0) == count;
    }, "the buckets are recorded");

    /// <summary>Lists a store's keys, without the temporary objects with which a process tests the bucket.</summary>
    public async Task<List<string>> ListAsync(string store)
    {
        var prefix = $"{_prefix}/{store}/";
        var page = await _s3.ListObjectsV2Async(new() { BucketName = BucketName, Prefix = prefix }, Cancel);
        var keys = (page.S3Objects ?? []).Select(each => each.Key[prefix.Length..]);
        return [.. keys.Where(key => !key.StartsWith(".probe/", StringComparison.Ordinal))];
    }

    public Task PutAsync(string store, string key, string text) => _s3.PutObjectAsync(
        new() { BucketName = BucketName, Key = $"{_prefix}/{store}/{key}", ContentBody = text }, Cancel);

    /// <summary>Copies the objects that are needed to serve originals. The ID comes last.</summary>
    public async Task CopyAsync(string from, string to)
    {
        var keys = (await ListAsync(from))
            .Where(key => IsId(key) || key.StartsWith("originals/", StringComparison.Ordinal));
        foreach (var key in keys.OrderBy(IsId))
        {
            await _s3.CopyObjectAsync(
                BucketName, $"{_prefix}/{from}/{key}", BucketName, $"{_prefix}/{to}/{key}", Cancel);
        }
    }

    public async Task EmptyAsync(string store)
    {
        var keys = await ListAsync(store);
        await Task.WhenAll(keys.Select(key => _s3.DeleteObjectAsync(BucketName, $"{_prefix}/{store}/{key}", Cancel)));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.Values.Select(process => process.DisposeAsync().AsTask()));
        _s3.Dispose();
        _files.Dispose();
    }

    private static bool IsId(string key) => key.EndsWith("store-identity", StringComparison.Ordinal);

    private (string, string)[] GetStoreSettings() =>
    [
        .. Use(Objects), ("Metering__Region", "eu"), ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_ACCESS_KEY_ID", MinioServer.AccessKey), ("AWS_SECRET_ACCESS_KEY", MinioServer.SecretKey),
    ];

    private (string, string)[] Locate(string section, string store) =>
    [
        ($"{section}__Endpoint", _endpoint.AbsoluteUri), ($"{section}__Bucket", BucketName),
        ($"{section}__Prefix", $"{_prefix}/{store}/"),
    ];

    private async Task<(int ExitCode, string Text)> RunAsync(string[] arguments, (string, string)[] settings)
    {
        var (exitCode, output, errors) =
            await MillraceProcess.RunAsync(arguments, null, [.. GetStoreSettings(), .. settings]);
        return (exitCode, Encoding.UTF8.GetString(output) + errors);
    }

    private async Task<MillraceProcess> StartAsync(string name, string[] arguments, (string, string)[] settings)
    {
        var process = MillraceProcess.Start(arguments, settings);
        lock (_running) _running.Add(name, process);
        await process.WaitUntilReadyAsync();
        return process;
    }

    private string Write(string name, string text) => _files.Write(name, Encoding.UTF8.GetBytes(text));
}
