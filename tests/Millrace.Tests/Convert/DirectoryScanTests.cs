using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Tests.Convert;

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
    public async Task Convert_ReplacesAFileOutsideItsDirectoryOnlyWithFollowLinks(string link, string? output)
    {
        var outside = _folder.Write("private/photo.jpg", Photo);
        Directory.CreateDirectory(_folder["out"]);
        File.CreateSymbolicLink(_folder[link], "../private");
        string[] arguments = [_folder["in"], output is null ? "--in-place" : _folder[output]];

        Assert.Equal(2, await ConvertAsync(arguments));
        Assert.Equal(Photo, File.ReadAllBytes(outside));
        Assert.Equal(0, await ConvertAsync([.. arguments, "--follow-links"]));
        Assert.NotEqual(Photo, File.ReadAllBytes(outside));
    }

    [Theory]
    [InlineData("objects.db")]
    [InlineData("backup.lock")]
    public async Task ConvertInPlace_LeavesAStoreOrBackupAlone(string marker)
    {
        _folder.Write("in/own/" + marker, []);
        var stored = _folder.Write("in/own/contents/ab/abcd", Photo);

        Assert.Equal(0, await ConvertAsync(_folder["in"], "--in-place"));

        Assert.Equal(Photo, File.ReadAllBytes(stored));
    }

    [Fact]
    public async Task LinkOutOfTheOutput_ReceivesNewFiles_ButJobsDoNotReplaceThem()
    {
        Directory.CreateDirectory(_folder["out"]);
        File.CreateSymbolicLink(_folder["out/a"], Directory.CreateDirectory(_folder["private"]).FullName);
        Assert.Equal(0, await ConvertAsync(_folder["in"], _folder["out"]));

        var (exitCode, _, errors) = await MillraceProcess.RunAsync([.. GetArguments("jobs"), "--patience", "1"]);

        Assert.Equal(2, exitCode);
        Assert.Contains("--follow-links", errors);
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

        Signals.Send(process.Id, Signals.Terminate);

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
