using Millrace.Bench.Micro;

namespace Millrace.Bench.Delivery;

/// <summary>Measures the cost of verifying a URL's signature and parsing its options.</summary>
internal static class UrlCost
{
    private const int Rounds = 20;
    private const int UrlsPerRound = 20_000;

    public static void Print()
    {
        var table = new Table("URL verification and parsing", "µs", "bytes allocated");
        foreach (var (name, path) in PictureUrlBenchmarks.Paths)
        {
            var piece = new PictureUrlBenchmarks { Path = path };
            piece.Sign();
            var rounds = Enumerable.Range(0, Rounds).Select(_ => Measure(piece)).Skip(Rounds / 2).ToList();
            table.Add(
                name, Statistics.Median(rounds.Select(round => round.Microseconds)),
                Statistics.Median(rounds.Select(round => round.Bytes)));
        }
        table.Print();
    }

    private static (double Microseconds, double Bytes) Measure(PictureUrlBenchmarks piece)
    {
        var (allocated, began) = (GC.GetAllocatedBytesForCurrentThread(), TimeProvider.System.GetTimestamp());
        for (var i = 0; i < UrlsPerRound; i++)
        {
            if (!piece.CheckAndRead()) throw new InvalidOperationException($"The URL {piece.Path} was rejected.");
        }
        var took = TimeProvider.System.GetElapsedTime(began);
        return (
            took.TotalMicroseconds / UrlsPerRound,
            (double)(GC.GetAllocatedBytesForCurrentThread() - allocated) / UrlsPerRound);
    }
}
