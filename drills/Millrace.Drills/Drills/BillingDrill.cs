using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.Running;
using Millrace.Harness.Bills;
using Millrace.Harness.Load;

namespace Millrace.Drills.Drills;

/// <summary>
/// A drill that bills usage from the object store after repeated faults, and then archives and restores the month.
/// </summary>
internal static class BillingDrill
{
    private const int Tenants = 50;
    private const int Concurrency = 6;
    private const int JobEvery = 5;
    private const double LoadSecondsMin = 90;
    private const double LedgerDownSeconds = 4;

    // The default of Archive:RestoredFor.
    private const int RestoredDays = 7;

    public static Drill Drill { get; } = new(
        "billing-faults", "When edges, workers and the ledger are killed repeatedly under load from 50 tenants, each "
        + "invoice matches what its tenant received. The archived month gives the same invoices, and damage to the "
        + "archive is reported.", ActAsync)
    {
        WantsStoreNodes = true,
        UsesMinutes = true,
        IsBilled = true,
        Load = new() { ConversionsPerSecond = 1, JobsPerSecond = 0, Tenants = Tenants, IsStrict = true },
        Limits = DrillLimits.DurabilityOnly,
        AfterBillAsync = static (context, runner, token) => new BillingVerifier(context, runner, token).RunAsync(),
        Checks = static (_, facts) => Check(facts),
    };

    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var images = await HeavyLoadDrills.ConvertCorpusAsync(context, "width=160&format=jpeg");
        await BackgroundActivity.RunAsync(
            stop => new ClosedLoop(Concurrency, context.Time).RunAsync(int.MaxValue, SendAsync, stop),
            () => InjectFaultsAsync(context, cancellationToken), cancellationToken);
        await context.Jobs.FinishAllAsync(Concurrency, TimeSpan.FromMinutes(3));

        Task SendAsync(int number)
        {
            var (caller, image) = (context.Callers[number / JobEvery % Tenants], images[number % images.Count]);
            return number % JobEvery == 0
                ? context.Jobs.SubmitAsync(number, caller, image)
                : context.Conversions.ConvertAsync(caller, image);
        }
    }

    private static async Task InjectFaultsAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (region, start) = (context.Region, context.Time.GetTimestamp());
        var seconds = Math.Max(context.Length.TotalSeconds, LoadSecondsMin);
        for (var round = 0; context.Time.GetElapsedTime(start).TotalSeconds < seconds; round++)
        {
            (IFault Fault, double Seconds)[] faults =
            [
                (new KillFault(region.Role("edge-1")), 0), (new PauseFault(region.Ledger), LedgerDownSeconds),
                (new KillFault(region.Role("edge-2")), 0), (new KillFault(region.Ledger), LedgerDownSeconds),
                (new KillFault(region.Role("edge-3")), 0),
                (new KillFault(region.Role($"worker-{(round % DrillRegion.Workers) + 1}")), 0),
            ];
            foreach (var (fault, length) in faults)
            {
                await context.InjectAsync(fault, length, cancellationToken);
                await context.WaitAsync(2, cancellationToken);
            }
        }
    }

    private static IEnumerable<CheckResult> Check(HistoryIndex facts)
    {
        yield return JobRequestChecker.Check(facts);
        yield return BillingChecker.CheckStrictly(facts);
        var (results, jobs) =
            (BillingChecker.Counts(facts).Values.Sum(count => count.Received.Results), facts.Accepted.Count);
        yield return CheckResult.Expect(
            "load", results > 2 * Tenants && jobs > Tenants, $"{results} results received, {jobs} from jobs");
    }

    /// <summary>Runs the commands that follow billing, and verifies their results.</summary>
    private sealed class BillingVerifier(
        DrillContext context, BillingRunner runner, CancellationToken cancellationToken)
    {
        // Objects newer than Archive:RestoredFor, by the store's clock, may have been restored and are not deleted.
        // Near the end of a month that would apply to all of them, so advance the clock past that period too.
        private readonly DateTimeOffset _later = runner.At.AddDays(BillingRunner.HotDays + RestoredDays + 1);

        public async Task RunAsync()
        {
            var billed = (await runner.ReadInvoicesAsync("first", cancellationToken)).Keys.ToHashSet();
            var missing = context.Callers.Count(caller => !billed.Contains(caller.Tenant));
            var unknown = billed.Except(context.Region.Tenants).Count();
            context.Expect(
                "invoices", missing + unknown == 0, $"{missing} are missing, and {unknown} are for unknown tenants");
            await ExpectIdenticalAsync("billed twice", "second");
            await ExpectSuccessAsync("reconcile", runner.At, "bill", "reconcile", "--period", runner.Month);
            await ExpectSuccessAsync("archive", _later, "archive", "run");
            var hot = await context.Region.Region.Store!.CountAsync("usage/raw/", cancellationToken);
            context.Expect("hot store", hot == 0, $"{hot} segments and manifests are left");
            await ExpectSuccessAsync("verify", _later, "archive", "verify");
            await ExpectSuccessAsync(
                "restore", _later, "archive", "restore", "--date", $"{runner.Month}-01", "--until",
                $"{runner.At.AddDays(-1):yyyy-MM-dd}");
            await ExpectSuccessAsync(
                "bill again", _later, "bill", "--period", runner.Month, "--out", runner.GetInvoiceDirectory("third"));
            await ExpectIdenticalAsync("billed after the restore", "third");
            await CorruptVolumeAsync();
        }

        private async Task CorruptVolumeAsync()
        {
            // The store saves large objects as files with generated names. Volumes are the largest archived objects.
            var volume = Directory.EnumerateFiles(
                    Path.Combine(runner.Cold, "contents"), "*", SearchOption.AllDirectories)
                .MaxBy(path => new FileInfo(path).Length)
                ?? throw new InvalidOperationException("No volume is large enough to be a file. Increase --minutes.");
            var bytes = await File.ReadAllBytesAsync(volume, cancellationToken);
            bytes[bytes.Length / 2] ^= 1;
            await File.WriteAllBytesAsync(volume, bytes, cancellationToken);
            var result = await runner.RunAsync(_later, ["archive", "verify"], cancellationToken);
            context.Expect(
                "flipped bit", result.ExitCode == 1 && result.Errors.Contains("volumes", StringComparison.Ordinal),
                Shorten(result.Transcript));
        }

        private async Task ExpectSuccessAsync(string name, DateTimeOffset at, params string[] arguments)
        {
            var result = await runner.RunAsync(at, arguments, cancellationToken);
            // The next steps depend on this one.
            if (result.ExitCode != 0) throw new InvalidOperationException($"{name}: {result.Transcript}");
            context.Expect(name, true, Shorten(result.Transcript));
        }

        private async Task ExpectIdenticalAsync(string name, string run)
        {
            var different = await BilledMonth.DifferencesAsync(
                runner.GetInvoiceDirectory("first"), runner.GetInvoiceDirectory(run), cancellationToken);
            context.Expect(name, different.Count == 0, $"{different.Count} files differ");
        }

        private static string Shorten(string text) => text[..Math.Min(text.Length, 300)];
    }
}
