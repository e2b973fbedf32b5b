using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>
/// Verifies that a service whose output goes to the systemd journal writes its first secret to a file and logs only the
/// path. When the output is a pipe or a file, the secret itself is printed, as in released versions.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed partial class JournalTests : IDisposable
{
    // Simulates systemd: stdout is a socket, and JOURNAL_STREAM identifies that socket as the journal.
    private const string Service = """
        exec 3<>/dev/tcp/127.0.0.1/$0
        inode=$(readlink /proc/$$/fd/3 | tr -dc 0-9)
        JOURNAL_STREAM=8:$inode exec "$@" >&3 2>&3 3>&-
        """;

    private static readonly UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TemporaryDirectory _data = new();
    private readonly TcpListener _journal = new(IPAddress.Loopback, 0);

    public void Dispose()
    {
        _journal.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Serve_UnderSystemd_LogsTheKeyFilePathInsteadOfTheKey()
    {
        var said = await CaptureJournalAsync("serve", "--urls", "http://127.0.0.1:0", "--data", _data.Path);

        var key = await ReadSecretAsync(said, "first.key", "mr_");
        Assert.Contains($"$(cat '{_data["first.key"]}')", said, StringComparison.Ordinal);
        Assert.DoesNotContain(key, said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Manage_UnderSystemd_LogsTheTokenFilePathInsteadOfTheToken()
    {
        var said = await CaptureJournalAsync("manage", "--urls", "http://127.0.0.1:0", "--database", _data["m.db"]);

        var token = await ReadSecretAsync(said, "first-owner.token", "mo_");
        Assert.Contains(_data["first-owner.token"], said, StringComparison.Ordinal);
        Assert.DoesNotContain(token, said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("text", @"\d\d:")]
    [InlineData("json", "{")]
    public async Task Log_UnderSystemd_HasPriorities(string format, string start)
    {
        var settings = _data.Write("settings.json", """{"Metering": {"Enabled": false}}"""u8.ToArray());

        var said = await CaptureJournalAsync(
            [.. ServiceProcess.Arguments(_data), "--settings", settings, "--log", format]);

        Assert.Matches($"(?m)^<4>{start}.*Metering:Enabled", said);
        Assert.Matches($"(?m)^<6>{start}", said);
    }

    [Fact]
    public async Task StartupError_UnderSystemd_HasThePriorityOfAnError()
    {
        var said = await CaptureJournalAsync([.. ServiceProcess.Arguments(_data), "--settings", _data["missing"]]);

        Assert.StartsWith("<3>millrace: ", said, StringComparison.Ordinal);
    }

    private async Task<string> ReadSecretAsync(string said, string file, string beginning)
    {
        Assert.True(File.Exists(_data[file]), said);
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(_data[file]));
        var secret = (await File.ReadAllTextAsync(_data[file], Cancel)).Trim();
        Assert.StartsWith(beginning, secret, StringComparison.Ordinal);
        return secret;
    }

    /// <summary>
    /// Starts the service, stops it when it is ready, and returns everything it wrote to the journal.
    /// </summary>
    private async Task<string> CaptureJournalAsync(params string[] arguments)
    {
        _journal.Start();
        var port = ((IPEndPoint)_journal.LocalEndpoint).Port.ToString(CultureInfo.InvariantCulture);
        await using var service = new ChildProcess("bash", ["-c", Service, port, TestFiles.Executable, .. arguments]);
        using var socket = await _journal.AcceptTcpClientAsync(Cancel).AsTask().WaitAsync(Wait.DefaultTimeout, Cancel);
        using var reader = new StreamReader(socket.GetStream());
        var lines = new List<string>();
        while (await reader.ReadLineAsync(Cancel).AsTask().WaitAsync(Wait.DefaultTimeout, Cancel) is { } line)
        {
            lines.Add(line);
            if (!line.StartsWith("millrace ", StringComparison.Ordinal)) continue;
            Signals.TrySend(service.Id, Signals.Terminate);
        }
        await service.WaitForExitAsync();
        return string.Join('\n', lines);
    }
}
