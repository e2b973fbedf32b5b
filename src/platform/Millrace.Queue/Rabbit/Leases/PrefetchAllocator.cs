namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Divides a worker's limit on concurrent leases for one lane into a prefetch count for each cell (queue partition).
/// Cells with a recent backlog share the limit. Every other cell gets a prefetch count of 1, so that new messages are
/// still delivered.
/// </summary>
internal static class PrefetchAllocator
{
    /// <summary>Returns the prefetch count for a cell's consumer, at least 1.</summary>
    /// <param name="credit">The lease limit for the lane, at least 1.</param>
    /// <param name="isBusy">Whether each cell had a recent backlog. If no cell did, all cells share the limit.</param>
    /// <param name="offset">
    /// A non-negative value that differs between workers, so that the remainder does not always go to the first cell.
    /// </param>
    public static ushort GetPrefetchCount(int credit, ReadOnlySpan<bool> isBusy, int cell, int offset)
    {
        var isAnyBusy = isBusy.Contains(true);
        if (isAnyBusy && !isBusy[cell]) return 1;
        var (sharing, before) = (0, 0);
        for (var step = 0; step < isBusy.Length; step++)
        {
            var index = (step + offset) % isBusy.Length;
            if (index == cell) before = sharing;
            if (!isAnyBusy || isBusy[index]) sharing++;
        }
        var share = (credit / sharing) + (before < credit % sharing ? 1 : 0);
        return (ushort)Math.Clamp(share, 1, ushort.MaxValue);
    }
}
