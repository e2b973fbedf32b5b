using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Millrace.Harness.Hosts;

namespace Millrace.Drills.Hosts;

/// <summary>
/// A host's private disk: an ext4 image mounted in this program's mount namespace. It can lose power, hang or fill up
/// without affecting the rest of the machine.
/// </summary>
internal sealed partial class HostDisk : IAsyncDisposable
{
    // _IOR('X', 125, __u32) from linux/fs.h. Flag 2 shuts down without flushing data or the journal.
    private const nuint Shutdown = 0x8004587d;
    private const int WithoutFlush = 2;
    private const int UnmountsMax = 20;
    private const int RestBytes = 8 * 1024 * 1024;
    private const int BlockBytes = 1024;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private readonly string _image;
    private readonly string _options;
    private bool _mounted;

    private HostDisk(string folder, string options) => (Folder, _image, _options) = (folder, folder + ".ext4", options);

    /// <summary>The mount point.</summary>
    public string Folder { get; }

    /// <summary>Free space in bytes.</summary>
    public long Free => new DriveInfo(Folder).AvailableFreeSpace;

    private string Ballast => Path.Combine(Folder, "ballast");

    /// <summary>Creates and mounts an empty disk.</summary>
    /// <param name="folder">The mount point. The image file is created next to it.</param>
    /// <exception cref="InvalidOperationException">A system command failed. The message has its output.</exception>
    public static async Task<HostDisk> CreateAsync(string folder, int megabytes, string mountOptions = "loop")
    {
        var disk = new HostDisk(folder, mountOptions);
        Directory.CreateDirectory(folder);
        File.Delete(disk._image);
        await Shell.RunAsync(string.Create(CultureInfo.InvariantCulture, $"truncate -s {megabytes}M {disk._image}"));
        await Shell.RunAsync($"mkfs.ext4 -q -F -m 0 {disk._image}");
        await disk.MountAsync();
        // Some servers treat a non-empty directory as already initialized.
        Directory.Delete(Path.Combine(folder, "lost+found"));
        return disk;
    }

    /// <summary>
    /// Simulates a power loss. Unflushed data is lost, and further writes fail with an I/O error. Call
    /// <see cref="RemountAsync"/> to recover after all files are closed.
    /// </summary>
    /// <exception cref="IOException">The file system could not be shut down.</exception>
    public void CutPower()
    {
        using var folder = Open(Folder, 0);
        var how = WithoutFlush;
        if (folder.IsInvalid || Control(folder, Shutdown, ref how) != 0)
            throw new IOException($"Cannot shut down {Folder}.", new Win32Exception(Marshal.GetLastPInvokeError()));
    }

    /// <summary>Writes and flushes one byte. Blocks while the disk is frozen.</summary>
    /// <returns>Whether the write succeeded.</returns>
    public Task<bool> IsWritableAsync() => Task.Run(() =>
    {
        var probe = Path.Combine(Folder, "probe");
        try
        {
            var options = FileOptions.WriteThrough;
            using (var file = File.OpenHandle(probe, FileMode.Create, FileAccess.Write, options: options))
                RandomAccess.Write(file, [1], 0);
            File.Delete(probe);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    });

    /// <summary>Remounts the disk, which replays its journal as after a reboot.</summary>
    /// <exception cref="InvalidOperationException">A process still has a file open on the disk.</exception>
    public async Task RemountAsync()
    {
        await UnmountAsync();
        await MountAsync();
    }

    /// <summary>Freezes the file system so that all writes block.</summary>
    public Task FreezeAsync() => Shell.RunAsync($"fsfreeze -f {Folder}");

    /// <summary>Unfreezes the file system.</summary>
    public Task ThawAsync() => Shell.RunAsync($"fsfreeze -u {Folder}");

    /// <summary>Fills the disk.</summary>
    public async Task FillAsync()
    {
        // Allocation has some overhead, so allocate most of the space at once and then write until the disk is full.
        var most = Math.Max(Free - RestBytes, 1);
        await Shell.RunAsync(string.Create(CultureInfo.InvariantCulture, $"fallocate -l {most} {Ballast}"));
        using var file = File.OpenHandle(Ballast, FileMode.Open, FileAccess.Write);
        var zeros = new byte[BlockBytes];
        try
        {
            for (var at = most; ; at += zeros.Length) RandomAccess.Write(file, zeros, at);
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    /// <summary>Frees the space that <see cref="FillAsync"/> allocated.</summary>
    public void Empty() => File.Delete(Ballast);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await UnmountAsync();
        File.Delete(_image);
    }

    private async Task MountAsync()
    {
        await Shell.RunAsync($"mount -o {_options} {_image} {Folder}");
        _mounted = true;
    }

    // Retry, because the children of a killed process take a moment to exit and close their files.
    private async Task UnmountAsync()
    {
        for (var attempt = 1; _mounted; attempt++)
        {
            try
            {
                await Shell.RunAsync($"umount {Folder}");
                _mounted = false;
            }
            catch (InvalidOperationException) when (attempt < UnmountsMax)
            {
                await Task.Delay(Pause, TimeProvider.System);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, nuint request, ref int argument);
}
