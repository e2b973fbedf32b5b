using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Metering;

namespace Millrace.Bench.Metering;

/// <summary>Measures the cost of recording and shipping the usage of a region at the design scale.</summary>
internal static class MeteringCommand
{
    private const int WholeRecords = 1_000_000;
    private const int BriefRecords = 200_000;
    private const int RecordsPerSecond = 10_000;
    private const int Tenants = 100_000;

    private static readonly Option<int?> Records =
        BenchOptions.CreateCountOption("--records", "Number of records to write and ship", WholeRecords, BriefRecords);

    public static Command Create()
    {
        var command = new Command("metering", "Measure recording and shipping the usage of 100,000 tenants.")
        {
            Records,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var records = BenchOptions.Get(parsed, Records, WholeRecords, BriefRecords);
        BenchOptions.PrintTitle("Metering", $"metering --records {records}");

        // Avoid /tmp, which may be a RAM-backed file system.
        var folder = Directory.CreateDirectory(Path.Combine(BenchOptions.GetRoot(parsed), "artifacts", "bench-usage"));
        try
        {
            await MeasureAsync(folder.FullName, records, cancellationToken);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureAsync(string folder, int count, CancellationToken cancellationToken)
    {
        var (stores, records) = (new CountingStores(), CreateRecords(count));
        var options = new MeteringOptions { Folder = folder, Recorder = "edge", StopTimeout = TimeSpan.FromMinutes(5) };
        using var pipeline = new MeteringPipeline(
            Options.Create(options), stores, stores, new MeteringMetrics(new BenchMeters()), new Random(1),
            TimeProvider.System, NullLoggerFactory.Instance);
        var start = ProcessCpu.Seconds;
        if (!records.All(record => pipeline.Journal.Record(record)))
            throw new InvalidOperationException("The journal rejected a record.");
        var recorded = ProcessCpu.Seconds;
        await pipeline.StopAsync(cancellationToken);
        var shipped = ProcessCpu.Seconds;
        var figures = new Table(
            "records", "CPU µs to record", "CPU µs to ship", "% of a core at 10,000/s", "Parquet bytes/record",
            "segments", "ledger rows");
        figures.Add(
            count, 1e6 * (recorded - start) / count, 1e6 * (shipped - recorded) / count,
            100 * (shipped - start) / count * RecordsPerSecond, (double)stores.SegmentBytes / count, stores.Segments,
            stores.Sums);
        figures.Print();
    }

    // Generates realistic records: time-based IDs, many tenants and a wide range of image sizes.
    private static UsageRecord[] CreateRecords(int count)
    {
        var (chance, now) = (new Random(1), TimeProvider.System.GetUtcNow());
        return
        [
            .. Enumerable.Range(0, count).Select(number => new UsageRecord
            {
                Id = Guid.CreateVersion7(GetTime(number)),
                Tenant = $"tenant-{(int)(Tenants * Math.Pow(chance.NextDouble(), 2)):D6}",
                At = GetTime(number),
                Lane = chance.Next(10) == 0 ? Lane.Heavy : Lane.Interactive,
                Class = chance.Next(10) == 0 ? UsageClass.Avif : UsageClass.Standard,
                Source = ImageFormat.Jpeg,
                Result = chance.Next(3) == 0 ? ImageFormat.Jpeg : ImageFormat.Webp,
                BytesIn = 100_000 + chance.Next(300_000),
                BytesOut = 5_000 + chance.Next(40_000),
                Pixels = (1_000 + (chance.Next(8) * 500)) * 3_000L,
                Results = 1,
                Status = 200,
                Duration = TimeSpan.FromMilliseconds(15 + chance.Next(40)),
                IsBillable = true,
            }),
        ];

        DateTimeOffset GetTime(long number) =>
            DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds() + (1000 * number / RecordsPerSecond));
    }
}
