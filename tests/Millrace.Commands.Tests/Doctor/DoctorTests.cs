using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Doctor;
using Millrace.Engines;
using Millrace.Ledger;
using Millrace.Ledger.Sqlite;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Doctor;

/// <summary>Runs <c>millrace doctor</c> against a healthy server and against various faults.</summary>
public sealed class DoctorTests
{
    private static readonly string[] Parts =
        ["kernel", "disk of usage", "disk of objects", "store", "clock", "ledger", "member"];

    private static readonly string[] UnreachableParts =
        ["broker 127.0.0.1:1", "queue", "feed", "member 127.0.0.1:1", "member 127.0.0.1:2"];

    [Fact]
    public async Task Doctor_WithUnrestrictedMounts_NamesTheMissingSettings()
    {
        using var data = new TemporaryDirectory();
        data.Write("millrace.json", """
            {"Pictures": {"Dialects": [{"Name": "cloudflare", "BaseUrl": "original:///", "Sizes": ["9"]}]}}
            """u8.ToArray());
        await using var server = MillraceProcess.Serve(data.Path);
        using var client = await server.ConnectWithKeyAsync();
        using var mount = new StringContent(
            """{"dialects": [{"name": "nextjs", "baseUrl": "original:///"}]}""", Encoding.UTF8, "application/json");
        client.DefaultRequestHeaders.Add("If-Match", "*");
        using var put = await client.PutAsync("/v1/account/dialects", mount, TestContext.Current.CancellationToken);
        put.EnsureSuccessStatusCode();

        var (_, said) = await RunAsync("--data", data.Path);

        Assert.Matches("POOR mounts of the server: cloudflare .* Options, PlainSources[.]", said);
        Assert.Matches("POOR mounts of t-.*: nextjs .* with PlainSources[.]", said);
    }

