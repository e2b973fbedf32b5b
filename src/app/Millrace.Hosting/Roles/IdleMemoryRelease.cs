using System.Runtime.InteropServices;
using Millrace.Core.Buffers;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Returns free memory to the operating system after a load. The garbage collector runs only when the process
/// allocates, so an idle server would otherwise stay at its peak size.
/// </summary>
internal sealed partial class IdleMemoryRelease(TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var trigger = new IdleMemoryTrigger();
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (!trigger.IsDue(GC.GetTotalAllocatedBytes(), Environment.WorkingSet)) continue;
            ImageBuffers.Clear();
            ImageBuffers.Collect();
            _ = malloc_trim(0);
            trigger.RecordRelease(Environment.WorkingSet);
        }
    }

    [LibraryImport("libc")]
    private static partial int malloc_trim(nuint padding);
}

/// <summary>
/// Decides when to release memory. A release pauses all requests, so the process must be idle and must have grown.
/// </summary>
internal sealed class IdleMemoryTrigger
{
    // Health checks, metrics and background loops allocate less than this in a period.
    private const long IdleAllocationBytesMax = 4 << 20;
    private const int GrowthDivisor = 8;

    private long _allocatedBytes;
    private long _releasedToBytes;

    /// <summary>Ends a period, and returns whether to release memory now.</summary>
    /// <param name="allocatedBytes">The total that the process has allocated since its start.</param>
    public bool IsDue(long allocatedBytes, long residentBytes)
    {
        var isIdle = allocatedBytes - _allocatedBytes <= IdleAllocationBytesMax;
        _allocatedBytes = allocatedBytes;
        return isIdle && residentBytes > _releasedToBytes + (_releasedToBytes / GrowthDivisor);
    }

    public void RecordRelease(long residentBytes) => _releasedToBytes = residentBytes;
}
