using System.Collections.Concurrent;

namespace Millrace.Bench.Comparison;

/// <summary>Measures the size and the score of the results for the images of one workload.</summary>
internal sealed class QualityMeter(CompareJob job)
{
    // Two servers can round the height differently, so each size has its own reference.
    private readonly ConcurrentDictionary<(int Photo, PixelSize Size), LinearImage> _references = new();

    /// <summary>Returns the result for each image at the server's default quality.</summary>
    public Task<QualityPoint[]> MeasureDefaultsAsync(Contender contender, CancellationToken cancellationToken) =>
        ForEachPhotoAsync(photo => MeasureAsync(contender, photo, 0, cancellationToken), cancellationToken);

    public Task<QualityCurve[]> MeasureCurvesAsync(Contender contender, CancellationToken cancellationToken) =>
        ForEachPhotoAsync(
            async photo =>
            {
                var points = new List<QualityPoint>();
                foreach (var quality in job.Qualities)
                    points.Add(await MeasureAsync(contender, photo, quality, cancellationToken));
                return new QualityCurve(points);
            },
            cancellationToken);

    private async Task<T[]> ForEachPhotoAsync<T>(Func<int, Task<T>> measure, CancellationToken cancellationToken)
    {
        var results = new T[job.Photos.Count];
        await Parallel.ForAsync(
            0, results.Length, cancellationToken, async (photo, _) => results[photo] = await measure(photo));
        return results;
    }

    private async Task<QualityPoint> MeasureAsync(
        Contender contender, int photo, int quality, CancellationToken cancellationToken)
    {
        var result = await contender.ConvertAsync(photo, quality, format: null, cancellationToken);
        var reference = job.IsEdited
            ? LinearImage.Decode(await contender.ConvertAsync(photo, 0, "png", cancellationToken))
            : _references.GetOrAdd(
                (photo, PixelSize.From(result)), key => LinearImage.Reduce(job.Originals[key.Photo].Bytes, key.Size));
        var image = LinearImage.Decode(result);
        return new(
            quality, result.Length, Ssimulacra2.Score(reference, image), LumaMetrics.GetPsnr(reference, image),
            LumaMetrics.GetBlockiness(image));
    }
}
