using System.Diagnostics.CodeAnalysis;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Metering.Journal;
using Parquet;
using Parquet.Schema;

namespace Millrace.Metering.Shipping;

/// <summary>Encodes a segment as a Parquet file in memory, with one row group per call.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A MemoryStream holds only managed memory.")]
internal sealed class ParquetSegmentEncoder(EpochName epoch) : ISegmentEncoder
{
    /// <summary>The Parquet metadata key for the hash that identifies the segment's records.</summary>
    public const string RecordsKey = "millrace.records";

    /// <summary>
    /// Columns that use delta encoding because their values are small or close to the preceding value.
    /// </summary>
    private static readonly string[] DeltaEncodedColumns =
    [
        UsageColumns.At, UsageColumns.BytesIn, UsageColumns.BytesOut, UsageColumns.Epoch, UsageColumns.Sequence,
    ];

    private static readonly ParquetOptions Options = CreateOptions();
    private readonly MemoryStream _file = new();
    private (DataField Field, Func<ParquetRowGroupWriter, DataField, Task> Write)[]? _fields;
    private ParquetWriter? _writer;
    private IReadOnlyList<JournalEntry> _entries = [];

    public async Task WriteAsync(IReadOnlyList<JournalEntry> entries, CancellationToken cancellationToken)
    {
        _entries = entries;
        _fields ??= CreateFields();
        _writer ??= await ParquetWriter.CreateAsync(
            new ParquetSchema(_fields.Select(each => each.Field)), _file, Options, false, cancellationToken);
        using var group = _writer.CreateRowGroup();
        foreach (var (field, write) in _fields) await write(group, field);
    }

    public async Task<Memory<byte>> CompleteAsync(string records)
    {
        var writer = _writer ?? throw new InvalidOperationException("The segment has no records.");
        writer.CustomMetadata = new Dictionary<string, string> { [RecordsKey] = records };
        await writer.DisposeAsync();
        return _file.GetBuffer().AsMemory(0, (int)_file.Length);
    }

    private (DataField Field, Func<ParquetRowGroupWriter, DataField, Task> Write)[] CreateFields() =>
    [
        CreateStringField(UsageColumns.Id, entry => entry.Record.Id.ToString()),
        CreateStringField(UsageColumns.Tenant, entry => entry.Record.Tenant),
        CreateInt64Field(UsageColumns.At, entry => entry.Record.At.ToUnixTimeMilliseconds()),
        CreateInt32Field(UsageColumns.Lane, entry => (int)entry.Record.Lane),
        CreateInt32Field(UsageColumns.Class, entry => (int)entry.Record.Class),
        CreateStringField(UsageColumns.Source, entry => entry.Record.Source?.Name() ?? ""),
        CreateStringField(UsageColumns.Result, entry => entry.Record.Result?.Name() ?? ""),
        CreateInt64Field(UsageColumns.BytesIn, entry => entry.Record.BytesIn),
        CreateInt64Field(UsageColumns.BytesOut, entry => entry.Record.BytesOut),
        CreateInt64Field(UsageColumns.Pixels, entry => entry.Record.Pixels),
        CreateInt32Field(UsageColumns.Results, entry => entry.Record.Results),
        CreateNullableInt32Field(UsageColumns.AvifResults, entry => entry.Record.Counts?.Avif),
        CreateNullableInt32Field(UsageColumns.AnimationResults, entry => entry.Record.Counts?.Animation),
        CreateInt32Field(UsageColumns.Status, entry => entry.Record.Status),
        CreateInt64Field(UsageColumns.Duration, entry => (long)entry.Record.Duration.TotalMicroseconds),
        CreateField(UsageColumns.IsBillable, entry => entry.Record.IsBillable),
        CreateStringField(UsageColumns.Recorder, _ => epoch.Recorder),
        CreateInt64Field(UsageColumns.Epoch, _ => epoch.Epoch),
        CreateInt64Field(UsageColumns.Sequence, entry => entry.Sequence),
        CreateInt64Field(UsageColumns.Shift, entry => entry.ShiftMilliseconds),
    ];

    private (DataField, Func<ParquetRowGroupWriter, DataField, Task>) CreateInt64Field(
        string name, Func<JournalEntry, long> value) => CreateField(name, value);

    private (DataField, Func<ParquetRowGroupWriter, DataField, Task>) CreateInt32Field(
        string name, Func<JournalEntry, int> value) => CreateField(name, value);

    private (DataField, Func<ParquetRowGroupWriter, DataField, Task>) CreateField<T>(
        string name, Func<JournalEntry, T> value)
        where T : struct => (
            new DataField<T>(name, false),
            (group, field) => group.WriteAsync<T>(field, GetColumnValues(value), null, null, CancellationToken.None));

    private (DataField, Func<ParquetRowGroupWriter, DataField, Task>) CreateNullableInt32Field(
        string name, Func<JournalEntry, int?> value) => (
            new DataField<int>(name, true),
            (group, field) => group.WriteAsync<int>(field, GetColumnValues(value), null, null, CancellationToken.None));

    private (DataField, Func<ParquetRowGroupWriter, DataField, Task>) CreateStringField(
        string name, Func<JournalEntry, string> value) => (
            new DataField(name, typeof(string), false),
            (group, field) => group.WriteAsync(field, GetColumnValues(value)));

    private T[] GetColumnValues<T>(Func<JournalEntry, T> value)
    {
        var column = new T[_entries.Count];
        for (var i = 0; i < column.Length; i++) column[i] = value(_entries[i]);
        return column;
    }

    private static ParquetOptions CreateOptions()
    {
        var options = new ParquetOptions
        {
            CompressionMethod = CompressionMethod.Zstd,
            CompressionLevel = System.IO.Compression.CompressionLevel.Optimal,
        };
        foreach (var name in DeltaEncodedColumns)
        {
            options.ColumnEncodingHints[name] = EncodingHint.DeltaBinaryPacked;
        }
        return options;
    }
}
