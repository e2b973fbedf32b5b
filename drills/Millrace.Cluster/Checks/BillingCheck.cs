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

    public static async Task<Verdict> RunAsync(Ground context, CancellationToken cancellationToken)
    {
        var verdict = new Verdict("billing");
        var tenants = await TenantsAsync(context, cancellationToken);
        await UseAsync(context, tenants, verdict, cancellationToken);
        var left = await Recorders.StopAsync(context.Region, cancellationToken);
        verdict.Expect(left.Count == 0, $"journals that were not shipped: {string.Join(", ", left)}");
        var runner = new JudgedOffice(context, verdict, cancellationToken);
        // Skip the remaining steps after a failure, because their results would be meaningless.
        if (verdict.Passed && await runner.BillAsync(tenants)) await runner.ArchiveAsync();
        return verdict;
    }

    private static async Task<IReadOnlyList<MeteredTenant>> TenantsAsync(
        Ground context, CancellationToken cancellationToken)
    {
        var management = context.Region.Management!;
        var tenants = new List<MeteredTenant>();
        for (var number = 0; number < Tenants; number++)
        {
            var id = await management.TenantAsync($"tenant {number}", cancellationToken);
            var (key, _) = await management.KeyAsync(id, cancellationToken);
            tenants.Add(new MeteredTenant(id, key));
        }
        return tenants;
    }

    private static async Task UseAsync(
        Ground context, IReadOnlyList<MeteredTenant> tenants, Verdict verdict, CancellationToken cancellationToken)
    {
        using var load = new BillingLoad(context, tenants);
        var time = context.Region.Options.IsLong ? LongLoadTime : LoadTime;
        Console.Out.WriteLine($"load from {Tenants} tenants for {time.TotalSeconds:0} s");
        var using_ = load.RunAsync(time, cancellationToken);
        var harm = new BillingHarm(context);
        await harm.RunAsync(using_, cancellationToken);
        await using_;
        var answers = load.Answers;
        Console.Out.WriteLine($"  {Summary.Of(answers)}; {load.Jobs} durable jobs");
        verdict.Expect(harm.IsEnough, harm.Told);
        var given = tenants.Sum(tenant => tenant.Count.Given.Results);
        verdict.Expect(given > Tenants * 2 && load.Jobs > Tenants, $"{given} results received, {load.Jobs} from jobs");
    }

    /// <summary>Runs the billing and archive commands and verifies their results.</summary>
    private sealed class JudgedOffice(Ground context, Verdict verdict, CancellationToken cancelled)
    {
        private readonly BillingRunner _office = new(
            context.Region, context.Region.Store!.Settings, context.Region.Folder, context.Time.GetUtcNow());

        /// <summary>Bills the month twice and compares the invoices with the tenants' own counts.</summary>
        /// <returns>Whether billing and reconciliation succeeded.</returns>
        public async Task<bool> BillAsync(IReadOnlyList<MeteredTenant> tenants)
        {
            if (!Well("seal the hours", await _office.SealAsync(cancelled))
                || !Well("bill the month", await _office.BillAsync("first", cancelled))
                || !Well("bill the month again", await _office.BillAsync("second", cancelled)))
            {
                return false;
            }
            await SameAsync("billed twice", "second");
            await JudgeAsync(tenants);
            return await WellAsync(
                "reconcile with the ledger", _office.At, "bill", "reconcile", "--period", _office.Month);
        }

        private async Task JudgeAsync(IReadOnlyList<MeteredTenant> tenants)
        {
            var billed = await _office.BilledAsync("first", cancelled);
            var wrong = tenants.Where(tenant => !tenant.Count.Agrees(billed.GetValueOrDefault(tenant.Id).Use)).ToList();
            foreach (var tenant in wrong)
            {
                Console.Out.WriteLine(
                    $"  {tenant.Id}: {tenant.Count}, billed {billed.GetValueOrDefault(tenant.Id).Use}");
            }
            var certain = tenants.Count(tenant => tenant.Count.Doubtful.Results == 0);
            var doubtful = tenants.Sum(tenant => tenant.Count.Doubtful.Results);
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
            var later = _office.At.AddDays(BillingRunner.HotDays + RestoredDays + 1);
            if (!await WellAsync("archive the days", later, "archive", "run")) return;
            var hot = await context.Region.Store!.CountAsync("usage/raw/", cancelled);
            verdict.Expect(hot == 0, $"{hot} segments and manifests are left in the hot store");
            await WellAsync("verify the archive", later, "archive", "verify");
            await WellAsync(
                "restore the days", later, "archive", "restore", "--date", $"{_office.Month}-01", "--until", LastDay());
            await WellAsync(
                "bill the restored days", later, "bill", "--period", _office.Month, "--out", _office.Out("third"));
            await SameAsync("billed after the restore", "third");
            await FlipAsync(later);
        }

        private async Task FlipAsync(DateTimeOffset at)
        {
            // The store saves large objects as files with generated names. Volumes are the largest archived objects.
            var volume = Directory.EnumerateFiles(
                Path.Combine(_office.Cold, "contents"), "*", SearchOption.AllDirectories)
                .MaxBy(path => new FileInfo(path).Length);
            if (volume is null)
            {
                verdict.Expect(false, "no volume is large enough to be stored as a file; run the load for longer");
                return;
            }
            var bytes = await File.ReadAllBytesAsync(volume, cancelled);
            bytes[bytes.Length / 2] ^= 1;
            await File.WriteAllBytesAsync(volume, bytes, cancelled);
            var answer = await _office.RunAsync(at, ["archive", "verify"], cancelled);
            verdict.Expect(
                answer.ExitCode == 1 && answer.Errors.Contains("volumes", StringComparison.Ordinal),
                $"a flipped bit in the archive is reported: {Short(answer)}");
        }

        private async Task<bool> WellAsync(string what, DateTimeOffset at, params string[] arguments) =>
            Well(what, await _office.RunAsync(at, arguments, cancelled));

        private bool Well(string what, BillAnswer answer)
        {
            verdict.Expect(answer.ExitCode == 0, $"{what}: {Short(answer)}");
            return answer.ExitCode == 0;
        }

        private async Task SameAsync(string what, string other)
        {
            var different = await BilledMonth.DifferencesAsync(_office.Out("first"), _office.Out(other), cancelled);
            verdict.Expect(different.Count == 0, $"{what}: {different.Count} files differ");
        }

        private string LastDay() => $"{_office.At.AddDays(-1):yyyy-MM-dd}";

        private static string Short(BillAnswer answer) => answer.Said[..Math.Min(answer.Said.Length, 300)];
    }
}
