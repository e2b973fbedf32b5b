using Millrace.Bench.Micro;

namespace Millrace.Bench.Pictures;

/// <summary>Measures the cost of verifying a URL's signature and parsing its options.</summary>
internal static class UrlCost
{
    private const int Rounds = 20;
    private const int UrlsARound = 20_000;

    public static void Print()
    {
        var table = new Table("URL verification and parsing", "µs", "bytes allocated");
        foreach (var (name, path) in PictureUrlBenchmarks.Paths)
        {
            var piece = new PictureUrlBenchmarks { Path = path };
            piece.Sign();
            var rounds = Enumerable.Range(0, Rounds).Select(_ => Measure(piece)).Skip(Rounds / 2).ToList();
            table.Add(
                name, Figures.Median(rounds.Select(round => round.Microseconds)),
                Figures.Median(rounds.Select(round => round.Bytes)));
        }
        table.Print();
    }

    private static (double Microseconds, double Bytes) Measure(PictureUrlBenchmarks piece)
    {
        var (allocated, began) = (GC.GetAllocatedBytesForCurrentThread(), TimeProvider.System.GetTimestamp());
        for (var i = 0; i < UrlsARound; i++)
        {
            if (!piece.CheckAndRead()) throw new InvalidOperationException($"The URL {piece.Path} was rejected.");
        }
        var took = TimeProvider.System.GetElapsedTime(began);
        return (
            took.TotalMicroseconds / UrlsARound,
            (double)(GC.GetAllocatedBytesForCurrentThread() - allocated) / UrlsARound);
    }
}
