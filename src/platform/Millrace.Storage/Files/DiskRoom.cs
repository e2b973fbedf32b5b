using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>How much the store may still take of its disk.</summary>
internal sealed class DiskRoom(FileObjectStoreOptions options)
{
    private readonly DriveInfo _drive = new(Path.GetFullPath(options.Folder));

    /// <summary>Why there is no room for so many bytes more; null when there is.</summary>
    public ObjectStoreException? Refusal(long bytes)
    {
        var free = _drive.AvailableFreeSpace;
        return free - bytes >= options.FreeBytesMin
            ? null
            : new ObjectStoreException(
                ObjectStoreFault.Full, $"The object store's disk has {free} bytes free, and Storage:Files:FreeBytesMin "
                + $"keeps {options.FreeBytesMin} of them; {bytes} more are wanted.");
    }
}
