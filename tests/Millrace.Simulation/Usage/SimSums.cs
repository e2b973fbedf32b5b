using System.Text;
using Millrace.Billing;
using Millrace.Billing.Raw;
using Millrace.Billing.Sealing;
using Millrace.Core.Objects;
using Millrace.Simulation.Bugs;

namespace Millrace.Simulation.Usage;

/// <summary>
/// Simulates a sealer's disk and query engine. Files are stored by hash. A sums file lists the names of the records it
/// counts, so that the checker can identify them.
/// </summary>
internal sealed class SimSums(IObjectStore store, PlantedBug bug) : ISealStorage
{
    private const string New = "new";
    private readonly Dictionary<string, byte[]> _files = [];

    public void Remove(IEnumerable<string> hashes) => hashes.ToList().ForEach(hash => _files.Remove(hash));

    public Task<byte[]> ReadAsync(string path, CancellationToken cancellationToken) => Task.FromResult(_files[path]);

    public void Dispose()
    {
    }

    /// <summary>Returns the record names in a sums file.</summary>
    public static string[] Read(byte[] sums) =>
        Encoding.ASCII.GetString(sums).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public async Task<IReadOnlyList<StagedObject>> DownloadAsync(
        IReadOnlyList<(ObjectKey Key, string Hash)> wanted, IProgress<StagingProgress>? progress,
        CancellationToken cancellationToken)
    {
        var staged = new List<StagedObject>();
        foreach (var (key, hash) in wanted)
        {
            if (!_files.ContainsKey(hash))
            {
                var bytes = await SmallObjects.ReadAsync(store, key, int.MaxValue, cancellationToken);
                if (bytes is null || SmallObjects.Hash(bytes) != hash)
                {
                    staged.Add(new(key, hash, null, $"'{key}' is missing or corrupt."));
                    continue;
                }
                _files[hash] = bytes;
            }
            staged.Add(new(key, hash, hash, null));
        }
        return staged;
    }

    public SummedHour Sum(
        DateTimeOffset hour, IReadOnlyList<(RawSegment Segment, string Path)> segments,
        IReadOnlyList<PlanBoundary> cuts,
        IReadOnlyList<string> before)
    {
        var lines = segments.SelectMany(each => Lines([each.Path]).Select(line => Qualify(line, each.Segment)))
            .Distinct().ToList();
        var known = before.SelectMany(path => Read(_files[path])).ToHashSet();
        var names = lines.Select(line => line.Name).Distinct().Where(name => !known.Contains(name))
            .Order(StringComparer.Ordinal).ToList();
        _files[New] = Encoding.ASCII.GetBytes(string.Join('\n', names));
        return new SummedHour(
            names.Count == 0 ? null : New, names.Count,
            [
                .. lines.GroupBy(line => new EpochId(line.Recorder, line.Epoch)).OrderBy(epoch => epoch.Key)
                    .Select(epoch => new EpochCount(epoch.Key.Recorder, epoch.Key.Epoch, epoch.Count())),
            ]);
    }

    public List<SequenceRange> GetSequenceRanges(IReadOnlyList<string> paths) =>
        [.. Lines(paths).Select(line => new SequenceRange(line.Sequence, line.Sequence)).OrderBy(run => run.First)];

    private SegmentLine Qualify(SegmentLine line, RawSegment segment) => line with
    {
        Recorder = bug == PlantedBug.RecordersConfused ? line.Recorder : segment.EpochId.Recorder,
        Name = segment.Source.NamePrefix + line.Name,
    };

    private List<SegmentLine> Lines(IEnumerable<string> paths) =>
        [.. paths.Distinct().SelectMany(path => SimSegmentSerializer.Read(_files[path])).Distinct()];
}
