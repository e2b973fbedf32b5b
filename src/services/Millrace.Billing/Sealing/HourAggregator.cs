using Millrace.Billing.Raw;
using Millrace.Billing.Sql;

namespace Millrace.Billing.Sealing;

/// <summary>Aggregates the segments of one hour by running DuckDB over local files.</summary>
internal sealed class HourAggregator(DuckDbEngine engine, StagingArea staging)
{
    private const string LateView = "sums_now";

    /// <summary>
    /// Writes an hour's usage totals to a local Parquet file. For a late seal, the file contains only the difference
    /// from the earlier seals.
    /// </summary>
    /// <param name="segments">All segments of the hour, with their local paths.</param>
    /// <param name="cuts">The plan changes within the hour.</param>
    /// <param name="before">Paths of the totals files of the hour's earlier seals.</param>
    /// <exception cref="InvalidDataException">A segment could not be read.</exception>
    public SummedHour Sum(
        DateTimeOffset hour, IReadOnlyList<(RawSegment Segment, string Path)> segments,
        IReadOnlyList<PlanBoundary> cuts,
        IReadOnlyList<string> before)
    {
        if (segments.Count == 0) return new SummedHour(null, 0, []);
        CreateSegmentViews(segments);
        CreateHourTables(hour, cuts);
        engine.Run(DuckDbEngine.LoadSql("records"));
        var epochs = engine.Query(
            DuckDbEngine.LoadSql("marks"),
            row => new EpochCount(row.GetString(0), row.GetInt64(1), row.GetInt64(2))).ToList();
        var path = staging.GetTemporaryPath(before.Count == 0 ? "sums.part" : "late.part");
        Write(path, before);
        engine.CreateSumsView("written", [path]);
        var (rows, answers) = engine.Query(
            "SELECT count(*), CAST(coalesce(sum(answers), 0) AS BIGINT) FROM written",
            row => (row.GetInt64(0), row.GetInt64(1))).Single();
        return new SummedHour(rows == 0 ? null : path, answers, epochs);
    }

    /// <summary>Returns the contiguous ranges of sequence numbers in the specified segments of one epoch.</summary>
    public List<SequenceRange> GetSequenceRanges(IReadOnlyList<string> paths)
    {
        if (paths.Count == 0) return [];
        engine.CreateUsageView("usage_again", paths.ToLookup(_ => ""));
        return [.. engine.Query(
            DuckDbEngine.LoadSql("runs"), row => new SequenceRange(row.GetInt64(0), row.GetInt64(1)))];
    }

    private void CreateSegmentViews(IReadOnlyList<(RawSegment Segment, string Path)> segments)
    {
        var again = FindOverlappingEpochs(segments.Select(each => each.Segment));
        var parts = segments.ToLookup(each => again.Contains(each.Segment.EpochId));
        engine.CreateUsageView("usage_once", GroupBySource(parts[false]));
        engine.CreateUsageView("usage_again", GroupBySource(parts[true]));
    }

    private static ILookup<string, string> GroupBySource(IEnumerable<(RawSegment Segment, string Path)> segments) =>
        segments.Select(each => (each.Segment.Source.NamePrefix, each.Path)).Distinct()
            .ToLookup(each => each.NamePrefix, each => each.Path, StringComparer.Ordinal);

    // Duplicate records can occur only if two segments from the same process run (epoch) have overlapping sequence
    // numbers. Deduplication needs a lot of memory, so it is applied only to those epochs.
    private static HashSet<EpochId> FindOverlappingEpochs(IEnumerable<RawSegment> segments)
    {
        var (found, lasts) = (new HashSet<EpochId>(), new Dictionary<EpochId, long>());
        foreach (var segment in segments.OrderBy(segment => segment.First))
        {
            var last = lasts.GetValueOrDefault(segment.EpochId);
            if (segment.First <= last) found.Add(segment.EpochId);
            lasts[segment.EpochId] = Math.Max(last, segment.Last);
        }
        return found;
    }

    private void CreateHourTables(DateTimeOffset hour, IReadOnlyList<PlanBoundary> cuts)
    {
        var end = hour.AddHours(1).ToUnixTimeMilliseconds();
        engine.CreateTable(
            "hours", "hour_ms BIGINT", [hour.ToUnixTimeMilliseconds()], (row, at) => row.AppendValue(at));
        var slices = cuts.GroupBy(cut => cut.Tenant).SelectMany(tenant =>
        {
            var times = tenant.Select(cut => cut.At.ToUnixTimeMilliseconds()).Distinct().Order().ToList();
            return times.Zip(times.Skip(1).Append(end), (from, until) => (tenant.Key, from, until));
        });
        engine.CreateTable(
            "slices", "tenant VARCHAR, from_ms BIGINT, until_ms BIGINT", slices,
            (row, slice) => row.AppendValue(slice.Key).AppendValue(slice.from).AppendValue(slice.until));
    }

    private void Write(string path, IReadOnlyList<string> before)
    {
        var sums = DuckDbEngine.LoadSql("hour-sums");
        if (before.Count == 0)
        {
            engine.Write(sums, path);
            return;
        }
        engine.Run($"CREATE OR REPLACE VIEW {LateView} AS {sums}");
        engine.CreateSumsView("sums_before", before);
        engine.Write(DuckDbEngine.LoadSql("hour-late"), path);
    }
}

/// <summary>The result of aggregating an hour.</summary>
/// <param name="Path">Path of the totals file, or null if there is no usage.</param>
/// <param name="Answers">Number of responses in the totals file.</param>
/// <param name="Epochs">Total number of records in the hour for each epoch.</param>
internal sealed record SummedHour(string? Path, long Answers, IReadOnlyList<EpochCount> Epochs);
