using Millrace.Core.Usage;

namespace Millrace.Bench.Fairness;

/// <summary>A recorder that discards all records. Used as the baseline without metering.</summary>
internal sealed class DiscardingUsageRecorder : IUsageRecorder
{
    /// <inheritdoc/>
    public string? RejectionReason => null;

    /// <inheritdoc/>
    public bool Record(UsageRecord record) => true;
}
