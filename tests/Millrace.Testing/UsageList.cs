using System.Collections.Concurrent;
using Millrace.Core.Usage;

namespace Millrace.Testing;

/// <summary>An in-memory usage recorder that a test can configure to reject records.</summary>
internal sealed class UsageList : IUsageRecorder
{
    private readonly ConcurrentQueue<UsageRecord> _records = [];

    /// <summary>The accepted records, in order.</summary>
    public IReadOnlyList<UsageRecord> Records => [.. _records];

    /// <inheritdoc/>
    public string? RejectionReason { get; set; }

    /// <summary>Whether new records are accepted.</summary>
    public bool IsAccepting { get; set; } = true;

    /// <inheritdoc/>
    public bool Record(UsageRecord record)
    {
        if (IsAccepting) _records.Enqueue(record);
        return IsAccepting;
    }
}
