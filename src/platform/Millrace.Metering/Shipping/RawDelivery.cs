using System.Buffers.Binary;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Metering.Journal;
using Parquet;

namespace Millrace.Metering.Shipping;

/// <summary>
/// Ships raw records to the object store. For each hour in a shipment, uploads a Parquet segment followed by its
/// manifest. Neither object is ever overwritten.
/// </summary>
internal sealed partial class RawDelivery(
    IObjectStore store, MeteringOptions options, TimeProvider time, MeteringMetrics metrics,
    ILogger<RawDelivery> logger, Func<EpochName, ISegmentEncoder> createEncoder) : IDelivery
{
    /// <summary>
    /// The number of records that are decoded at a time, and so the size of a row group. Larger groups compress better,
    /// but need more memory.
    /// </summary>
    public const int GroupRecords = 8_192;

    private TimeSpan? _clockOffset;

    public string Store => "raw";

    public TimeSpan Interval => options.SegmentInterval;

    public int RecordsMax => options.SegmentRecordsMax;

    public async Task ShipAsync(EpochJournal epoch, ShipmentRange cut, CancellationToken cancellationToken)
    {
        var hours = new SortedDictionary<long, SegmentBuilder>();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var first = cut.First; first <= cut.Last; first += GroupRecords)
        {
            epoch.Read(cut with { First = first, Last = Math.Min(cut.Last, first + GroupRecords - 1) }, Add);
            foreach (var segment in hours.Values) await segment.FlushAsync(cancellationToken);
        }
        var records = Convert.ToHexStringLower(hash.GetCurrentHash());
        foreach (var (hour, segment) in hours)
        {
            await StoreAsync(
                epoch.Name, DateTimeOffset.FromUnixTimeSeconds(hour * 3600), segment, records,
                cancellationToken);
        }

        void Add(long sequence, ReadOnlySpan<byte> payload)
        {
            Hash(hash, sequence, payload);
            var entry = JournalFrame.Read(sequence, payload);
            var hour = entry.Record.At.ToUnixTimeSeconds() / 3600;
            if (!hours.TryGetValue(hour, out var segment)) hours[hour] = segment = new(createEncoder(epoch.Name));
            segment.Add(entry);
        }
    }

    public async Task PutCheckpointAsync(UsageEpoch checkpoint, CancellationToken cancellationToken)
    {
        var key = UsageKeys.Epoch(checkpoint.Recorder, checkpoint.Epoch);
        var text = UsageSerializer.Write(checkpoint with { ClockOffset = _clockOffset });
        var (before, start) = (time.GetUtcNow(), time.GetTimestamp());
        await store.PutAsync(key, text, PutMode.Replace, cancellationToken);
        var took = time.GetElapsedTime(start);
        if (await store.HeadAsync(key, cancellationToken) is { } head) UpdateClockOffset(head.ModifiedAt, before, took);
        if (!checkpoint.HasEnded) return;
        var end = UsageKeys.EpochEnd(checkpoint.Recorder, checkpoint.Epoch);
        await store.PutAsync(end, text, PutMode.Create, cancellationToken);
    }

    // Estimates the clock offset from the object's modification time. An offset within the measurement error (half the
    // request duration, plus one second of timestamp resolution) counts as zero.
    private void UpdateClockOffset(DateTimeOffset stored, DateTimeOffset before, TimeSpan took)
    {
        var offset = stored - (before + (took / 2));
        var doubt = (took / 2) + TimeSpan.FromSeconds(1);
        _clockOffset = offset.Duration() <= doubt ? TimeSpan.Zero : offset;
        metrics.SetClockOffset(_clockOffset.Value);
        if (_clockOffset.Value.Duration() > options.ClockTolerance) LogClock(-_clockOffset.Value);
    }

    private async Task StoreAsync(
        EpochName epoch, DateTimeOffset hour, SegmentBuilder segment, string records,
        CancellationToken cancellationToken)
    {
        var key = UsageKeys.Segment(options.Region, hour, epoch.Recorder, epoch.Epoch, segment.First, segment.Last);
        var bytes = await segment.CompleteAsync(records);
        if (await store.PutAsync(key, bytes, PutMode.Create, cancellationToken) == PutOutcome.Exists)
            bytes = await VerifyExistingSegmentAsync(key, bytes, records, cancellationToken);
        var manifest = CreateManifest(epoch, segment, bytes.Span);

        // An existing manifest is acceptable. It describes the same segment and can differ only in the clock offset.
        await store.PutAsync(
            UsageKeys.Manifest(key), UsageSerializer.Write(manifest), PutMode.Create, cancellationToken);
    }

    /// <summary>
    /// Reads a segment that an earlier attempt uploaded and verifies that it contains the same records. The bytes may
    /// differ if another version of Millrace encoded the segment.
    /// </summary>
    private async Task<Memory<byte>> VerifyExistingSegmentAsync(
        ObjectKey key, Memory<byte> made, string records, CancellationToken cancellationToken)
    {
        await using var stored = await store.GetAsync(key, range: null, cancellationToken)
            ?? throw new ObjectStoreException(
                ObjectStoreFault.Broken, $"The object store reported that '{key}' exists but did not return it.");
        var bytes = new byte[stored.Head.Length];
        await stored.Content.ReadExactlyAsync(bytes, cancellationToken);
        if (bytes.AsSpan().SequenceEqual(made.Span)) return made;
        await using var reader = await ParquetReader.CreateAsync(
            new MemoryStream(bytes), null, false, cancellationToken);
        return reader.CustomMetadata.GetValueOrDefault(ParquetSegmentEncoder.RecordsKey) == records
            ? bytes
            : throw new ObjectStoreException(
                ObjectStoreFault.Broken,
                $"The object '{key}' already exists and contains different records. Either two processes use the same "
                + "Metering:Recorder name, or the object was altered.");
    }

    private UsageManifest CreateManifest(EpochName epoch, SegmentBuilder segment, ReadOnlySpan<byte> bytes) => new()
    {
        Recorder = epoch.Recorder,
        Epoch = epoch.Epoch,
        First = segment.First,
        Last = segment.Last,
        Records = segment.Count,
        Bytes = bytes.Length,
        Hash = Convert.ToHexStringLower(SHA256.HashData(bytes)),
        EarliestAt = segment.EarliestAt,
        LatestAt = segment.LatestAt,
        Schema = UsageColumns.Version,
        ClockOffset = _clockOffset,
    };

    private static void Hash(IncrementalHash hash, long sequence, ReadOnlySpan<byte> payload)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(number, sequence);
        hash.AppendData(number);
        hash.AppendData(payload);
    }

    [LoggerMessage(8020, LogLevel.Warning,
        "The local clock is {Offset} ahead of the object store's clock; usage timestamps use the local clock")]
    private partial void LogClock(TimeSpan offset);
}
