using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>Tests how the commands that read or write a directory treat links, special files and signals.</summary>
public sealed partial class DirectoryScanTests : IDisposable
{
    private const int SetSignal = 10, SetLease = 1024, GetLease = 1025, WriteLease = 1, IgnoredSignal = 23;

    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private readonly TemporaryDirectory _folder = new();

    // The socket reserves a port, but refuses connections.
    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public DirectoryScanTests()
    {
        _folder.Write("in/a/photo.jpg", Photo);
        _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
    }

    private string Url => $"http://{_server.LocalEndPoint}";

    public void Dispose()
    {
        _server.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("..")]
    [InlineData("../..")]
    public async Task Convert_WithALinkToAnAncestor_ConvertsEachImageOnce(string target)
    {
        _folder.Write("sibling.jpg", Photo);
        File.CreateSymbolicLink(_folder["in/a/up"], target);

        Assert.Equal(0, await ConvertAsync(_folder["in"], _folder["out"]));

        Assert.Equal(
            [_folder["out/a/photo.jpg"]], Directory.GetFiles(_folder["out"], "*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("out/a", "out")]
    [InlineData("in/linked", null)]
    public async Task Convert_ReplacesAFileBehindALink_OnlyWithFollowLinks(string link, string? output)
    {
        var outside = _folder.Write("private/photo.jpg", Photo);
        Directory.CreateDirectory(_folder["out"]);
        File.CreateSymbolicLink(_folder[link], "../private");
        string[] convert = ["convert", _folder["in"], output is null ? "--in-place" : _folder[output], "--width", "50"];

        var refused = await MillraceProcess.RunAsync(convert);

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains(outside, refused.Errors);
        Assert.Equal(Photo, File.ReadAllBytes(outside));
        Assert.Equal(0, (await MillraceProcess.RunAsync([.. convert, "--follow-links"])).ExitCode);
        Assert.NotEqual(Photo, File.ReadAllBytes(outside));
    }

    [Theory]
    [InlineData("convert")]
    [InlineData("jobs")]
    public async Task LinkFromTheOutputToAnInput_IsRejected(string command)
    {
        Directory.CreateDirectory(_folder["out"]);
        File.CreateSymbolicLink(_folder["out/a"], "../in/a");

        Assert.Equal(2, (await MillraceProcess.RunAsync([.. GetArguments(command), "--follow-links"])).ExitCode);

        Assert.Equal(Photo, File.ReadAllBytes(_folder["in/a/photo.jpg"]));
    }

    [Theory]
    [InlineData("convert")]
    [InlineData("jobs")]
    public async Task LinkThatGivesTwoImagesOneResult_IsRejected(string command)
    {
        _folder.Write("in/b/photo.jpg", Photo);
        Directory.CreateDirectory(_folder["out/a"]);
        File.CreateSymbolicLink(_folder["out/b"], "a");
        string[] patience = command == "jobs" ? ["--patience", "1"] : [];

        Assert.Equal(2, (await MillraceProcess.RunAsync([.. GetArguments(command), .. patience])).ExitCode);
    }

    [Fact]
    public async Task Convert_WithASecondNameOfADirectory_WritesEachResultOnce()
    {
        File.CreateSymbolicLink(_folder["in/latest"], "a");
        Directory.CreateDirectory(_folder["mirror/a"]);
        File.CreateSymbolicLink(_folder["mirror/latest"], "a");

        Assert.Equal(0, await ConvertAsync(_folder["in"], _folder["out"]));
        Assert.Equal(0, await ConvertAsync(_folder["in"], _folder["mirror"]));
        Assert.Equal(0, await ConvertAsync(_folder["in"], "--in-place", "--metadata", "strip"));

        Assert.All(
            ["out/latest/photo.jpg", "mirror/a/photo.jpg", "in/a/photo.jpg"],
            file => Assert.Equal(File.ReadAllBytes(_folder["out/a/photo.jpg"]), File.ReadAllBytes(_folder[file])));
    }

    [Theory]
    [InlineData("convert")]
    [InlineData("import")]
    [InlineData("jobs")]
    public async Task Links_ThatRepeatADirectoryTooOften_AreAnError(string command)
    {
        for (var level = 0; level < 30; level++)
        {
            Directory.CreateDirectory(_folder[$"in/{level}"]);
            foreach (var name in "xy") File.CreateSymbolicLink(_folder[$"in/{level}/{name}"], $"../{level + 1}");
        }
        string[] patience = command == "jobs" ? ["--patience", "1"] : [];

        var (exitCode, _, errors) = await MillraceProcess.RunAsync([.. GetArguments(command), .. patience]);

        Assert.Equal(2, exitCode);
        Assert.Contains("1000 times", errors);
    }

    [Theory]
    [InlineData("objects.db", "contents/ab/abcd")]
    [InlineData("backup.lock", "contents/ab/abcd")]
    [InlineData("backup.lock", "snapshots/1/objects/objects.db")]
    public async Task ConvertInPlace_LeavesAStoreOrBackupAlone(string marker, string file)
    {
        _folder.Write("in/own/" + marker, []);
        var stored = _folder.Write("in/own/" + file, Photo);

        Assert.Equal(0, await ConvertAsync(_folder["in"], "--in-place"));

        Assert.Equal(Photo, File.ReadAllBytes(stored));
    }

    [Fact]
    public async Task Convert_NeitherReadsNorReplacesAPipe()
    {
        (await ChildProcess.RunAsync(new("mkfifo", [_folder["in/pipe"]]))).EnsureSuccess("mkfifo");

        Assert.Equal(1, await ConvertAsync(_folder["in/a/photo.jpg"], _folder["in/pipe"]));
        Assert.Equal(1, await ConvertAsync(_folder["in"], _folder["out"]));

        Assert.Equal(0, new FileInfo(_folder["in/pipe"]).Length);
        Assert.True(File.Exists(_folder["out/a/photo.jpg"]));
    }

    [Theory]
    [InlineData("convert")]
    [InlineData("import")]
    [InlineData("jobs")]
    public async Task Signal_DuringTheScan_EndsTheCommand(string command)
    {
        // A lease makes another process wait in open(), as a slow disk does.
        using var file = File.OpenHandle(_folder.Write("in/unknown", [1]), access: FileAccess.ReadWrite);
        Assert.Equal((0, 0), (fcntl(file, SetSignal, IgnoredSignal), fcntl(file, SetLease, WriteLease)));
        await using var process = MillraceProcess.Start(GetArguments(command));
        await Wait.UntilAsync(() => fcntl(file, GetLease, 0) != WriteLease, "the scan opens the file");

        process.Signal(Signals.Terminate);

        Assert.Equal(1, await process.WaitForExitAsync());
        Assert.Contains("Interrupted", process.Errors);

        // The lease is still contested, so the command did not wait until Linux revoked it.
        Assert.Matches($@"BREAKING +\w+ +{Environment.ProcessId} ", File.ReadAllText("/proc/locks"));
    }

    private string[] GetArguments(string command) => command switch
    {
        "convert" => ["convert", _folder["in"], _folder["out"], "--width", "50"],
        "import" => ["originals", "import", _folder["in"], "--server", Url],
        _ => ["jobs", "submit", _folder["in"], "--output", _folder["out"], "--transform", "width=50", "--server", Url],
    };

    private static async Task<int> ConvertAsync(params string[] arguments) =>
        (await MillraceProcess.RunAsync(["convert", .. arguments, "--width", "50"])).ExitCode;

    [LibraryImport("libc")]
    private static partial int fcntl(SafeFileHandle file, int command, int argument);
}
