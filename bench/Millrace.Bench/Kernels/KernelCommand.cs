using System.CommandLine;
using System.Globalization;
using Millrace.Harness.Hosts;

namespace Millrace.Bench.Kernels;

/// <summary>Compares one kernel process with in-process libvips on a single core.</summary>
internal static class KernelCommand
{
    private const int WholeRounds = 30;
    private const int BriefRounds = 5;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption(
            "--rounds", "Number of passes over the corpus per variant", WholeRounds, BriefRounds);

    public static Command Create()
    {
        const string Text = "Compare the throughput of one kernel with in-process NetVips on a single core.";
        var command = new Command("kernel", Text) { Rounds };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        await PinAsync(Environment.ProcessorCount - 1);
        try
        {
            BenchOptions.PrintTitle("Kernel", $"kernel --rounds {rounds}");
            Console.Out.WriteLine(
                "One core. 24 JPEGs are resized to width 300, auto-rotated, stripped and encoded as JPEG q80. "
                + "Values are medians of the rounds, and ratios are computed per round.\n");
            PlainNetVips.Initialize();
            await CompareAsync(paths, "optimized Huffman tables (default)", "", true, rounds, cancellationToken);
            await CompareAsync(paths, "standard tables (effort=0)", "&effort=0", false, rounds, cancellationToken);
        }
        finally
        {
            await PinAsync(null);
        }
    }

    private static async Task CompareAsync(
        BenchPaths paths, string title, string effort, bool optimise, int rounds, CancellationToken cancellationToken)
    {
        var (photos, time) = (Photo.Jpegs(paths), TimeProvider.System);
        var transform = "width=300&format=jpeg&quality=80" + effort;
        await using var native = await ConversionVariant.StartKernelAsync(paths.NativeKernel, time, cancellationToken);
        await using var managed = await ConversionVariant.StartKernelAsync(
            BenchPaths.ManagedKernel, time, cancellationToken);
        using var floor = new CodecFloor(photos);
        ConversionVariant[] lanes =
        [
            ConversionVariant.InProcess(optimise), ConversionVariant.InProcessShrunk(optimise),
            new("floor: libjpeg-turbo decode and encode", photo => Task.FromResult(floor.Convert(photo)), null),
            ConversionVariant.ForKernel("kernel, native", native, transform),
            ConversionVariant.ForKernel("kernel, .NET", managed, transform),
        ];
        await WarmUpAsync(lanes, photos);
        for (var round = 0; round < rounds; round++)
        {
            foreach (var lane in round % 2 == 0 ? lanes : lanes.Reverse())
            {
                cancellationToken.ThrowIfCancellationRequested();
                await lane.RunAsync(photos, time);
            }
        }
        Print(title, lanes, photos.Count);
    }

    /// <summary>Runs every variant until it is JIT-compiled, and checks that the output dimensions agree.</summary>
    private static async Task WarmUpAsync(ConversionVariant[] lanes, IReadOnlyList<Photo> photos)
    {
        for (var pass = 0; pass < 3; pass++)
        {
            foreach (var photo in photos)
            {
                PixelSize? wanted = null;
                foreach (var lane in lanes)
                {
                    var size = PixelSize.From(await lane.ConvertAsync(photo));
                    wanted ??= size;
                    size.EnsureMatches(wanted.Value, $"{lane.Name}, {photo.Name}");
                }
            }
        }
    }

    private static void Print(string title, ConversionVariant[] lanes, int photos)
    {
        Console.Out.WriteLine($"JPEG with {title}:\n");
        var (plain, shrunk, floor) = (lanes[0], lanes[1], lanes[2]);
        var table = new Table(
            "variant", "images/s", "vs. NetVips", "vs. same decoding", "CPU ms/image", "time vs. floor", "mean KB");
        foreach (var lane in lanes)
        {
            table.Add(
                lane.Name, photos / Statistics.Median(lane.Seconds),
                Statistics.Ratio(plain.Seconds, lane.Seconds), Statistics.Ratio(shrunk.Seconds, lane.Seconds),
                Statistics.Median(lane.CpuMilliseconds), Statistics.Ratio(lane.Seconds, floor.Seconds),
                lane.Bytes / 1000.0 / photos);
        }
        table.Print();
    }

    /// <summary>
    /// Pins all threads of this process, and therefore its child processes, to one core. Null restores all cores.
    /// </summary>
    private static async Task PinAsync(int? core)
    {
        var cores = core?.ToString(CultureInfo.InvariantCulture) ?? $"0-{Environment.ProcessorCount - 1}";
        await Shell.RunAsync(FormattableString.Invariant($"taskset -a -c -p {cores} {Environment.ProcessId}"));
    }
}
