using System.Collections.Concurrent;
using System.Text;
using Millrace.Harness.Running;

namespace Millrace.Harness.Watch;

/// <summary>Bytes that prove the presence of a file or a text wherever they occur.</summary>
internal sealed record DataTrace(string Name, byte[] Sample)
{
    private const int SampleBytes = 32;

    /// <summary>Takes the sample from the compressed pixels, because different images share their headers.</summary>
    public static DataTrace OfImage(string name, byte[] image) =>
        new(name, image.AsSpan(image.Length * 2 / 3, SampleBytes).ToArray());

    public static DataTrace OfText(string name, string text) => new(name, Encoding.UTF8.GetBytes(text));
}

/// <summary>An occurrence of a trace.</summary>
/// <param name="Place"><see cref="TraceSearch.Bucket"/>, or the name of a directory.</param>
/// <param name="File">The object's key, or the file's path.</param>
internal sealed record FoundTrace(DataTrace Trace, string Place, string File)
{
    public override string ToString() => $"{Trace.Name} is in {Place}: {File}";
}

/// <summary>Searches every object of a region's bucket, and every file of some directories. Not thread-safe.</summary>
/// <param name="directories">The paths of the directories, by the names that the results use.</param>
internal sealed class TraceSearch(RegionStore store, IReadOnlyDictionary<string, string> directories)
{
    public const string Bucket = "the bucket";

    private const int ReadsMax = 8;

    // The store is slow, so an object is read again only if it has changed.
    private readonly ConcurrentDictionary<(string Key, string ETag), byte[]> _objects = [];

    public async Task<List<FoundTrace>> FindAsync(IEnumerable<DataTrace> traces, CancellationToken cancellationToken)
    {
        var (wanted, found) = (traces.ToList(), new List<FoundTrace>());
        foreach (var (key, content) in await ReadBucketAsync(cancellationToken)) Search(content, Bucket, key);
        foreach (var (name, directory) in directories)
        {
            foreach (var file in Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories))
                Search(ReadFile(file), name, file);
        }
        return found;

        void Search(byte[] content, string place, string file) => found.AddRange(wanted
            .Where(trace => content.AsSpan().IndexOf(trace.Sample) >= 0)
            .Select(trace => new FoundTrace(trace, place, file)));
    }

    private async Task<IEnumerable<(string Key, byte[] Content)>> ReadBucketAsync(CancellationToken cancellationToken)
    {
        var listed = await store.ListAsync("").Select(head => (head.Key, head.ETag)).ToListAsync(cancellationToken);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ReadsMax, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(listed.Except(_objects.Keys), parallel, async (version, canceled) =>
        {
            if (await store.ReadAsync(version.Key, canceled) is { } content) _objects[version] = content;
        });
        return listed.Where(_objects.ContainsKey).Select(version => (version.Key, _objects[version]));
    }

    // A running edge deletes files at any time, and holds a lock on an empty one.
    private static byte[] ReadFile(string path)
    {
        try
        {
            return new FileInfo(path).Length == 0 ? [] : File.ReadAllBytes(path);
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }
}
