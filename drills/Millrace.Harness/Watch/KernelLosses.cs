using Millrace.Harness.Running;

namespace Millrace.Harness.Watch;

/// <summary>Counts lost kernels in the workers' logs, because a restart resets a worker's metrics.</summary>
internal static class KernelLosses
{
    private const string Termination = "terminated unexpectedly (";

    /// <summary>Returns the number of kernels that ended unexpectedly, except by an external SIGKILL.</summary>
    public static int Count(RunningRegion region) => region.Workers
        .SelectMany(worker => File.ReadLines(worker.Start.LogPath))
        .Count(line => line.Contains(Termination, StringComparison.Ordinal)
            && !line.Contains(Termination + "Signal, signal 9)", StringComparison.Ordinal));
}
