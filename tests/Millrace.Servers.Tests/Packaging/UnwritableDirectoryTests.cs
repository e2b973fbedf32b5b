using System.Runtime.Versioning;
using System.Text;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Packaging;

/// <summary>Verifies that the error for a directory that Millrace cannot write to gives the remedy.</summary>
[SupportedOSPlatform("linux")]
public sealed class UnwritableDirectoryTests : IDisposable
{
    private const string Serve = "serve --open --urls http://127.0.0.1:0 --kernels 1 --data data";

    private readonly TemporaryDirectory _files = new();

    public void Dispose() => _files.Dispose();

    // A lock file that exists but cannot be opened must not be mistaken for another process.
    [Theory]
    [InlineData("data", "millrace.lock", Serve)]
    [InlineData("data/objects", "other", Serve)]
    [InlineData("data/usage", "other", Serve)]
    [InlineData("data/ledger", "other", Serve)]
    [InlineData("srv", "m.db.lock", "manage --urls http://127.0.0.1:0 --database srv/m.db")]
    public async Task ReadOnlyMount_NamesReadWritePaths(string directory, string file, string command)
    {
        _files.Write($"{directory}/{file}", []);
        await using var process = Start($"mount --bind -o ro {directory} {directory}", command);

        Assert.Equal(2, await process.WaitForExitAsync());
        Assert.Contains($"ReadWritePaths={_files[directory]} ", process.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReadOnlyCache_IsReportedWithReadWritePaths()
    {
        _files.Write("data/millrace.json", """{"Pictures:Cache:Folder": "srv/cache"}"""u8.ToArray());
        await using var process = Start("mkdir srv; mount --bind -o ro srv srv", Serve);
        using var client = await process.ConnectAsync();

        await Wait.UntilAsync(
            () => process.Errors.Contains($"ReadWritePaths={_files["srv/cache"]} ", StringComparison.Ordinal),
            "the remedy is logged");
    }

    [Theory]
    [InlineData("mkdir -m 555 data")]
    [InlineData("mkdir data; install -m 444 /dev/null data/millrace.lock")]
    public async Task ForeignDataDirectory_NamesTheUserAndTheCommand(string script)
    {
        await using var process = Start(script, Serve);

        Assert.Equal(2, await process.WaitForExitAsync());
        Assert.Contains($"chown -R 0 '{_files["data"]}'", process.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FullTemporaryDirectory_StopsImgproxyWithTheRemedy()
    {
        await using var process = Start(
            "mkdir full; mount -t tmpfs -o size=4k none full; echo >full/file; "
            + "export TMPDIR=$PWD/full IMGPROXY_BIND=127.0.0.1:0",
            "imgproxy");

        Assert.Equal(2, await process.WaitForExitAsync());
        Assert.Matches("/full/.* free space", process.Errors);
        Assert.DoesNotContain("   at ", process.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("serve", "", true)]
    [InlineData("serve", "/mnt/cach", true)]
    [InlineData("serve", "/opt -/mnt", false)]
    [InlineData("worker", "", false)]
    public async Task Doctor_ChecksTheSandboxOfTheUnit(string role, string writable, bool isReported)
    {
        var settings = _files.Write("s.json", """{"Pictures:Cache:Folder": "link/cache"}"""u8.ToArray());
        var systemctl = _files.Write("systemctl", Encoding.UTF8.GetBytes($$"""
            #!/bin/sh
            echo 'ExecStart={ path=/usr/bin/millrace ; argv[]=/usr/bin/millrace {{role}} --settings {{settings}} }
            ReadWritePaths={{writable}}
            ProtectSystem=strict
            StateDirectory=millrace
            Id=millrace.service

            ProtectSystem=no
            Id=millrace-edge.service'
            """));
        File.SetUnixFileMode(systemctl, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await using var doctor = Start(
            "mount -t tmpfs none /mnt; ln -s /mnt link; PATH=$PWD:$PATH", "doctor --settings s.json");

        Assert.Equal(isReported ? 1 : 0, await doctor.WaitForExitAsync());
        Assert.Equal(isReported, doctor.OutputText.Contains("ReadWritePaths=/mnt/cache ", StringComparison.Ordinal));
    }

    // Without capabilities, file permissions apply even to root.
    private MillraceProcess Start(string script, string command) => MillraceProcess.Start(
        "unshare",
        [
            "-rm", "sh", "-ec", $"cd $1; {script}; exec setpriv --bounding-set -all \"$0\" {command}",
            TestFiles.Executable, _files.Path,
        ], []);
}
