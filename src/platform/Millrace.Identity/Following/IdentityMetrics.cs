using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;

namespace Millrace.Identity.Following;

/// <summary>The instruments of following the feed; tags come from closed sets.</summary>
internal sealed class IdentityMetrics
{
    public const string MeterName = "Millrace.Identity";

    private readonly Counter<long> _changes;
    private readonly Counter<long> _calls;
    private readonly Counter<long> _snapshots;
    private readonly Counter<long> _mismatches;
    private readonly Counter<long> _asks;
    private readonly Counter<long> _copies;

    /// <summary>Makes the instruments.</summary>
    public IdentityMetrics(IMeterFactory meters, KnownTenants known)
    {
        var meter = meters.Create(MeterName);
        _changes = meter.CreateCounter<long>("millrace.identity.changes", "{entry}", "Entries that came as changes.")
            .FromZero();
        _calls = meter.CreateCounter<long>("millrace.identity.calls", "{call}", "Calls of the feed, by outcome.")
            .FromZero("outcome", "answered", "failed");
        _snapshots = meter.CreateCounter<long>("millrace.identity.snapshots", "{snapshot}", "Snapshots, by cause.")
            .FromZero("cause", Enum.GetValues<SnapshotCause>().Select(Name));
        _mismatches = meter.CreateCounter<long>(
            "millrace.identity.mismatches", "{comparison}", "Digests that were not management's.").FromZero();
        _asks = meter.CreateCounter<long>(
            "millrace.identity.asks", "{key}", "Unknown keys, by what came of asking for them.")
            .FromZero("outcome", "found", "unknown", "failed", "remembered", "shed");
        _copies = meter.CreateCounter<long>("millrace.identity.copies", "{copy}", "Copies on disk, by outcome.")
            .FromZero("outcome", "read", "refused", "written", "failed");
        meter.CreateObservableGauge(
            "millrace.identity.age", () => Age(known), "s", "Time since the last contact with management.");
        meter.CreateObservableGauge(
            "millrace.identity.behind", () => Behind(known), "{revision}", "Revisions known of and not here yet.");
        meter.CreateObservableUpDownCounter(
            "millrace.identity.entries", () => known.Table?.Count ?? 0, "{entry}", "Plans, tenants and keys known.");
        meter.CreateObservableUpDownCounter(
            "millrace.identity.live_edges", () => known.LiveEdges, "{edge}", "Edges that live, by management.");
    }

    /// <summary>Changes were taken in.</summary>
    public void Changed(int entries) => _changes.Add(entries);

    /// <summary>A call ended.</summary>
    public void Called(bool isAnswered) =>
        _calls.Add(1, new KeyValuePair<string, object?>("outcome", isAnswered ? "answered" : "failed"));

    /// <summary>A snapshot was taken in.</summary>
    public void Snapshot(SnapshotCause cause) =>
        _snapshots.Add(1, new KeyValuePair<string, object?>("cause", Name(cause)));

    /// <summary>Digests differed.</summary>
    public void Mismatched() => _mismatches.Add(1);

    /// <summary>An unknown key was asked for, or not.</summary>
    /// <param name="outcome">found, unknown, failed, remembered or shed.</param>
    public void Asked(string outcome) => _asks.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    /// <summary>A copy on disk was read or written, or could not be.</summary>
    /// <param name="outcome">read, refused, written or failed.</param>
    public void Copied(string outcome) => _copies.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    private static string Name(SnapshotCause cause) => cause switch
    {
        SnapshotCause.Start => "start",
        SnapshotCause.Asked => "asked",
        SnapshotCause.Removed => "removed",
        SnapshotCause.Mismatch => "mismatch",
        SnapshotCause.OldCopy => "old-copy",
        _ => throw new ArgumentOutOfRangeException(nameof(cause), cause, "not a cause"),
    };

    private static IEnumerable<Measurement<double>> Age(KnownTenants known) =>
        known.Age is { } age ? [new Measurement<double>(age.TotalSeconds)] : [];

    private static long Behind(KnownTenants known) => Math.Max(0, known.Head - (known.Table?.Reaches ?? 0));
}

/// <summary>Why all tenants and keys are read again.</summary>
internal enum SnapshotCause
{
    /// <summary>The process knew none.</summary>
    Start,

    /// <summary>Management says so: it has forgotten the changes, or was set back.</summary>
    Asked,

    /// <summary>Too many that were removed are remembered.</summary>
    Removed,

    /// <summary>The digests differ.</summary>
    Mismatch,

    /// <summary>The copy on disk is of a release that did not write down whose history it has.</summary>
    OldCopy,
}
