using System.Diagnostics;
using Millrace.Engines.Swift;

namespace Millrace.Engines.Minio;

/// <summary>
/// Runs MinIO, an S3 server that enforces access policies, with one bucket and one user. The server is killed when this
/// object is disposed or the current process exits.
/// </summary>
public sealed class MinioServer : IAsyncDisposable
{
    public const string AccessKey = "millrace";
    public const string SecretKey = "millrace-secret";

    private const string RootUser = "root";
    private const string RootPassword = "root-secret";

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-minio-").FullName;
    private ServerProcess? _process;

    public Uri Endpoint { get; } = new($"http://127.0.0.1:{FreePort.Take()}");

    /// <summary>Starts the server, and creates the bucket and the user.</summary>
    /// <param name="policy">The user's only permissions, as an IAM policy document.</param>
    /// <exception cref="FileNotFoundException">MinIO is not installed. The message has the install command.</exception>
    public async Task StartAsync(string bucket, string policy)
    {
        var file = Path.Combine(_folder, "policy.json");
        await File.WriteAllTextAsync(file, policy);
        var start = CreateStartInfo(
            "minio", ["server", "--address", Endpoint.Authority, Path.Combine(_folder, "data")]);
        _process = new("MinIO", start, Path.Combine(_folder, "minio.log")) { Ports = [Endpoint.Port] };
        await _process.StartAsync(CancellationToken.None);
        await RunClientAsync("ready", "test");
        await RunClientAsync("mb", $"test/{bucket}");
        await RunClientAsync("admin", "user", "add", "test", AccessKey, SecretKey);
        await RunClientAsync("admin", "policy", "create", "test", "limited", file);
        await RunClientAsync("admin", "policy", "attach", "test", "limited", "--user", AccessKey);
    }

    /// <param name="action"><c>enable</c> or <c>suspend</c>.</param>
    public Task SetVersioningAsync(string bucket, string action) => RunClientAsync("version", action, $"test/{bucket}");

    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static string FindProgram(string name)
    {
        string[] caches = ["/var/cache", SwiftPackage.UserCache()];
        return caches.Select(cache => Path.Combine(cache, "millrace/minio/bin", name)).FirstOrDefault(File.Exists)
            ?? throw new FileNotFoundException("MinIO is missing. Run as root: ./dev engines");
    }

    private async Task RunClientAsync(params string[] arguments) =>
        (await ChildProcess.RunAsync(CreateStartInfo("mc", arguments))).EnsureSuccess("mc");

    private ProcessStartInfo CreateStartInfo(string program, string[] arguments) => new(FindProgram(program), arguments)
    {
        WorkingDirectory = _folder,
        Environment =
        {
            ["HOME"] = _folder,
            ["MINIO_ROOT_USER"] = RootUser,
            ["MINIO_ROOT_PASSWORD"] = RootPassword,
            ["MINIO_UPDATE"] = "off",
            ["MINIO_BROWSER"] = "off",
            ["MC_HOST_test"] = $"http://{RootUser}:{RootPassword}@{Endpoint.Authority}",
        },
    };
}
