using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Comparison;

/// <summary>What the comparisons with sharp and with imgproxy have in common.</summary>
/// <param name="Seconds">The approximate duration of one round for each server.</param>
/// <param name="Baseline">The path of another build of millrace, or null.</param>
internal sealed record CompareSetup(BenchPaths Paths, LoadGenerator Load, int Rounds, int Seconds, string? Baseline)
{
    /// <summary>The warm-up must cover JIT compilation. Later workloads differ only in native code.</summary>
    public const int WarmUpRequests = 2_000;
}
