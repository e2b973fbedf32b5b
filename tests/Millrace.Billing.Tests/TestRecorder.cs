using System.Security.Cryptography;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Billing.Tests;

/// <summary>Simulates one epoch of a recorder that ships the records a test gives it.</summary>
internal sealed class TestRecorder(string name, DateTimeOffset began, string region = "local")
{
    private readonly List<MarkedUsage> _open = [];
    private long _next = 1;

    public string Name => name;

    /// <summary>SQL select list of the segment columns. Omit columns to simulate an earlier build.</summary>
    public string Columns { get; init; } = "*";

    public long Epoch { get; } = began.ToUnixTimeMilliseconds();

    /// <summary>All records, whether shipped or not.</summary>
    public List<MarkedUsage> All { get; } = [];

    /// <summary>Adds a record without shipping it.</summary>
    public TestRecorder Record(
        string tenant, DateTimeOffset at, int results = 1, Func<UsageRecord, UsageRecord>? with = null)
    {
        var record = new UsageRecord
        {
            Id = new Guid((int)_next, (short)(Epoch % 30_000), 7,
                [.. SHA256.HashData([.. name.Select(c => (byte)c)]).Take(8)]),
            Tenant = tenant,
            At = at,
            Lane = Lane.Interactive,
            Class = UsageClass.Standard,
            Source = ImageFormat.Jpeg,
            Result = ImageFormat.Webp,
            BytesIn = 1000,
            BytesOut = 100,
            Pixels = 1_000_000,
            Results = results,
            Status = 200,
            Duration = TimeSpan.FromMilliseconds(20),
            IsBillable = results > 0,
        };
        var marked = new MarkedUsage(new UsageMark(name, Epoch, _next++), with is null ? record : with(record));
        _open.Add(marked);
        All.Add(marked);
        return this;
    }

    /// <summary>Adds records that are evenly spaced over a time span.</summary>
    public TestRecorder Records(string tenant, DateTimeOffset from, TimeSpan span, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var at = (from + (span * i / count)).ToUnixTimeMilliseconds();
            Record(tenant, DateTimeOffset.FromUnixTimeMilliseconds(at));
        }
        return this;
    }

    /// <summary>Discards the records that have not been shipped.</summary>
    public TestRecorder DiscardPending()
    {
        _open.Clear();
        return this;
    }

    /// <summary>Ships the pending records as one segment per hour.</summary>
    /// <returns>The object keys of the segments.</returns>
    public List<ObjectKey> Ship(MemoryObjectStore store)
    {
        var keys = _open.GroupBy(each => each.Record.At.ToUnixTimeSeconds() / 3600)
            .Select(hour => Put(store, DateTimeOffset.FromUnixTimeSeconds(hour.Key * 3600), [.. hour])).ToList();
        _open.Clear();
        return keys;
    }

    /// <summary>Ships the given records as one segment, even if they have already been shipped.</summary>
    public void Reship(MemoryObjectStore store, List<MarkedUsage> records) =>
        Put(store, DateTimeOffset.FromUnixTimeSeconds(records[0].Record.At.ToUnixTimeSeconds() / 3600 * 3600), records);

    /// <summary>Ships the pending records and writes a checkpoint.</summary>
    public List<ObjectKey> ShipAndCheckpoint(MemoryObjectStore store, DateTimeOffset reaches, bool ended = false)
    {
        var keys = Ship(store);
        WriteCheckpoint(store, reaches, ended);
        return keys;
    }

    public void WriteCheckpoint(MemoryObjectStore store, DateTimeOffset reaches, bool ended = false) =>
        store.Set(UsageKeys.Epoch(name, Epoch), UsageSerializer.Write(CreateCheckpoint(reaches, ended)));

    public UsageEpoch CreateCheckpoint(DateTimeOffset reaches, bool ended) =>
        new(name, Epoch, DateTimeOffset.FromUnixTimeMilliseconds(Epoch), _next - 1, reaches, ended);

    /// <summary>Returns all records as one usage ledger batch.</summary>
    public UsageBatch ToBatch() => new()
    {
        Recorder = name,
        Epoch = Epoch,
        First = 1,
        Last = _next - 1,
        Hash = new string('0', 64),
        Reaches = DateTimeOffset.MaxValue,
        Sums = [.. All.Where(each => each.Record.Lane != Lane.Bulk)
            .Select(each => MemoryUsageLedger.ToSum(each.Record))],
        Jobs = [.. All.Where(each => each.Record.Lane == Lane.Bulk).Select(each => each.Record)],
    };

    private ObjectKey Put(MemoryObjectStore store, DateTimeOffset hour, List<MarkedUsage> records)
    {
        var key = UsageKeys.Segment(region, hour, name, Epoch, records[0].Mark.Sequence, records[^1].Mark.Sequence);
        var bytes = SegmentFile.Write(records, Columns);
        store.Set(key, bytes);
        store.Set(UsageKeys.Manifest(key), UsageSerializer.Write(new UsageManifest
        {
            Recorder = name,
            Epoch = Epoch,
            First = records[0].Mark.Sequence,
            Last = records[^1].Mark.Sequence,
            Records = records.Count,
            Bytes = bytes.Length,
            Hash = Convert.ToHexStringLower(SHA256.HashData(bytes)),
            EarliestAt = records.Min(each => each.Record.At),
            LatestAt = records.Max(each => each.Record.At),
            Schema = UsageColumns.Version,
        }));
        return key;
    }
}
