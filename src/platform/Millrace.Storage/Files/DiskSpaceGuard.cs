using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>Enforces the minimum free space on the store's disk.</summary>
internal sealed class DiskSpaceGuard(FileObjectStoreOptions options)
{
    private readonly DriveInfo _drive = new(Path.GetFullPath(options.Folder));

    public long FreeBytes => _drive.AvailableFreeSpace - options.FreeBytesMin;

    /// <summary>
    /// Returns an exception if writing the given number of bytes would leave too little free space; otherwise, null.
    /// </summary>
    public ObjectStoreException? CheckSpace(long bytes)
    {
        var free = _drive.AvailableFreeSpace;
        return free - bytes >= options.FreeBytesMin
            ? null
            : new ObjectStoreException(
                ObjectStoreFault.Full, $"Not enough disk space to store {bytes} bytes: {free} bytes are free, and "
                + $"Storage:Files:FreeBytesMin reserves {options.FreeBytesMin} bytes. Free up disk space.");
    }
}
