using System.Diagnostics.Metrics;
using Millrace.Core.Objects;
using Millrace.Core.Telemetry;

namespace Millrace.Storage;

/// <summary>Metrics for object store operations, on the <c>Millrace.Storage</c> meter.</summary>
public sealed class StorageMetrics
{
    private readonly Histogram<double> _duration;
    private readonly Counter<long> _bytes;
    private readonly Counter<long> _retries;

    public StorageMetrics(IMeterFactory factory)
    {
        var meter = factory.Create("Millrace.Storage");
        _duration = meter.CreateHistogram<double>(
            "millrace.storage.duration", "s",
            "Duration of object store operations. For get and list operations, this is the time until the first "
            + "result arrives.");
        _bytes = meter.CreateCounter<long>("millrace.storage.bytes", "By", "Object bytes transferred, by direction.")
            .InitializeToZero("direction", "write", "read");
        _retries = meter.CreateCounter<long>("millrace.storage.retries", "{try}", "Retries of object store operations.")
            .InitializeToZero();
    }

    /// <summary>Records a finished operation.</summary>
    /// <param name="operation">One of put, get, head, list or delete.</param>
    /// <param name="outcome">A <see cref="StorageOutcome"/> value.</param>
    public void RecordOperation(string operation, string outcome, TimeSpan elapsed) => _duration.Record(
        elapsed.TotalSeconds, new("operation", operation), new KeyValuePair<string, object?>("outcome", outcome));

    public void RecordBytesWritten(long bytes) =>
        _bytes.Add(bytes, new KeyValuePair<string, object?>("direction", "write"));

    public void RecordRetry() => _retries.Add(1);

    /// <summary>Records the number of bytes requested by a read.</summary>
    public void RecordBytesRead(long bytes) =>
        _bytes.Add(bytes, new KeyValuePair<string, object?>("direction", "read"));
}

/// <summary>The values of the <c>outcome</c> metric tag.</summary>
public static class StorageOutcome
{
    public const string Done = "done";

    /// <summary>A create-only write found an existing object.</summary>
    public const string Exists = "exists";

    /// <summary>The object does not exist.</summary>
    public const string Absent = "absent";

    /// <summary>The caller canceled the operation, or the content did not match the declared length.</summary>
    public const string Abandoned = "abandoned";

    /// <summary>Returns the tag value for a store failure.</summary>
    public static string FromFault(ObjectStoreFault fault) => fault switch
    {
        ObjectStoreFault.Full => "full",
        ObjectStoreFault.Refused or ObjectStoreFault.Archived => "refused",
        ObjectStoreFault.Broken => "broken",
        _ => "unavailable",
    };
}
