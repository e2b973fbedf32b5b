using System.Globalization;
using System.Text;
using Millrace.Core.Tickets;
using Millrace.Metering.Journal;
using Millrace.Metering.Shipping;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A text format that replaces Parquet for segments. Each line has one record's position, name and time.
/// </summary>
internal sealed class SimSegmentSerializer(EpochName epoch) : ISegmentEncoder
{
    private readonly StringBuilder _text = new();

    public Task WriteAsync(IReadOnlyList<JournalEntry> entries, CancellationToken cancellationToken)
    {
        foreach (var entry in entries)
        {
            var (mark, record) = (FormatMark(entry.Sequence), entry.Record);
            var name = record.Lane == Lane.Bulk ? record.Id.ToString("N") : mark;
            _text.Append(CultureInfo.InvariantCulture, $"{mark} {name} {record.At.ToUnixTimeMilliseconds()}\n");
        }
        return Task.CompletedTask;
    }

    public Task<Memory<byte>> CompleteAsync(string records) =>
        Task.FromResult<Memory<byte>>(Encoding.ASCII.GetBytes(_text.ToString()));

    /// <summary>Parses a segment.</summary>
    public static IEnumerable<SegmentLine> Read(byte[] bytes) =>
        Encoding.ASCII.GetString(bytes).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line =>
        {
            var parts = line.Split(' ');
            var mark = parts[0].Split('.');
            return new SegmentLine(
                mark[0], long.Parse(mark[1], CultureInfo.InvariantCulture),
                long.Parse(mark[2], CultureInfo.InvariantCulture), parts[1]);
        });

    private string FormatMark(long sequence) =>
        string.Create(CultureInfo.InvariantCulture, $"{epoch.Recorder}.{epoch.Epoch}.{sequence}");
}

/// <summary>One record in a segment.</summary>
/// <param name="Sequence">The sequence number within the epoch.</param>
/// <param name="Name">The deduplication key: the job ID, or else the recorder, epoch and sequence number.</param>
internal readonly record struct SegmentLine(string Recorder, long Epoch, long Sequence, string Name);