    [Fact]
    public async Task Doctor_WithARunningServer_ReportsNoErrors()
    {
        await using var service = await ServiceProcess.LaunchAsync();

        var (code, said) = await RunAsync(
            "--data", service.Data.Path, "--members", service.Address.GetLeftPart(UriPartial.Authority));

        Assert.True(code == 0, said);
        Assert.DoesNotContain("BAD", said, StringComparison.Ordinal);
        foreach (var part in Parts) Assert.Contains($" {part}", said, StringComparison.Ordinal);
        Assert.Contains("edge ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithUnreachableServices_NamesEachAndExitsWith1()
    {
        using var folder = new TemporaryDirectory();
        folder.Write("secret", Encoding.ASCII.GetBytes("a-secret-of-the-whole-region-of-tests"));

        var (code, said) = await RunAsync(
            "--brokers", "amqp://127.0.0.1:1", "--management", "http://127.0.0.1:1", "--members", "http://127.0.0.1:2",
            "--secret-file", Path.Combine(folder.Path, "secret"));

        Assert.Equal(1, code);
        foreach (var part in UnreachableParts) Assert.Contains($"BAD  {part}: ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithAnUnwritableDirectory_ReportsAnError()
    {
        using var folder = new TemporaryDirectory();
        folder.Write("file", []);
        folder.Write("settings.json", Encoding.UTF8.GetBytes(
            $$"""{"Identity:Folder": "{{Path.Combine(folder.Path, "file", "below")}}"}"""));

        var (code, said) = await RunAsync("--settings", Path.Combine(folder.Path, "settings.json"));

        Assert.Equal(1, code);
        Assert.Contains("BAD  disk of identity", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithTooLittleSpaceForTheImageCache_Warns()
    {
        using var folder = new TemporaryDirectory();
        folder.Write("settings.json", Encoding.UTF8.GetBytes(
            $$"""{"Pictures:Cache:Folder": "{{folder.Path}}", "Pictures:Cache:FreeBytesMin": {{1L << 50}}}"""));

        var (_, said) = await RunAsync("--settings", Path.Combine(folder.Path, "settings.json"));

        Assert.Matches("image cache: .*Pictures:Cache:FreeBytesMin", said);
    }

    [Fact]
    public async Task Doctor_WithMissingOrInvalidSettings_ReportsThemAndContinues()
    {
        using var folder = new TemporaryDirectory();
        var misspelt = folder.Write(
            "settings.json",
            """{"Storage": {"Fils": {"Folder": "x"}}, "Worker": {"Pool": {"Kernels": 0}}}"""u8.ToArray());

        var (code, none) = await RunAsync("--settings", "/nowhere/at/all.json", "--members", "http://127.0.0.1:1");
        var (second, wrong) = await RunAsync("--settings", misspelt);

        Assert.Equal((1, 1), (code, second));
        Assert.Contains("BAD  settings: --settings: The file '/nowhere/at/all.json' does not exist", none);
        Assert.Contains("BAD  member 127.0.0.1:1", none, StringComparison.Ordinal);
        Assert.Contains("Did you mean 'Storage:Files:Folder'?", wrong, StringComparison.Ordinal);
        Assert.Contains("Worker:Pool:Kernels must be between", wrong, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WhenAnEdgeIsAheadOfManagement_ReportsItAsOutOfSync()
    {
        using var folder = new TemporaryDirectory();
        folder.Write("secret", Encoding.ASCII.GetBytes("a-secret-of-the-whole-region-of-tests"));
        // One fake server acts as both management after the restore of an old backup and an edge from before the
        // restore.
        await using var both = await FakeStatusServer.StartAsync(edgeRevision: 14, managementRevision: 9);

        var (code, said) = await RunAsync(
            "--management", both.Address, "--members", both.Address,
            "--secret-file", Path.Combine(folder.Path, "secret"));

        Assert.Equal(1, code);
        Assert.Contains("out of sync with management", said, StringComparison.Ordinal);
        Assert.Contains("revision 14, but management is at revision 9", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("same", 0, "ok   member")]
    [InlineData("unverified", 0, "POOR member")]
    [InlineData("differs", 1, "BAD  member")]
    public async Task Doctor_WithAnEdge_ChecksThatItsWorkersUseTheSameObjectStore(string stores, int code, string said)
    {
        await using var edge = await FakeStatusServer.StartAsync(workerStores: stores);

        var (ended, all) = await RunAsync("--members", edge.Address);

        Assert.True(ended == code, all);
        Assert.Contains(said, all, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithAReadyMemberThatIsNowRejected_Fails()
    {
        await using var edge = await FakeStatusServer.StartAsync(rejectedBy: "management");

        var (code, said) = await RunAsync("--members", edge.Address);

        Assert.Equal(1, code);
        Assert.Matches("BAD  member .*management", said);
    }

    [Theory]
    [InlineData(1L << 20, "POOR")]
    [InlineData(1L << 30, "ok  ")]
    public async Task Doctor_WithALedger_WarnsIfItIsFull(long bytesMax, string grade)
    {
        using var folder = new TemporaryDirectory();
        await FillLedgerAsync(folder.Path);
        var file = folder.Write("settings.json", JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, object>
        {
            ["Ledger:Sqlite:Folder"] = folder.Path,
            ["Ledger:Sqlite:FileBytesMax"] = bytesMax,
        }));

        var (code, said) = await RunAsync("--settings", file);

        Assert.True(code == 0, said);
        Assert.Contains($"{grade} ledger space: ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithAnUnreachableDatabase_ReportsItWithoutThePassword()
    {
        using var folder = new TemporaryDirectory();
        var file = folder.Write(
            "settings.json", """{"Management:Store:Postgres": "Host=127.0.0.1;Port=1;Password=hidden"}"""u8.ToArray());

        var (code, said) = await RunAsync("--settings", file);

        Assert.Equal(1, code);
        Assert.Contains("BAD  database: The management database operation failed", said, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2.36", "Well", "glibc 2.36")]
    [InlineData("2.31", "Bad", "glibc 2.31 is too old. Millrace requires glibc 2.35 or later")]
    [InlineData(null, "Bad", "glibc was not found")]
    public void LibraryVersion_IsComparedWithTheMinimumVersion(string? version, string grade, string said)
    {
        var finding = LibraryVersion.Evaluate(version);

        Assert.Equal(grade, finding.Grade.ToString());
        Assert.StartsWith(said, finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithListenUrls_ReportsWhichCanBeBound()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;

        var (code, said) = await RunAsync(
            "--urls", $"http://127.0.0.1:{port};http://127.0.0.1:0;http://192.0.2.1:8080");

        Assert.Equal(1, code);
        Assert.Contains($"BAD  address: http://127.0.0.1:{port} is in use", said);
        Assert.Contains("ok   address: http://127.0.0.1:0 is free", said, StringComparison.Ordinal);
        Assert.Contains("BAD  address: http://192.0.2.1:8080 is not a local address", said);
    }

    [Fact]
    public async Task Doctor_WithOneHourOfClockSkew_ReportsItForLedgerAndMember()
    {
        using var folder = new TemporaryDirectory();
        await using var other = await FakeStatusServer.StartAsync(ahead: TimeSpan.FromHours(1));
        var file = folder.Write("settings.json", JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string>
        {
            ["Ledger:Dynamo:Endpoint"] = other.Address,
        }));

        var (code, said) = await RunAsync("--settings", file, "--members", other.Address);

        Assert.Equal(1, code);
        Assert.Matches("BAD  clock of ledger: the local clock is (3599|3600) s behind", said);
        Assert.Matches("BAD  member .*: the local clock is (3599|3600) s behind", said);
    }

    [Fact]
    public async Task Doctor_OnAFullDisk_ReportsAnError()
    {
        using var folder = new TemporaryDirectory();
        var file = folder.Write(
            "settings.json", Encoding.UTF8.GetBytes($$"""{"Identity:Folder": "{{folder["disk"]}}"}"""));
        Directory.CreateDirectory(folder["disk"]);

        // Mount a 16 KiB file system in a private mount namespace.
        var (code, said) = await RunProgramAsync(
            "unshare", "--map-root-user", "--mount", "sh", "-c",
            "mount -t tmpfs -o size=16k disk \"$1\" && exec \"$0\" doctor --settings \"$2\"",
            TestFiles.Executable, folder["disk"], file);

        Assert.True(code == 1, said);
        Assert.Contains($"BAD  disk of identity: {folder["disk"]}: the disk is full", said);
    }

    [Theory]
    [InlineData("--members", "nowhere", "must be http://host:port")]
    [InlineData("--data", "/nowhere/at/all", "'/nowhere/at/all' does not exist")]
    public async Task Doctor_WithInvalidArguments_ExitsWith2(string option, string value, string said)
    {
        var (code, all) = await RunAsync(option, value);

        Assert.Equal(2, code);
        Assert.Contains(said, all, StringComparison.Ordinal);
    }

    // Writes more than 1 MiB to a new ledger.
    private static async Task FillLedgerAsync(string folder)
    {
        var options = Options.Create(new SqliteLedgerOptions { Folder = folder });
        await using var ledger = new SqliteLedger(
            options, new LedgerHealth(), TimeProvider.System, NullLogger<SqliteLedger>.Instance);
        await ledger.StartAsync(TestContext.Current.CancellationToken);
        var now = UsagePeriods.Floor(TimeProvider.System.GetUtcNow(), TimeSpan.FromHours(1));
        var sums = Enumerable.Range(0, 20_000).Select(tenant => Batches.Sum($"tenant-{tenant}", now, 1));
        await ledger.PutAsync(Batches.Create("edge", 1, [.. sums]), TestContext.Current.CancellationToken);
    }

    private static async Task<(int Code, string Said)> RunProgramAsync(string program, params string[] arguments)
    {
        var (code, output, errors) = await ChildProcess.RunAsync(new(program, arguments));
        return (code, output + errors);
    }

    private static async Task<(int Code, string Said)> RunAsync(params string[] arguments)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(
            ["doctor", .. arguments], null,
            ("MILLRACE_RABBIT_USER", "somebody"), ("MILLRACE_RABBIT_PASSWORD", "secret"));
        return (code, Encoding.UTF8.GetString(output) + errors);
    }
}
