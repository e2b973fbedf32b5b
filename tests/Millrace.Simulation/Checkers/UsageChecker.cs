using Millrace.Core.Usage;

namespace Millrace.Simulation.Checkers;

/// <summary>
/// Checks that all usage records for a durable job are identical, whichever worker writes them and however often, so
/// that billing counts the job once.
/// </summary>
internal sealed class UsageChecker(InvariantChecker checker) : IUsageRecorder
{
    private readonly Dictionary<Guid, UsageRecord> _jobs = [];

    /// <summary>Always null. Journal failures are covered by the journal's own tests.</summary>
    public string? RejectionReason => null;

    /// <inheritdoc/>
    public bool Record(UsageRecord record)
    {
        if (_jobs.TryAdd(record.Id, record) || _jobs[record.Id] == record) return true;
        checker.ReportViolation("usage", $"{record.Id} was recorded as {_jobs[record.Id]}, and then as {record}");
        return true;
    }
}
