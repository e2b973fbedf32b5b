using System.Globalization;
using Millrace.Engines;
using Millrace.Harness.Bills;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>
/// Runs the billing commands and compares the invoices with the clients' count. Hours and months are ended by
/// restarting processes with their clocks set ahead. Billing's own data is in the near region's object store.
/// </summary>
internal sealed class InvoicePart
{
    private static readonly TimeSpan AfterPeriod = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan Skipped = TimeSpan.FromHours(2);
    private readonly DateTimeOffset _start = TimeProvider.System.GetUtcNow();
    private readonly Scene _scene;
    private readonly BillRun _run;
    private readonly string _folder;
    private DateTimeOffset _lastMonth;
    private BilledUsage _sealedInFarRegion;

    public InvoicePart(Scene scene)
    {
        var options = scene.Installation.Options;
        (_scene, _folder) = (scene, Path.Combine(options.Folder, "billing"));
        var (database, password) = scene.Installation.Management.Connection;
        ShippedSettings.WriteSecret(Path.Combine(_folder, "postgres.password"), password);
        var settings = ShippedSettings.Read(options, "bill", _folder, _folder).WithStores(Near.Engines);
        settings["Management"]!["Store"]!["Postgres"] = database;
        settings["Management"]!["Store"]!["SealFile"] = Path.Combine(options.Folder, "management.seal");
        _run = new BillRun(
            options.ProgramPath, settings.Save(Path.Combine(_folder, "bill.json")), RegionStore.Environment);
    }

    private DataPlane Near => _scene.Installation.Near;

    private DataPlane Far => _scene.Installation.Far;

    private DateTimeOffset AfterMonth => _lastMonth.AddMonths(1) + AfterPeriod;

    // A run that starts in the last two hours of a month has usage in two months.
    private IEnumerable<DateTimeOffset> Months => new[] { GetMonth(_start), _lastMonth }.Distinct();

    /// <summary>Moves the near region two hours ahead, and expects that sealing waits for the far region.</summary>
    public async Task EndHourInNearRegionAsync()
    {
        var at = GetHour(TimeProvider.System.GetUtcNow()) + Skipped + AfterPeriod;
        await Near.SetClockAheadAsync(Skipped, _scene.Cancellation);
        var early = await RunAsync(at, "bill", "seal");
        var endedInFarRegion = (GetHour(TimeProvider.System.GetUtcNow()) - GetHour(_start)).TotalHours;
        _scene.Verdict.Expect(
            await CountSealsAsync() <= endedInFarRegion && Mentions(early, Far),
            $"the hour waits for {Far.Name}, which has not delivered its usage: {Summarize(early)}");
    }

    /// <summary>Moves the far region two hours ahead too, and seals the hours that have ended.</summary>
    public async Task EndHourInFarRegionAsync()
    {
        _sealedInFarRegion = _scene.Client.GetReceived(_scene.Tenants.Global, Far);
        var at = GetHour(TimeProvider.System.GetUtcNow()) + Skipped + AfterPeriod;
        await Far.SetClockAheadAsync(Skipped, _scene.Cancellation);
        var isSealed = await _scene.WaitUntilAsync(async () =>
            (await RunAsync(at, "bill", "seal")).ExitCode == 0 && await CountSealsAsync() >= Skipped.TotalHours);
        _scene.Verdict.Expect(isSealed, "the hour is sealed once both regions have delivered");
    }

    /// <summary>Ends the month, and expects that billing waits for the far region, which is lost.</summary>
    public async Task ExpectWaitingAsync()
    {
        var now = TimeProvider.System.GetUtcNow();
        _lastMonth = GetMonth(now + Skipped);
        await Near.SetClockAheadAsync(AfterMonth - now, _scene.Cancellation);
        var before = await CountSealsAsync();
        var seal = await RunAsync(AfterMonth, "bill", "seal");
        _scene.Verdict.Expect(
            await CountSealsAsync() == before && Mentions(seal, Far),
            $"sealing waits for {Far.Name}: {Summarize(seal)}");
        var bill = await RunAsync(AfterMonth, GetBillArguments(_lastMonth));
        _scene.Verdict.Expect(
            bill.ExitCode != 0 && await CountAsync("billing/invoices/") == 0,
            $"the month is not invoiced: {Summarize(bill)}");
    }

