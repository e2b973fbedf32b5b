using Millrace.Testing;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>A disk of 200 MB in a mount namespace, which outlives the processes that use it.</summary>
internal sealed class ModelDisk : IAsyncDisposable
{
    // Less than a server with default settings reserves.
    private const long FreeBytes = 30 << 20;

    private readonly MillraceProcess _holder;
    private readonly string _path;

    private ModelDisk(string path)
    {
        const string mount = "mount -t tmpfs -o size=200m none \"$0\" && echo mounted && exec sleep infinity";
        _holder = MillraceProcess.Start("unshare", ["-rm", "sh", "-c", mount, path], []);
        _path = path;
    }

    /// <summary>Returns the path by which this process reaches a file on the disk.</summary>
    public string this[string name] => $"/proc/{_holder.Id}/root{_path}/{name}";

    public static async Task<ModelDisk> MountAsync(string path)
    {
        var disk = new ModelDisk(Directory.CreateDirectory(path).FullName);
        await Wait.UntilAsync(() => disk._holder.HasExited || disk._holder.OutputText != "", "the disk is mounted");
        Assert.False(disk._holder.HasExited, disk._holder.Errors);
        return disk;
    }

    /// <summary>Starts a program that sees the disk at its own path.</summary>
    public MillraceProcess Start(IEnumerable<string> command, IEnumerable<(string, string)> environment) =>
        MillraceProcess.Start(
            "nsenter",
            [
                "--target", $"{_holder.Id}", "--user", "--mount", "--preserve-credentials", "setpriv", "--bounding-set",
                "-all", .. command,
            ],
            environment);

    /// <summary>Writes another program's file, which leaves no space for uploads.</summary>
    public void Fill()
    {
        var size = new DriveInfo(this[""]).AvailableFreeSpace - FreeBytes;
        File.OpenHandle(this["filler"], FileMode.CreateNew, FileAccess.Write, preallocationSize: size).Dispose();
    }

    public void Free() => File.Delete(this["filler"]);

    public ValueTask DisposeAsync() => _holder.DisposeAsync();
}
