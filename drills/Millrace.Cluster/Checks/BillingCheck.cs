using Millrace.Region.Bills;
using Millrace.Region.Load;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Tenants count the results that they receive while the components that record and ship usage are killed. The month is
/// then billed with the clock set past its end. Each invoice must match the tenant's own count, and must be identical
/// when it is regenerated, including from the archive.
/// </summary>
internal static class BillingCheck
{
    private const int Tenants = 50;

    // The default of Archive:RestoredFor.
    private const int RestoredDays = 7;
    private static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan LongLoadTime = TimeSpan.FromMinutes(10);

    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var verdict = new Verdict("billing");
        var tenants = await CreateTenantsAsync(context, cancellationToken);
        await GenerateUsageAsync(context, tenants, verdict, cancellationToken);
        var left = await Recorders.StopAsync(context.Region, cancellationToken);
        verdict.Expect(left.Count == 0, $"journals that were not shipped: {string.Join(", ", left)}");
        var runner = new BillingVerifier(context, verdict, cancellationToken);
        // Skip the remaining steps after a failure, because their results would be meaningless.
        if (verdict.Passed && await runner.BillAsync(tenants)) await runner.ArchiveAsync();
        return verdict;
    }

    private static async Task<IReadOnlyList<MeteredTenant>> CreateTenantsAsync(
        CheckContext context, CancellationToken cancellationToken)
    {
        var management = context.Region.Management!;
        var tenants = new List<MeteredTenant>();
        for (var number = 0; number < Tenants; number++)
        {
            var id = await management.CreateTenantAsync($"tenant {number}", cancellationToken);
            var (key, _) = await management.CreateKeyAsync(id, cancellationToken);
            tenants.Add(new MeteredTenant(id, key));
        }
        return tenants;
    }

    private static async Task GenerateUsageAsync(
        CheckContext context, IReadOnlyList<MeteredTenant> tenants, Verdict verdict,
        CancellationToken cancellationToken)
    {
        using var load = new BillingLoad(context, tenants);
        var time = context.Region.Options.IsLong ? LongLoadTime : LoadTime;
        Console.Out.WriteLine($"load from {Tenants} tenants for {time.TotalSeconds:0} s");
        var using_ = load.RunAsync(time, cancellationToken);
        var harm = new BillingFaults(context);
        await harm.RunAsync(using_, cancellationToken);
        await using_;
        var answers = load.Responses;
        Console.Out.WriteLine($"  {Summary.Format(answers)}; {load.Jobs} durable jobs");
        verdict.Expect(harm.IsEnough, harm.Description);
        var given = tenants.Sum(tenant => tenant.Count.Received.Results);
        verdict.Expect(given > Tenants * 2 && load.Jobs > Tenants, $"{given} results received, {load.Jobs} from jobs");
    }

    /// <summary>Runs the billing and archive commands and verifies their results.</summary>
    private sealed class BillingVerifier(CheckContext context, Verdict verdict, CancellationToken cancelled)
    {
        private readonly BillingRunner _runner = new(
            context.Region, context.Region.Store!.Settings, context.Region.Folder, context.Time.GetUtcNow());

        /// <summary>Bills the month twice and compares the invoices with the tenants' own counts.</summary>
        /// <returns>Whether billing and reconciliation succeeded.</returns>
        public async Task<bool> BillAsync(IReadOnlyList<MeteredTenant> tenants)
        {
            if (!ExpectSuccess("seal the hours", await _runner.SealAsync(cancelled))
                || !ExpectSuccess("bill the month", await _runner.BillAsync("first", cancelled))
                || !ExpectSuccess("bill the month again", await _runner.BillAsync("second", cancelled)))
            {
                return false;
            }
            await ExpectIdenticalAsync("billed twice", "second");
            await VerifyInvoicesAsync(tenants);
            return await ExpectSuccessAsync(
                "reconcile with the ledger", _runner.At, "bill", "reconcile", "--period", _runner.Month);
        }

        private async Task VerifyInvoicesAsync(IReadOnlyList<MeteredTenant> tenants)
        {
            var billed = await _runner.ReadInvoicesAsync("first", cancelled);
            var wrong = tenants.Where(
                tenant => !tenant.Count.Matches(billed.GetValueOrDefault(tenant.Id).Use)).ToList();
            foreach (var tenant in wrong)
            {
                Console.Out.WriteLine(
                    $"  {tenant.Id}: {tenant.Count}, billed {billed.GetValueOrDefault(tenant.Id).Use}");
            }
            var certain = tenants.Count(tenant => tenant.Count.Uncertain.Results == 0);
            var doubtful = tenants.Sum(tenant => tenant.Count.Uncertain.Results);
            verdict.Expect(
                wrong.Count == 0 && billed.Count == tenants.Count,
                $"{billed.Values.Sum(bill => bill.Use.Results)} results billed; {wrong.Count} of {tenants.Count} "
                + $"invoices differ from the tenant's count; {certain} are exact, and the others allow for {doubtful} "
                + "interrupted responses");
        }

        /// <summary>Archives the usage, restores it, bills it again, and then corrupts the archive.</summary>
        public async Task ArchiveAsync()
        {
            // Objects newer than Archive:RestoredFor, by the store's clock, may have been restored and are not deleted.
            // Near the end of a month that would apply to all of them, so advance the clock past that period too.
            var later = _runner.At.AddDays(BillingRunner.HotDays + RestoredDays + 1);
            if (!await ExpectSuccessAsync("archive the days", later, "archive", "run")) return;
            var hot = await context.Region.Store!.CountAsync("usage/raw/", cancelled);
            verdict.Expect(hot == 0, $"{hot} segments and manifests are left in the hot store");
            await ExpectSuccessAsync("verify the archive", later, "archive", "verify");
            await ExpectSuccessAsync(
                "restore the days", later, "archive", "restore", "--date", $"{_runner.Month}-01", "--until", LastDay());
            await ExpectSuccessAsync(
                "bill the restored days", later, "bill", "--period", _runner.Month, "--out",
                _runner.GetInvoiceDirectory("third"));
            await ExpectIdenticalAsync("billed after the restore", "third");
            await CorruptVolumeAsync(later);
        }

        private async Task CorruptVolumeAsync(DateTimeOffset at)
        {
            // The store saves large objects as files with generated names. Volumes are the largest archived objects.
            var volume = Directory.EnumerateFiles(
                Path.Combine(_runner.Cold, "contents"), "*", SearchOption.AllDirectories)
                .MaxBy(path => new FileInfo(path).Length);
            if (volume is null)
            {
                verdict.Expect(false, "no volume is large enough to be stored as a file; run the load for longer");
                return;
            }
            var bytes = await File.ReadAllBytesAsync(volume, cancelled);
            bytes[bytes.Length / 2] ^= 1;
            await File.WriteAllBytesAsync(volume, bytes, cancelled);
            var answer = await _runner.RunAsync(at, ["archive", "verify"], cancelled);
            verdict.Expect(
                answer.ExitCode == 1 && answer.Errors.Contains("volumes", StringComparison.Ordinal),
                $"a flipped bit in the archive is reported: {Summarize(answer)}");
        }

        private async Task<bool> ExpectSuccessAsync(string what, DateTimeOffset at, params string[] arguments) =>
            ExpectSuccess(what, await _runner.RunAsync(at, arguments, cancelled));

        private bool ExpectSuccess(string what, BillCommandResult answer)
        {
            verdict.Expect(answer.ExitCode == 0, $"{what}: {Summarize(answer)}");
            return answer.ExitCode == 0;
        }

        private async Task ExpectIdenticalAsync(string what, string other)
        {
            var different = await BilledMonth.DifferencesAsync(
                _runner.GetInvoiceDirectory("first"), _runner.GetInvoiceDirectory(other), cancelled);
            verdict.Expect(different.Count == 0, $"{what}: {different.Count} files differ");
        }

        private string LastDay() => $"{_runner.At.AddDays(-1):yyyy-MM-dd}";

        private static string Summarize(BillCommandResult answer) =>
            answer.Transcript[..Math.Min(answer.Transcript.Length, 300)];
    }
}
