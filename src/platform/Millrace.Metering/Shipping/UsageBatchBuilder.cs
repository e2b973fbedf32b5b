using System.Buffers.Binary;
using System.Security.Cryptography;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>
/// Aggregates records of one epoch into a ledger batch. The same records always produce the same batch.
/// </summary>
internal sealed class UsageBatchBuilder(ShipmentRange cut) : IDisposable
{
    private readonly Dictionary<(string Tenant, long Minute, Lane Lane, UsageClass Class), UsageSum> _sums = [];
    private readonly List<UsageRecord> _jobs = [];
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Adds a record from its journal payload.</summary>
    public void Add(long sequence, ReadOnlySpan<byte> payload)
    {
        var record = JournalFrame.Read(sequence, payload).Record;
        if (!cut.Includes(record)) return;
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(number, sequence);
        _hash.AppendData(number);
        _hash.AppendData(payload);
        if (record.Lane == Lane.Bulk) _jobs.Add(record);
        else Add(record);
    }

    /// <summary>Builds the batch from the records added so far.</summary>
    public UsageBatch ToBatch(EpochName epoch) => new()
    {
        Recorder = epoch.Recorder,
        Epoch = epoch.Epoch,
        First = cut.First,
        Last = cut.Last,
        Hash = Convert.ToHexStringLower(_hash.GetCurrentHash()),
        Reaches = cut.Reaches,
        Sums =
        [
            .. _sums.OrderBy(sum => sum.Key.Minute).ThenBy(sum => sum.Key.Tenant, StringComparer.Ordinal)
                .ThenBy(sum => sum.Key.Lane).ThenBy(sum => sum.Key.Class).Select(sum => sum.Value),
        ],
        Jobs = _jobs,
    };

    public void Dispose() => _hash.Dispose();

    private void Add(UsageRecord record)
    {
        var minute = record.At.ToUnixTimeSeconds() / 60;
        var key = (record.Tenant, minute, record.Lane, record.Class);
        var sum = _sums.TryGetValue(key, out var known) ? known : CreateEmptySum(record, minute);
        _sums[key] = sum with
        {
            Answers = sum.Answers + 1,
            Billable = sum.Billable + (record.IsBillable ? record.Results : 0),
            BytesIn = sum.BytesIn + record.BytesIn,
            BytesOut = sum.BytesOut + record.BytesOut,
            Pixels = sum.Pixels + record.Pixels,
        };
    }

    private static UsageSum CreateEmptySum(UsageRecord record, long minute) => new()
    {
        Tenant = record.Tenant,
        Minute = DateTimeOffset.FromUnixTimeSeconds(minute * 60),
        Lane = record.Lane,
        Class = record.Class,
        Answers = 0,
        Billable = 0,
        BytesIn = 0,
        BytesOut = 0,
        Pixels = 0,
    };
}
