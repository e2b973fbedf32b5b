using System.Globalization;
using System.Text;
using Millrace.Core.Tickets;
using Millrace.Metering.Shipping;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A text format that replaces Parquet for segments. Each line has one record's position, name and time.
/// </summary>
internal static class SimSegmentSerializer
{
    /// <summary>Serializes a segment.</summary>
    public static MemoryStream Write(SegmentBuilder segment)
    {
        var text = new StringBuilder();
        foreach (var entry in segment.Entries)
        {
            var (mark, record) = (FormatMark(segment, entry.Sequence), entry.Record);
            var name = record.Lane == Lane.Bulk ? record.Id.ToString("N") : mark;
            text.Append(CultureInfo.InvariantCulture, $"{mark} {name} {record.At.ToUnixTimeMilliseconds()}\n");
        }
        var bytes = Encoding.ASCII.GetBytes(text.ToString());
        return new MemoryStream(bytes, 0, bytes.Length, false, publiclyVisible: true);
    }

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

    private static string FormatMark(SegmentBuilder segment, long sequence) =>
        string.Create(CultureInfo.InvariantCulture, $"{segment.Epoch.Recorder}.{segment.Epoch.Epoch}.{sequence}");
}

/// <summary>One record in a segment.</summary>
/// <param name="Sequence">The sequence number within the epoch.</param>
/// <param name="Name">The deduplication key: the job ID, or else the recorder, epoch and sequence number.</param>
internal readonly record struct SegmentLine(string Recorder, long Epoch, long Sequence, string Name);
