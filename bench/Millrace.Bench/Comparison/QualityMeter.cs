using System.Collections.Concurrent;

namespace Millrace.Bench.Comparison;

/// <summary>Measures the size and the score of the results for the images of one workload.</summary>
internal sealed class QualityMeter(CompareJob job)
{
    // Two servers can round the height differently, so each size has its own reference. Each server has its own
    // reference for an edited image.
    private readonly ConcurrentDictionary<(int, PixelSize, Contender?), Lazy<Task<LinearImage>>> _references = new();

    /// <summary>Returns the result for each image at the workload's quality.</summary>
    public Task<QualityPoint[]> MeasureDefaultsAsync(Contender contender, CancellationToken cancellationToken) =>
        MeasureAllAsync(contender, [job.Quality], cancellationToken);

    public async Task<QualityCurve[]> MeasureCurvesAsync(Contender contender, CancellationToken cancellationToken)
    {
        var points = await MeasureAllAsync(contender, job.Qualities, cancellationToken);
        return [.. points.Chunk(job.Qualities.Length).Select(curve => new QualityCurve(curve))];
    }

    private async Task<QualityPoint[]> MeasureAllAsync(
        Contender contender, int[] qualities, CancellationToken cancellationToken)
    {
        var points = new QualityPoint[job.Photos.Count * qualities.Length];
        await Parallel.ForAsync(0, points.Length, cancellationToken, async (i, token) =>
            points[i] = await MeasureAsync(contender, i / qualities.Length, qualities[i % qualities.Length], token));
        return points;
    }

    private async Task<QualityPoint> MeasureAsync(
        Contender contender, int photo, int quality, CancellationToken cancellationToken)
    {
        var result = await contender.ConvertAsync(photo, quality, format: null, cancellationToken);
        var (image, size) = (LinearImage.Decode(result), PixelSize.From(result));
        var key = (photo, size, job.IsEdited ? contender : null);
        var reference = await _references.GetOrAdd(key, new Lazy<Task<LinearImage>>(CreateReferenceAsync)).Value;
        return new(
            quality, result.Length, Ssimulacra2.Score(reference, image), LumaMetrics.GetPsnr(reference, image),
            LumaMetrics.GetBlockiness(image));

        async Task<LinearImage> CreateReferenceAsync() => job.IsEdited
            ? LinearImage.Decode(await contender.ConvertAsync(photo, 0, "png", cancellationToken))
            : LinearImage.Reduce(job.Originals[photo].Bytes, size);
    }
}
