using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;

namespace Millrace.Identity.Following;

/// <summary>Metrics for identity replication. All tags have a fixed set of values.</summary>
internal sealed class IdentityMetrics
{
    public const string MeterName = "Millrace.Identity";

    private readonly Counter<long> _changes;
    private readonly Counter<long> _calls;
    private readonly Counter<long> _snapshots;
    private readonly Counter<long> _mismatches;
    private readonly Counter<long> _lookups;
    private readonly Counter<long> _fileAccesses;

    public IdentityMetrics(IMeterFactory meters, IdentityCache known)
    {
        var meter = meters.Create(MeterName);
        _changes = meter.CreateCounter<long>(
            "millrace.identity.changes", "{entry}",
            "Plan, tenant and key updates received from the management service.").InitializeToZero();
        _calls = meter.CreateCounter<long>("millrace.identity.calls", "{call}", "Identity feed requests, by outcome.")
            .InitializeToZero("outcome", "answered", "failed");
        _snapshots = meter.CreateCounter<long>(
                "millrace.identity.snapshots", "{snapshot}", "Identity snapshots loaded, by cause.")
            .InitializeToZero("cause", Enum.GetValues<SnapshotCause>().Select(GetTagValue));
        _mismatches = meter.CreateCounter<long>(
            "millrace.identity.mismatches", "{comparison}",
            "Number of times the checksum of the cached tenant data did not match the management service's checksum.")
            .InitializeToZero();
        _lookups = meter.CreateCounter<long>(
            "millrace.identity.asks", "{key}", "Lookups of unknown API keys, by outcome.")
            .InitializeToZero("outcome", "found", "unknown", "failed", "remembered", "shed");
        _fileAccesses = meter.CreateCounter<long>(
                "millrace.identity.copies", "{copy}",
                "Reads and writes of the file that caches tenant data on disk, by outcome.")
            .InitializeToZero("outcome", "read", "refused", "written", "failed");
        meter.CreateObservableGauge(
            "millrace.identity.age", () => known.TimeWithoutContact.TotalSeconds, "s",
            "Time since the last contact with the management service, or since startup if there was none.");
        meter.CreateObservableGauge(
            "millrace.identity.behind", () => ObserveLag(known), "{revision}", "Replication lag, in revisions.");
        meter.CreateObservableUpDownCounter(
            "millrace.identity.entries", () => known.Table?.Count ?? 0, "{entry}",
            "Number of plans, tenants and API keys cached by this process.");
        meter.CreateObservableUpDownCounter(
            "millrace.identity.live_edges", () => known.LiveEdges, "{edge}",
            "Number of running edge servers, as reported by the management service.");
    }

    public void RecordChanges(int entries) => _changes.Add(entries);

    public void RecordCall(bool isAnswered) =>
        _calls.Add(1, new KeyValuePair<string, object?>("outcome", isAnswered ? "answered" : "failed"));

    public void RecordSnapshot(SnapshotCause cause) =>
        _snapshots.Add(1, new KeyValuePair<string, object?>("cause", GetTagValue(cause)));

    public void RecordMismatch() => _mismatches.Add(1);

    /// <summary>Records a lookup of an unknown key, including lookups that were skipped.</summary>
    /// <param name="outcome">One of found, unknown, failed, remembered or shed.</param>
    public void RecordKeyLookup(string outcome) =>
        _lookups.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    /// <summary>Records an attempt to read or write the snapshot file.</summary>
    /// <param name="outcome">One of read, refused, written or failed.</param>
    public void RecordSnapshotFileAccess(string outcome) =>
        _fileAccesses.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    private static string GetTagValue(SnapshotCause cause) => cause switch
    {
        SnapshotCause.Start => "start",
        SnapshotCause.Asked => "asked",
        SnapshotCause.Removed => "removed",
        SnapshotCause.Mismatch => "mismatch",
        SnapshotCause.OldCopy => "old-copy",
        _ => throw new ArgumentOutOfRangeException(nameof(cause), cause, "Unknown snapshot cause."),
    };

    private static IEnumerable<Measurement<long>> ObserveLag(IdentityCache known) =>
        known.Table is { } table ? [new(Math.Max(0, known.Head - table.AppliedRevision))] : [];
}

/// <summary>The reason for loading a full snapshot.</summary>
internal enum SnapshotCause
{
    /// <summary>The process started without tenant data.</summary>
    Start,

    /// <summary>
    /// The management service requested a snapshot because changes were pruned or its database was restored.
    /// </summary>
    Asked,

    /// <summary>The table contains too many tombstones.</summary>
    Removed,

    /// <summary>The local digest differs from the management service's digest.</summary>
    Mismatch,

    /// <summary>The snapshot file was written by an older release and has no history marker.</summary>
    OldCopy,
}
