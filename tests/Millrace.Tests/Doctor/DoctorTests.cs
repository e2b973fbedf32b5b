using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Doctor;
using Millrace.Ledger;
using Millrace.Ledger.Sqlite;
using Millrace.Testing;
using Millrace.Tests.Serve;

namespace Millrace.Tests.Doctor;

/// <summary>The doctor at a server that runs, and at things that are not well.</summary>
public sealed class DoctorTests
{
    private static readonly string[] Parts =
        ["kernel", "disk of usage", "disk of objects", "store", "clock", "ledger", "member"];

    private static readonly string[] Unanswered =
        ["broker 127.0.0.1:1", "queue", "feed", "member 127.0.0.1:1", "member 127.0.0.1:2"];

    [Fact]
    public async Task Doctor_AtAServerThatRuns_FindsAllWell()
    {
        await using var service = await Service.StartAsync();

        var (code, said) = await RunAsync(
            "--data", service.Data.Path, "--members", service.Address.GetLeftPart(UriPartial.Authority));

        Assert.True(code == 0, said);
        Assert.DoesNotContain("BAD", said, StringComparison.Ordinal);
        foreach (var part in Parts) Assert.Contains($" {part}", said, StringComparison.Ordinal);
        Assert.Contains("edge ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WhereNobodyAnswers_NamesEachAndEndsWithOne()
    {
        using var folder = new TemporaryFolder();
        folder.Write("secret", Encoding.ASCII.GetBytes("a-secret-of-the-whole-region-of-tests"));

        var (code, said) = await RunAsync(
            "--brokers", "amqp://127.0.0.1:1", "--management", "http://127.0.0.1:1", "--members", "http://127.0.0.1:2",
            "--secret-file", Path.Combine(folder.Path, "secret"));

        Assert.Equal(1, code);
        foreach (var part in Unanswered) Assert.Contains($"BAD  {part}: ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_AtAFolderThatCannotBeWritten_SaysSo()
    {
        using var folder = new TemporaryFolder();
        folder.Write("file", []);
        folder.Write("settings.json", Encoding.UTF8.GetBytes(
            $$"""{"Identity:Folder": "{{Path.Combine(folder.Path, "file", "below")}}"}"""));

        var (code, said) = await RunAsync("--settings", Path.Combine(folder.Path, "settings.json"));

        Assert.Equal(1, code);
        Assert.Contains("BAD  disk of identity", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WithSettingsThatAreNotThereOrNobodyReads_SaysSoAndLooksAtTheRest()
    {
        using var folder = new TemporaryFolder();
        var misspelt = folder.Write(
            "settings.json",
            """{"Storage": {"Fils": {"Folder": "x"}}, "Worker": {"Pool": {"Kernels": 0}}}"""u8.ToArray());

        var (code, none) = await RunAsync("--settings", "/nowhere/at/all.json", "--members", "http://127.0.0.1:1");
        var (second, wrong) = await RunAsync("--settings", misspelt);

        Assert.Equal((1, 1), (code, second));
        Assert.Contains("BAD  settings: --settings: there is no file '/nowhere/at/all.json'", none);
        Assert.Contains("BAD  member 127.0.0.1:1", none, StringComparison.Ordinal);
        Assert.Contains("Did you mean 'Storage:Files:Folder'?", wrong, StringComparison.Ordinal);
        Assert.Contains("Worker:Pool:Kernels must be between", wrong, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_AtAnEdgeThatKnowsMoreThanManagement_SaysThatItDoesNotFollow()
    {
        using var folder = new TemporaryFolder();
        folder.Write("secret", Encoding.ASCII.GetBytes("a-secret-of-the-whole-region-of-tests"));
        // Management after an old backup, and an edge from before it, in one.
        await using var both = await Members.StartAsync(edgeRevision: 14, managementRevision: 9);

        var (code, said) = await RunAsync(
            "--management", both.Address, "--members", both.Address,
            "--secret-file", Path.Combine(folder.Path, "secret"));

        Assert.Equal(1, code);
        Assert.Contains("does not follow management", said, StringComparison.Ordinal);
        Assert.Contains("revision 14, and management is at 9", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("same", 0, "ok   member")]
    [InlineData("unverified", 0, "POOR member")]
    [InlineData("differs", 1, "BAD  member")]
    public async Task Doctor_AtAnEdge_SeesWhetherItsWorkersHaveItsObjectStore(string stores, int code, string said)
    {
        await using var edge = await Members.StartAsync(workerStores: stores);

        var (ended, all) = await RunAsync("--members", edge.Address);

        Assert.True(ended == code, all);
        Assert.Contains(said, all, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1L << 20, "POOR")]
    [InlineData(1L << 30, "ok  ")]
    public async Task Doctor_AtALedger_SeesWhetherItIsFull(long bytesMax, string grade)
    {
        using var folder = new TemporaryFolder();
        await FillAsync(folder.Path);
        var file = folder.Write("settings.json", JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, object>
        {
            ["Ledger:Sqlite:Folder"] = folder.Path,
            ["Ledger:Sqlite:FileBytesMax"] = bytesMax,
        }));

        var (code, said) = await RunAsync("--settings", file);

        Assert.True(code == 0, said);
        Assert.Contains($"{grade} room of ledger: ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_AtADatabaseThatIsAway_SaysSo()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write(
            "settings.json", """{"Management:Store:Postgres": "Host=127.0.0.1;Port=1;Password=hidden"}"""u8.ToArray());

        var (code, said) = await RunAsync("--settings", file);

        Assert.Equal(1, code);
        Assert.Contains("BAD  database: Management's database cannot do it now", said, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2.36", "Well", "glibc 2.36")]
    [InlineData("2.31", "Bad", "glibc 2.31 is too old: Millrace needs 2.35 or newer; Debian 12")]
    [InlineData(null, "Bad", "there is no glibc, as on Alpine")]
    public void Library_ByItsVersion_IsNewEnoughOrNot(string? version, string grade, string said)
    {
        var finding = LibraryVersion.Evaluate(version);

        Assert.Equal(grade, finding.Grade.ToString());
        Assert.StartsWith(said, finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_WhereAPortIsTaken_SaysWhoseItIs()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;

        var (code, said) = await RunAsync("--urls", $"http://127.0.0.1:{port};http://127.0.0.1:0;http://192.0.2.1:80");

        Assert.Equal(1, code);
        Assert.Contains($"BAD  address: http://127.0.0.1:{port} is taken by another process", said);
        Assert.Contains("ok   address: http://127.0.0.1:0 is free", said, StringComparison.Ordinal);
        Assert.Contains("BAD  address: http://192.0.2.1:80 is no address of this machine", said);
    }

    [Fact]
    public async Task Doctor_WithAClockAnHourOff_SaysSoOfStoreAndMember()
    {
        using var folder = new TemporaryFolder();
        await using var other = await Members.StartAsync(ahead: TimeSpan.FromHours(1));
        var file = folder.Write("settings.json", JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string>
        {
            ["Ledger:Dynamo:Endpoint"] = other.Address,
        }));

        var (code, said) = await RunAsync("--settings", file, "--members", other.Address);

        Assert.Equal(1, code);
        Assert.Matches("BAD  clock of ledger: this machine's clock is (3599|3600) s behind it", said);
        Assert.Matches("BAD  member .*: this machine's clock is (3599|3600) s behind it", said);
    }

    [Fact]
    public async Task Doctor_OnAFullDisk_SaysSo()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write(
            "settings.json", Encoding.UTF8.GetBytes($$"""{"Identity:Folder": "{{folder["disk"]}}"}"""));
        Directory.CreateDirectory(folder["disk"]);

        // A disk of 16 KiB, which this program alone sees.
        var (code, said) = await ProgramAsync(
            "unshare", "--map-root-user", "--mount", "sh", "-c",
            "mount -t tmpfs -o size=16k disk \"$1\" && exec \"$0\" doctor --settings \"$2\"",
            TestFiles.Executable, folder["disk"], file);

        Assert.True(code == 1, said);
        Assert.Contains($"BAD  disk of identity: {folder["disk"]}: its disk is full; make room", said);
    }

    [Theory]
    [InlineData("--members", "nowhere", "each must be http://host:port")]
    [InlineData("--data", "/nowhere/at/all", "there is no folder '/nowhere/at/all'")]
    public async Task Doctor_WithAWrongCommandLine_BeginsNothing(string option, string value, string said)
    {
        var (code, all) = await RunAsync(option, value);

        Assert.Equal(2, code);
        Assert.Contains(said, all, StringComparison.Ordinal);
    }

    // With more than a mebibyte.
    private static async Task FillAsync(string folder)
    {
        var options = Options.Create(new SqliteLedgerOptions { Folder = folder });
        await using var ledger = new SqliteLedger(
            options, new LedgerHealth(), TimeProvider.System, NullLogger<SqliteLedger>.Instance);
        await ledger.StartAsync(TestContext.Current.CancellationToken);
        var now = UsagePeriods.Floor(TimeProvider.System.GetUtcNow(), TimeSpan.FromHours(1));
        var sums = Enumerable.Range(0, 20_000).Select(tenant => Batches.Sum($"tenant-{tenant}", now, 1));
        await ledger.PutAsync(Batches.Of("edge", 1, [.. sums]), TestContext.Current.CancellationToken);
    }

    private static async Task<(int Code, string Said)> ProgramAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var said = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (process.ExitCode, said + await errors);
    }

    private static async Task<(int Code, string Said)> RunAsync(params string[] arguments)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(
            ["doctor", .. arguments], null,
            ("MILLRACE_RABBIT_USER", "somebody"), ("MILLRACE_RABBIT_PASSWORD", "secret"));
        return (code, Encoding.UTF8.GetString(output) + errors);
    }
}
