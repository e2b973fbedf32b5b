using System.CommandLine;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Memory;

/// <summary>
/// Measures how the resident memory of the server and its kernels grows with the number of conversions.
/// </summary>
internal static class MemoryCommand
{
    private const int WholeConversions = 10_000;
    private const int BriefConversions = 2_000;
    private const int FirstShare = 10;
    private const int Concurrency = 8;
    private const double Megabyte = 1e6;
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The repeating sequence of 20 output formats: 9 JPEG, 7 WebP and one each of the other formats.
    /// </summary>
    private static readonly string[] Mix =
    [
        "jpeg", "webp", "jpeg", "webp", "jpeg", "png", "webp", "jpeg", "webp", "jpeg",
        "avif", "jpeg", "webp", "jpeg", "gif", "webp", "jpeg", "webp", "jpeg", "tiff",
    ];

    private static readonly Option<int?> Conversions =
        BenchOptions.CreateCountOption(
            "--conversions", "Total number of conversions", WholeConversions, BriefConversions);

    public static Command Create()
    {
        const string Text = "Measure resident memory after a tenth of the conversions and after all of them.";
        var command = new Command("memory", Text) { Conversions };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var conversions = BenchOptions.Get(parsed, Conversions, WholeConversions, BriefConversions);
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        BenchOptions.PrintTitle("Memory", $"memory --conversions {conversions}");
        await using var server = await RunningServer.MillraceAsync(paths, "width=300", cancellationToken);
        using var load = new LoadGenerator(TimeProvider.System);
        var (photos, before) = (Photo.All(paths), await SampleAsync(server, cancellationToken));
        var first = await ConvertAsync(server, load, photos, 0, conversions / FirstShare, cancellationToken);
        var last = await ConvertAsync(server, load, photos, conversions / FirstShare, conversions, cancellationToken);
        Console.Out.WriteLine(
            $"{photos.Count} photos in all formats (one is 16 MP), resized to width 300, concurrency {Concurrency}. "
            + $"Every 20 results include {Mix.Count(format => format == "jpeg")} JPEG, "
            + $"{Mix.Count(format => format == "webp")} WebP and one each of "
            + "PNG, AVIF, GIF and TIFF. Memory is sampled after 2 s of idle time.\n");
        Print(before, first, last, conversions);
    }

    private static async Task<MemorySample> ConvertAsync(
        RunningServer server, LoadGenerator load, IReadOnlyList<Photo> photos, int from, int to,
        CancellationToken cancellationToken)
    {
        await load.RunAsync(
            index => (With(server.Address, Mix[(from + index) % Mix.Length]), photos[(from + index) % photos.Count]),
            to - from, Concurrency, cancellationToken);
        return await SampleAsync(server, cancellationToken);
    }

    private static Uri With(Uri address, string format) => new($"{address}&format={format}");

    private static async Task<MemorySample> SampleAsync(RunningServer server, CancellationToken cancellationToken)
    {
        await Task.Delay(IdleTime, TimeProvider.System, cancellationToken);
        var tree = ProcessStats.Tree(server.ProcessId);
        return new MemorySample(
            tree[0].ResidentBytes / Megabyte, tree.Skip(1).Sum(process => process.ResidentBytes) / Megabyte,
            tree.Sum(process => process.ProportionalBytes()) / Megabyte, tree.Count - 1);
    }

    private static void Print(MemorySample before, MemorySample first, MemorySample last, int conversions)
    {
        var table = new Table("after", "server RSS MB", "kernels RSS MB", "kernels", "sum RSS MB", "sum PSS MB");
        Add("0", before);
        Add($"{conversions / FirstShare}", first);
        Add($"{conversions}", last);
        table.Add(
            "ratio, last to first", last.Server / first.Server, last.Kernels / first.Kernels, "", last.Sum / first.Sum,
            last.Proportional / first.Proportional);
        table.Print();

        void Add(string title, MemorySample look) =>
            table.Add(title, look.Server, look.Kernels, look.Count, look.Sum, look.Proportional);
    }

    /// <summary>A memory sample, in megabytes.</summary>
    private sealed record MemorySample(double Server, double Kernels, double Proportional, int Count)
    {
        public double Sum => Server + Kernels;
    }
}
