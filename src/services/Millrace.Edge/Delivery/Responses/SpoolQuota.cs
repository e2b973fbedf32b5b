using Millrace.Edge.Admission;

namespace Millrace.Edge.Delivery.Responses;

/// <summary>
/// Limits the temporary files of slow clients. Files on a tmpfs count toward a container's memory, however much free
/// space the file system reports. Thread-safe.
/// </summary>
/// <param name="memoryBytesMax">The limit that applies if the directory is in memory.</param>
internal sealed class SpoolQuota(string directory, long memoryBytesMax)
{
    private readonly FairLimiter _disk = new(4L << 30);
    private readonly FairLimiter _memory = new(memoryBytesMax);

    /// <summary>Reserves space for a file. Returns null if it does not fit in the tenant's share.</summary>
    public FairPermit? TryEnter(string tenant, long bytes)
    {
        if (new DriveInfo(directory).DriveType != DriveType.Ram) return _disk.TryEnter(tenant, bytes);

        // The limiter would count a larger file as only half of its capacity.
        return bytes > memoryBytesMax / 2 ? null : _memory.TryEnter(tenant, bytes);
    }
}
