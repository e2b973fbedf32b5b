using Millrace.Harness.Hosts;

namespace Millrace.Drills.Hosts;

/// <summary>The private disks of the hosts.</summary>
internal sealed class HostDisks : IAsyncDisposable
{
    private readonly Dictionary<string, HostDisk> _disks = [];

    /// <param name="folder">Parent directory of the mount points. It is emptied first.</param>
    public HostDisks(string folder)
    {
        Folder = folder;
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
    }

    /// <summary>Parent directory of the mount points.</summary>
    public string Folder { get; }

    /// <summary>Gets a host's disk.</summary>
    /// <exception cref="KeyNotFoundException">The host has no private disk.</exception>
    public HostDisk this[string host] => _disks[host];

    /// <summary>Creates a disk for a host.</summary>
    /// <param name="path">The mount point, relative to <see cref="Folder"/>.</param>
    public async Task<HostDisk> CreateAsync(string host, string path, int megabytes) =>
        _disks[host] = await HostDisk.CreateAsync(Path.Combine(Folder, path), megabytes);

    /// <summary>Writes all cached data to the disks.</summary>
    public async Task FlushAsync()
    {
        foreach (var disk in _disks.Values) await Shell.RunAsync($"sync --file-system {disk.Folder}");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var disk in _disks.Values) await disk.DisposeAsync();
    }
}
