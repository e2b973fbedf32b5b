using System.Globalization;

namespace Millrace.Drills.Faults;

/// <summary>Tracks the peak memory of any child of the given processes, sampled 20 times per second.</summary>
internal sealed class MemoryPeak(IEnumerable<int> parents, TimeProvider time)
{
    private const int BytesPerUnit = 1024;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private readonly List<int> _parents = [.. parents];

    /// <summary>The peak resident memory so far, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Samples memory until canceled.</summary>
    public async Task WatchAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            Bytes = Math.Max(Bytes, _parents.SelectMany(ProcessTree.Children).Select(Resident).DefaultIfEmpty().Max());
            await Task.Delay(PollInterval, time, CancellationToken.None);
        }
    }

    // Returns 0 for a process that has exited.
    private static long Resident(int id)
    {
        try
        {
            var line = File.ReadLines($"/proc/{id}/status")
                .FirstOrDefault(text => text.StartsWith("VmRSS:", StringComparison.Ordinal));
            return line is null ? 0 : BytesPerUnit * long.Parse(
                line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
