using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Verifies that an interrupted first startup does not affect the next startup.</summary>
[SupportedOSPlatform("linux")]
public sealed partial class FirstStartTests
{
    /// <summary>
    /// The files that a first startup creates, in order. The test kills the server as each file appears.
    /// </summary>
    private static readonly string[] Steps =
    [
        "millrace.lock", ".gitignore", "operator.secret", "management/management.seal", "management/management.db",
        "first.key", "management.url", "objects/objects.db", "objects.id", "queue/queue.db", "ledger/ledger.db",
    ];

    private static readonly UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    [Fact]
    [Trait("Length", "long")]
    public async Task Serve_KilledAtEachStepOfFirstStartup_StillPrintsAWorkingKey()
    {
        using var data = new TemporaryDirectory();
        var said = "";
        foreach (var step in Steps)
        {
            await using var broken = MillraceProcess.Serve(data.Path);
            await Wait.UntilAsync(() => broken.HasExited || File.Exists(data[step]), $"{step} exists");
            Assert.False(broken.HasExited, $"The server exited before creating {step}: {broken.Errors}");
            said += broken.OutputText;
        }

        // A server started with --open must neither print nor discard the pending API key.
        await using (var open = MillraceProcess.Serve(data.Path, "--open")) await open.WaitUntilReadyAsync();
        await using var server = MillraceProcess.Serve(data.Path);
        await server.WaitUntilReadyAsync();

        // The last killed server may already have printed the key, so search the output of all runs.
        Assert.Equal(HttpStatusCode.OK, await ConvertAsync(server.Url, said + server.OutputText));
    }

    [Fact]
    public async Task Serve_WithoutLibssl_LeavesNothingThatBlocksTheNextStartup()
    {
        using var data = new TemporaryDirectory();
        using var libraries = new TemporaryDirectory();
        foreach (var name in new[] { "libssl.so.3", "libssl.so.1.1", "libssl.so" }) libraries.Write(name, []);

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            MillraceProcess.ServeArguments(data.Path), environment: ("LD_LIBRARY_PATH", libraries.Path));
        await using var server = MillraceProcess.Serve(data.Path);
        await server.WaitUntilReadyAsync();

        Assert.True(exitCode != 0 && errors.Contains("libssl", StringComparison.Ordinal), $"{exitCode}: {errors}");
        Assert.Equal(HttpStatusCode.OK, await ConvertAsync(server.Url, server.OutputText));
    }

    [Fact]
    public async Task Serve_WithAnEmptySecretFile_RegeneratesItAndHidesItFromGit()
    {
        using var data = new TemporaryDirectory();
        data.Write("operator.secret", []);

        await using var server = MillraceProcess.Serve(data.Path);
        await server.WaitUntilReadyAsync();

        Assert.Matches("^[0-9a-f]{64}\n$", await File.ReadAllTextAsync(data["operator.secret"], Cancel));
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(data["operator.secret"]));
        Assert.Equal("*\n", await File.ReadAllTextAsync(data[".gitignore"], Cancel));
        Assert.DoesNotContain(data.Files, file => file.EndsWith(".new", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Serve_WritesItsPublicUrlAfterTheOtherUrls()
    {
        using var data = new TemporaryDirectory();
        using var watcher = new FileSystemWatcher(data.Path, "*.url");
        var written = new ConcurrentQueue<string?>();
        watcher.Renamed += (_, change) => written.Enqueue(change.Name);
        watcher.EnableRaisingEvents = true;

        await using var server = MillraceProcess.Serve(data.Path);
        await server.WaitUntilReadyAsync();

        await Wait.UntilAsync(() => written.Count == 3, "all URL files are written");
        Assert.Equal(["management.url", "operator.url", "server.url"], written);
    }

    [Fact]
    public async Task Manage_WhenFirstStartupFailsToBind_PrintsTheFirstTokenOnTheNext()
    {
        using var data = new TemporaryDirectory();
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        string[] manage = ["manage", "--database", data["m.db"], "--urls"];

        var (exitCode, said, errors) = await MillraceProcess.RunAsync([.. manage, $"http://{other.LocalEndpoint}"]);
        await using var next = MillraceProcess.Start([.. manage, "http://127.0.0.1:0"]);
        await next.WaitUntilReadyAsync();

        Assert.True(exitCode != 0 && said.Length == 0, errors);
        Assert.Matches(@"token, shown only once: mo_[\w-]{43}\n", next.OutputText);
        await Wait.UntilAsync(() => !File.Exists(data["first-owner.token"]), "the token file is deleted");
    }

    /// <summary>Converts an image using the API key found in the startup output.</summary>
    private static async Task<HttpStatusCode> ConvertAsync(string address, string said)
    {
        using var client = new HttpClient { Timeout = Wait.DefaultTimeout };
        using var request = new HttpRequestMessage(HttpMethod.Post, address + "/v1/images:convert?width=50");
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", Key().Match(said).Value);
        request.Content = new ByteArrayContent(TestFiles.Photo("exif6-seeding.jpg"));
        using var answer = await client.SendAsync(request, Cancel);
        return answer.StatusCode;
    }

    [GeneratedRegex(@"mr_\w+")]
    private static partial Regex Key();
}
