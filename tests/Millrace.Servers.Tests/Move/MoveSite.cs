using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Engines.Minio;
using Millrace.Sqlite;
using Millrace.Storage.Files;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Move;

/// <summary>
/// A single server in <c>data</c>, and a region in <c>region</c>. The roles run with their generated files, in which
/// only addresses and directories are changed.
/// </summary>
internal sealed class MoveSite(MoveEngines engines) : IAsyncDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly List<MillraceProcess> _processes = [];
    private readonly Dictionary<string, string> _urls = [];

    /// <summary>The name of this site's database, table and prefix.</summary>
    public string Name { get; } = engines.TakeName();

    public string Database => engines.Postgres.ConnectionString(Name);

    /// <summary>The variables of the server and of all commands.</summary>
    public (string Name, string Value)[] Environment { get; set; } =
    [
        ("AWS_ACCESS_KEY_ID", MinioServer.AccessKey), ("AWS_SECRET_ACCESS_KEY", MinioServer.SecretKey),
        ("AWS_EC2_METADATA_DISABLED", "true"),
    ];

    public string this[string name] => _folder[name];

    public string PublicUrl => GetUrl("edge@e1");

    public string[] MoveArguments => ["move", this["region"], "--data", this["data"]];

    /// <summary>Returns the URL on which a role listens.</summary>
    public string GetUrl(string name) =>
        _urls.TryGetValue(name, out var url) ? url : _urls[name] = $"http://127.0.0.1:{FreePort.Take()}";

    public void Write(string name, string text) => _folder.Write(name, Encoding.UTF8.GetBytes(text));

    /// <param name="broker">The broker's URL with its password. Without one, the roles find no broker.</param>
    public async Task CreateRegionAsync(Uri? broker = null, string? hosts = null)
    {
        await using (var connection = await engines.OpenAsync("postgres"))
            await MoveEngines.QueryAsync(connection, $"CREATE DATABASE {Name}");
        hosts ??= $"webhooks=m ledger={engines.Ledger.Endpoint}{Name} url={PublicUrl}";
        await RunAsync(
            0, "init", "region", "--plain", "--out", this["region"], "--hosts",
            $"edge=e1,e2 worker=w queue=q manage=m bill=m database=d store={engines.Minio.Endpoint}photos {hosts}");
        var parts = Database.Split(';').ToLookup(part => part.StartsWith("Password=", StringComparison.Ordinal));
        var database = string.Join(';', parts[false]);
        var brokers = $"--brokers amqp://127.0.0.1:{broker?.Port ?? FreePort.Take()}";
        var feed = $"{brokers} --management {GetUrl("manage")}";
        Write("region/secrets/postgres.password", parts[true].Single().Split('=')[1]);
        if (broker is not null) Write("region/secrets/rabbit.password", broker.UserInfo.Split(':')[1]);
        Write("region/settings/all.json", $$"""
            { "Storage": { "S3": { "Prefix": "{{Name}}/" } }, "Ledger": { "Dynamo": { "ProbeInterval": "50ms" } } }
            """);
        Write("region/settings/bill.json", $$"""{ "Management": { "Store": { "Postgres": "{{database}}" } } }""");
        WriteOptions("manage", $"--database {database}");
        WriteOptions("worker", $"{brokers} --kernels 1");
        if (hosts.Contains("webhooks=", StringComparison.Ordinal)) WriteOptions("webhooks", feed);
        foreach (var edge in (string[])["edge@e1", "edge@e2"])
            WriteOptions(edge, $"{feed} --internal-urls {GetUrl(edge + "/in")} --advertise {GetUrl(edge + "/in")}");

        void WriteOptions(string name, string options) =>
            Write($"region/settings/{name}.conf", $"OPTIONS=\"--urls {GetUrl(name)} {options}\"");
    }

    public async Task<MillraceProcess> ServeAsync(string data = "data", params string[] options)
    {
        var server = Start(MillraceProcess.ServeArguments(this[data], ["--kernels", "1", .. options]));
        await server.WaitUntilReadyAsync();
        return server;
    }

    public static async Task StopAsync(MillraceProcess process)
    {
        process.Signal(Signals.Terminate);
        Assert.True(await process.WaitForExitAsync(TimeSpan.FromMinutes(2)) == 0, process.Errors);
    }

    public MillraceProcess Start(IEnumerable<string> arguments) => Track(MillraceProcess.Start(arguments, Environment));

    /// <summary>Runs a command, asserts its exit code and returns all of its output.</summary>
    public Task<string> RunAsync(int expected, params string[] arguments) => ExpectAsync(expected, Start(arguments));

    public Task<string> MoveAsync(int expected, params string[] options) =>
        RunAsync(expected, [.. MoveArguments, .. options]);

    public static async Task<string> ExpectAsync(int expected, MillraceProcess process)
    {
        var exitCode = await process.WaitForExitAsync(TimeSpan.FromMinutes(30));
        var text = process.OutputText + process.Errors;
        Assert.True(exitCode == expected, $"The exit code is {exitCode}: {text}");
        return text;
    }

    /// <summary>Starts a role as its systemd unit does. The name of an edge includes its host.</summary>
    /// <param name="arguments">Replaces the role's options.</param>
    public MillraceProcess StartRole(string name, string arguments = "$OPTIONS", params (string, string)[] variables)
    {
        var role = name.Split('@')[0];
        var host = role switch { "edge" => name.Split('@')[1], "worker" => "w", _ => "m" };
        var (etc, state) = ($"hosts/{name}/etc/", $"hosts/{name}/state");
        foreach (var file in Directory.GetFiles(this[$"region/{host}/millrace"]))
        {
            Write(etc + Path.GetFileName(file), File.ReadAllText(file)
                .Replace("/etc/millrace", this[etc].TrimEnd('/'), StringComparison.Ordinal)
                .Replace($"/var/lib/millrace-{role}", this[state], StringComparison.Ordinal));
        }
        Write($"{state}/seal", File.ReadAllText(this["region/secrets/seal"]));
        var own = role switch
        {
            "manage" => "--seal-file state/seal",
            "edge" or "webhooks" => "--identity state/identity",
            _ => "",
        };
        var script = $"cd \"$1\"; set -a; . etc/{role}.conf; exec \"$0\" {role} {arguments} --settings etc/{role}.json";
        return Track(MillraceProcess.Start(
            "sh", ["-ec", $"{script} {own}", TestFiles.Executable, this[$"hosts/{name}"]],
            [.. Environment, ("Metering__Recorder", $"{role}-{host}"), .. variables]));
    }

    /// <summary>Returns a role's generated JSON settings.</summary>
    public JsonNode ReadSettings(string host, string role) => JsonNode.Parse(
        File.ReadAllText(this[$"region/{host}/millrace/{role}.json"]),
        documentOptions: new() { CommentHandling = System.Text.Json.JsonCommentHandling.Skip })!;

    public Task<List<string>> ListBucketAsync(string prefix = "") => engines.S3.Paginators
        .ListObjectsV2(new() { BucketName = MoveEngines.Bucket, Prefix = $"{Name}/{prefix}" }).S3Objects
        .Select(each => each.Key[(Name.Length + 1)..]).Where(key => key[0] != '.').ToListAsync(Cancel).AsTask();

    /// <summary>Copies the bucket into a new local object store.</summary>
    public async Task DownloadBucketAsync(string folder)
    {
        var (time, options) = (TimeProvider.System, new FileObjectStoreOptions { Folder = this[folder] });
        using var store = new FileObjectStore(
            Options.Create(options), time, () => Guid.CreateVersion7(time.GetUtcNow()));
        await Parallel.ForEachAsync(await ListBucketAsync(), Cancel, async (key, cancel) =>
        {
            using var found = await engines.S3.GetObjectAsync(MoveEngines.Bucket, $"{Name}/{key}", cancel);
            await store.PutAsync(
                ObjectKey.Parse(key), found.ResponseStream, found.ContentLength, PutMode.Create, cancel);
        });
    }

    public Task PutInBucketAsync(string key, string text) => engines.S3.PutObjectAsync(
        new() { BucketName = MoveEngines.Bucket, Key = $"{Name}/{key}", ContentBody = text }, Cancel);

    public Task DeleteFromBucketAsync(string key) =>
        engines.S3.DeleteObjectAsync(MoveEngines.Bucket, $"{Name}/{key}", Cancel);

    /// <summary>Runs SQL on one of the server's databases, and returns the first column.</summary>
    public List<string> Query(string database, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={this["data/" + database]};Pooling=False");
        connection.Open();
        using var statement = new Statement(connection, sql);
        return statement.Query(row => row.GetString(0));
    }

    public async Task CopyAsync(string from, string to) =>
        (await ChildProcess.RunAsync(new("cp", ["-aT", from, this[to]]))).EnsureSuccess("cp");

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
        _folder.Dispose();
    }

    private MillraceProcess Track(MillraceProcess process)
    {
        lock (_processes) _processes.Add(process);
        return process;
    }
}
