using Millrace.Engines;

namespace Millrace.Drills.Faults;

/// <summary>Tracks the peak memory of any child of the given processes, sampled 20 times per second.</summary>
internal sealed class MemoryPeak(IEnumerable<int> parents, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private readonly List<int> _parents = [.. parents];

    /// <summary>The peak resident memory so far, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Samples memory until canceled.</summary>
    public async Task WatchAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            Bytes = _parents.SelectMany(ProcessTree.Children).Select(ProcessTree.GetResidentBytes).Append(Bytes).Max();
            await Task.Delay(PollInterval, time, CancellationToken.None);
        }
    }
}
