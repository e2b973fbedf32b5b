using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using Millrace.Billing;
using Millrace.Billing.Periods;
using Millrace.Billing.Plans;
using Millrace.Billing.Sealing;
using Millrace.Storage.Files;

namespace Millrace.Bench.Billing;

/// <summary>Measures sealing and billing one hour of a region's usage at the design scale.</summary>
internal static class BillingCommand
{
    // One hour at 10,000 requests per second.
    private const int WholeRecords = 36_000_000;
    private const int BriefRecords = 1_000_000;
    private const int Tenants = 100_000;

    private static readonly Option<int?> Records =
        BenchOptions.CreateCountOption("--records", "Number of usage records in the hour", WholeRecords, BriefRecords);

    public static Command Create()
    {
        var command = new Command("billing", "Measure sealing and billing one generated hour of 100,000 tenants.")
        {
            Records,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var records = BenchOptions.Get(parsed, Records, WholeRecords, BriefRecords);
        BenchOptions.PrintTitle("Billing", $"billing --records {records}");
        // Avoid /tmp, which may be a RAM-backed file system.
        var folder = Path.Combine(BenchOptions.GetRoot(parsed), "artifacts", "bench-billing");
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        try
        {
            await MeasureAsync(folder, records, cancellationToken);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task MeasureAsync(string folder, int records, CancellationToken cancellationToken)
    {
        using var store = new FileObjectStore(
            Options.Create(new FileObjectStoreOptions { Folder = Path.Combine(folder, "objects") }),
            TimeProvider.System, () => new Guid(RandomNumberGenerator.GetBytes(16)));
        var bytes = await GeneratedHour.WriteAsync(store, folder, records, Tenants, cancellationToken);
        var options = new BillingOptions
        {
            WorkFolder = Path.Combine(folder, "work"),
            LateWindow = TimeSpan.FromDays(1),
        };
        var time = new NextDayTimeProvider();
        var plans = PlanFile.Parse(Encoding.UTF8.GetBytes(CreatePlansJson()), "plans");
        ResetPeak();
        var start = ProcessCpu.Seconds;
        using var sealer = new Sealer(store, null, plans, options, time);
        var report = await sealer.RunAsync(null, cancellationToken);
        var seal = ProcessCpu.Seconds - start;
        if (report.OpenHours.Count > 0)
            throw new InvalidOperationException(report.OpenHours.First().Value[0].ToString());
        start = ProcessCpu.Seconds;
        var outcome = await new Biller(store, sealer.Log, plans, options, time).RunAsync(
            new Period(2026, 10), null, cancellationToken);
        var bill = ProcessCpu.Seconds - start;
        if (outcome.Close is not { } close) throw new InvalidOperationException(outcome.Refusals[0]);
        var figures = new Table("records", "segments MB", "seal CPU s", "bill CPU s", "invoices", "peak memory MB");
        figures.Add(records, bytes / 1e6, seal, bill, close.Invoices.Count, PeakBytes() / 1e6);
        figures.Print();
    }

    private static string CreatePlansJson()
    {
        var tenants = Enumerable.Range(0, Tenants).Select(
            number => $"\"{GeneratedHour.Tenant(number)}\":[{{\"plan\":\"p\",\"from\":\"2020-01-01T00:00:00Z\"}}]");
        return $$$"""
            {"plans":{"p":[{"from":"2020-01-01T00:00:00Z","currency":"EUR","monthlyMicros":0,"charges":[
            {"unit":"StandardResults","includedUnits":10,"perUnits":1000,"tiers":[{"priceMicros":500000}]}]}]},
            "tenants":{{{{string.Join(',', tenants)}}}}}
            """;
    }

    // Writing 5 to clear_refs resets the process's peak resident memory (VmHWM) to its current value.
    private static void ResetPeak()
    {
        GC.Collect();
        File.WriteAllText("/proc/self/clear_refs", "5");
    }

    private static long PeakBytes()
    {
        var line = File.ReadLines("/proc/self/status")
            .Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        var kibibytes = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
        return long.Parse(kibibytes, CultureInfo.InvariantCulture) * 1024;
    }

    private sealed class NextDayTimeProvider : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => GeneratedHour.Start.AddHours(2);
    }
}