    /// <summary>Declares the far region lost, bills the month and verifies the invoices.</summary>
    public async Task BillAsync()
    {
        await ExpectSuccessAsync("bill", "declare-lost", "--region", Far.Name, "--reason", "destroyed");
        await ExpectSuccessAsync("bill", "seal");
        foreach (var month in Months) await ExpectSuccessAsync(GetBillArguments(month));
        var (client, global, resident) = (_scene.Client, _scene.Tenants.Global, _scene.Tenants.Resident);
        var (near, far) = (client.GetReceived(global, Near), _sealedInFarRegion);
        var billed = await ReadBilledAsync(global);
        _scene.Verdict.Expect(
            billed == near + far && near.Results > 0 && far.Results > 0,
            $"one invoice lists {billed}; the clients counted {near + far} ({near.Results} in {Near.Name}, "
            + $"{far.Results} in {Far.Name}), apart from {(client.GetReceived(global, Far) - far).Results} results "
            + $"whose records were destroyed with {Far.Name}");
        billed = await ReadBilledAsync(resident);
        _scene.Verdict.Expect(
            billed == client.GetReceived(resident, Near), $"the restricted tenant's invoice lists {billed}");
    }

    // Throws if a tenant has two invoices for one month.
    private async Task<BilledUsage> ReadBilledAsync(Account account)
    {
        var billed = default(BilledUsage);
        foreach (var month in Months)
        {
            var invoices = await BilledMonth.ReadAsync(GetInvoiceDirectory(month), _scene.Cancellation);
            billed += invoices.GetValueOrDefault(account.Tenant).Use;
        }
        return billed;
    }

    private string[] GetBillArguments(DateTimeOffset month) =>
        ["bill", "--period", FormatMonth(month), "--out", GetInvoiceDirectory(month)];

    private string GetInvoiceDirectory(DateTimeOffset month) => Path.Combine(_folder, "invoices", FormatMonth(month));

    private async Task ExpectSuccessAsync(params string[] arguments)
    {
        var result = await RunAsync(AfterMonth, arguments);
        _scene.Verdict.Expect(result.ExitCode == 0, $"{string.Join(' ', arguments.Take(2))}: {Summarize(result)}");
    }

    private async Task<CommandResult> RunAsync(DateTimeOffset at, params string[] arguments)
    {
        var result = await _run.RunAsync(at, arguments, _scene.Cancellation);
        await File.AppendAllTextAsync(
            Path.Combine(_folder, "commands.log"), $"$ {string.Join(' ', arguments)}\n{result.Output}{result.Errors}",
            _scene.Cancellation);
        return result;
    }

    private Task<int> CountSealsAsync() => CountAsync("billing/seals/");

    private Task<int> CountAsync(string prefix) => Near.Engines.Store!.CountAsync(prefix, _scene.Cancellation);

    private static DateTimeOffset GetHour(DateTimeOffset time) => time.AddTicks(-(time.Ticks % TimeSpan.TicksPerHour));

    private static DateTimeOffset GetMonth(DateTimeOffset time) =>
        new(time.Year, time.Month, 1, 0, 0, 0, TimeSpan.Zero);

    private static string FormatMonth(DateTimeOffset month) => month.ToString("yyyy-MM", CultureInfo.InvariantCulture);

    private static bool Mentions(CommandResult result, DataPlane region) =>
        result.Transcript.Split([' ', '\'', '/', ':', ',', '.', '(', ')']).Contains(region.Name);

    private static string Summarize(CommandResult result) =>
        result.Transcript[..Math.Min(result.Transcript.Length, 200)];
}
