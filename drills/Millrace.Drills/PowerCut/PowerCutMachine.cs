using System.Diagnostics;
using Millrace.Drills.Hosts;
using Millrace.Harness.Hosts;

namespace Millrace.Drills.PowerCut;

/// <summary>
/// The disks and the programs of a machine that loses power. Each program writes to its own disk, because a flush
/// commits the whole file system's journal, and would hide another program's missing flush.
/// </summary>
/// <param name="folder">A directory that does not lose power, for logs and mount points.</param>
/// <param name="program">The path of <c>millrace</c>.</param>
internal sealed class PowerCutMachine(string folder, string program) : IAsyncDisposable
{
    private const int DiskMegabytes = 2048;

    // By default, ext4 protects programs that rename a file without flushing it.
    private const string MountOptions = "loop,data=writeback,noauto_da_alloc";

    private readonly List<HostDisk> _disks = [];

    public string Folder => folder;

    public string Program => program;

    /// <summary>Whether every cut has taken a file that was not flushed from every disk.</summary>
    public bool LosesUnflushedData { get; private set; } = true;

    /// <summary>Returns the mount point of a new disk.</summary>
    public async Task<string> AddDiskAsync(string name)
    {
        _disks.Add(await HostDisk.CreateAsync(Path.Combine(folder, name), DiskMegabytes, MountOptions));
        return _disks[^1].Folder;
    }

    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public async Task RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var result = await Shell.CaptureAsync(new ProcessStartInfo(program, arguments), cancellationToken);
        result.EnsureSuccess($"millrace {string.Join(' ', arguments)}");
    }

    public void CutPower()
    {
        foreach (var disk in _disks)
        {
            File.WriteAllText(GetControlPath(disk), "not flushed");
            disk.CutPower();
        }
    }

    /// <summary>Mounts the disks again. All programs must have exited.</summary>
    public async Task RestartAsync()
    {
        foreach (var disk in _disks)
        {
            await disk.RemountAsync();
            var control = new FileInfo(GetControlPath(disk));
            if (control is { Exists: true, Length: > 0 }) LosesUnflushedData = false;
            control.Delete();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var disk in _disks) await disk.DisposeAsync();
    }

    private static string GetControlPath(HostDisk disk) => Path.Combine(disk.Folder, "control");
}
