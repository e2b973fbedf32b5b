using Millrace.Bench.Kernels;
using Millrace.Bench.SideBySide;
using Millrace.Imaging.Conversions;

namespace Millrace.Bench.Identity;

/// <summary>
/// Compares an edge that has a feature enabled with one that does not, in alternating rounds. A stub converter isolates
/// the cost of HTTP and the edge, and real kernels show the effect on a typical request.
/// </summary>
internal sealed class EdgePair(EdgePair.StartEdge with, EdgePair.StartEdge without, LoadGenerator load, int rounds)
{
    private const int EmptyRequests = 20_000;
    private const int PassesPerRound = 20;
    private const int Concurrency = 8;

    /// <summary>Starts one of the two edges.</summary>
    /// <param name="convert">The converter, or null for one that returns immediately.</param>
    public delegate Task<BenchEdge> StartEdge(IConverter? convert);

    /// <summary>Runs the comparison with both converters and prints a table for each.</summary>
    public async Task RunAsync(BenchPaths paths, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine(FormattableString.Invariant(
            $"In-process edge with {Concurrency} concurrent requests. The same process generates the load.\n"));
        await MeasureAsync("stub", null, [BenchEdge.FakeImage], EmptyRequests, cancellationToken);
        var photos = Photo.Jpegs(paths);
        using var meters = new BenchMeters();
        await using var kernels = await BenchKernels.StartAsync(paths, meters, cancellationToken);
        await MeasureAsync(
            "native kernels", kernels, photos, photos.Count * PassesPerRound, cancellationToken);
    }

    private async Task MeasureAsync(
        string converter, IConverter? convert, IReadOnlyList<Photo> photos, int requests,
        CancellationToken cancellationToken)
    {
        await using var first = await with(convert);
        await using var second = await without(convert);
        for (var round = -2; round < rounds; round++)
        {
            foreach (var edge in round % 2 == 0 ? new[] { first, second } : [second, first])
                await edge.RunAsync(load, photos, requests, Concurrency, isCounted: round >= 0, cancellationToken);
        }
        var figures = new Table("converter", "variant", "requests/s", "vs. baseline", "p50 ms", "p50 vs. baseline");
        foreach (var edge in new[] { first, second })
        {
            figures.Add(
                converter, edge.Name, Statistics.Median(edge.PerSecond),
                Statistics.Ratio(edge.PerSecond, second.PerSecond),
                Statistics.Median(edge.Milliseconds), Statistics.Ratio(edge.Milliseconds, second.Milliseconds));
        }
        figures.Print();
    }
}
