using System.Collections.Concurrent;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Convert;

/// <summary>Finds the results that <c>--continue</c> keeps: complete ones, as new as their input.</summary>
internal static class Resumption
{
    private static readonly Transform Thumbnail = new() { Width = 16, Height = 16, Format = ImageFormat.Jpeg };

    /// <summary>Returns the paths of the results that are up to date.</summary>
    public static async Task<HashSet<string>> FindUpToDateAsync(
        ConvertArguments arguments, IReadOnlyList<WorkItem> items, long bytesMax, CancellationToken cancellationToken)
    {
        var outputs = items.AsParallel().WithCancellation(cancellationToken)
            .Where(item => File.GetLastWriteTimeUtc(item.Output) >= File.GetLastWriteTimeUtc(item.Input))
            .Select(item => item.Output).ToLookup(ResultFile.Examine);
        var decodable = await DecodeAsync(arguments, [.. outputs[ResultState.Undecided]], bytesMax, cancellationToken);
        return [.. outputs[ResultState.Complete], .. decodable];
    }

    private static async Task<IEnumerable<string>> DecodeAsync(
        ConvertArguments arguments, List<string> paths, long bytesMax, CancellationToken cancellationToken)
    {
        if (paths.Count == 0) return [];
        await using var kernels = new ConvertKernels(arguments, paths, bytesMax);
        if (paths.Count > 1) await kernels.StartAsync(cancellationToken);
        ConcurrentBag<string> decodable = [];
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = kernels.Count, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(paths, options, async (path, cancel) =>
        {
            var bytes = await File.ReadAllBytesAsync(path, cancel);
            await kernels.PrepareAsync(bytes, [new(path, path, Thumbnail)], cancel);
            using var image = (await kernels.ConvertAsync(new ConversionRequest(bytes, Thumbnail), cancel))[0].Image;
            if (image is { IsDamaged: false }) decodable.Add(path);
        });
        return decodable;
    }
}
