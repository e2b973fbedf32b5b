using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Running;

namespace Millrace.Harness.Bills;

/// <summary>
/// Bills a region's usage by running the billing commands, as an operator would, with a clock set past the end of the
/// month.
/// </summary>
internal sealed class BillingRunner
{
    /// <summary>Number of days before usage may be archived.</summary>
    public const int HotDays = 1;

    private static readonly TimeSpan AfterMonth = TimeSpan.FromHours(2);
    private readonly string _folder;
    private readonly DateTimeOffset _month;
    private readonly BillRun _run;
    private readonly string _program;
    private readonly string _settings;
    private readonly Dictionary<string, string> _environment;

    /// <param name="storage">Settings of the object store that holds the usage and receives the seals.</param>
    /// <param name="folder">Directory for the settings, invoices and cold store.</param>
    /// <param name="now">Any time in the month to bill.</param>
    public BillingRunner(RunningRegion region, JsonNode storage, string folder, DateTimeOffset now)
    {
        (_folder, _month) = (folder, new DateTimeOffset(now.Year, now.Month, 1, 0, 0, 0, TimeSpan.Zero));
        Directory.CreateDirectory(folder);
        var (place, password) =
            region.Options.UsesSqlite ? (region.Options.SqlitePath, "") : region.Management!.Connection;
        (_program, _settings) = (region.Options.ProgramPath, Path.Combine(folder, "bill.json"));
        File.WriteAllText(_settings, Settings(region, storage, place).ToJsonString());
        _environment = new Dictionary<string, string>(region.Credentials) { ["PGPASSWORD"] = password };
        _run = new BillRun(_program, _settings, _environment);
    }

    /// <summary>The month to bill, in the format of --period.</summary>
    public string Month => _month.ToString("yyyy-MM", CultureInfo.InvariantCulture);

    /// <summary>The simulated time of billing, shortly after the month ends.</summary>
    public DateTimeOffset At => _month.AddMonths(1) + AfterMonth;

    /// <summary>Directory of the cold store.</summary>
    public string Cold => Path.Combine(_folder, "cold");

    /// <summary>Returns the invoice directory of a billing run.</summary>
    public string GetInvoiceDirectory(string run) => Path.Combine(_folder, "invoices", run);

    /// <summary>
    /// Returns the start settings of the billing role, which seals hours automatically by the real clock.
    /// </summary>
    /// <param name="address">The URL to listen on.</param>
    public RoleStart Role(Uri address) => new(
        "bill", _program, ["bill", "--urls", address.GetLeftPart(UriPartial.Authority), "--settings", _settings],
        _environment, Path.Combine(_folder, "bill.log"), address, null);

    /// <summary>Runs a billing command.</summary>
    /// <param name="at">The time on the command's clock.</param>
    /// <param name="arguments">The arguments, excluding --settings.</param>
    public Task<CommandResult> RunAsync(
        DateTimeOffset at, IEnumerable<string> arguments, CancellationToken cancellationToken) =>
        _run.RunAsync(at, arguments, cancellationToken);

    /// <summary>Seals every hour of the month.</summary>
    public Task<CommandResult> SealAsync(CancellationToken cancellationToken) =>
        RunAsync(At, ["bill", "seal"], cancellationToken);

    /// <summary>Bills the month and writes the invoices to <see cref="GetInvoiceDirectory"/>.</summary>
    public Task<CommandResult> BillAsync(string run, CancellationToken cancellationToken) =>
        RunAsync(At, ["bill", "--period", Month, "--out", GetInvoiceDirectory(run)], cancellationToken);

    /// <summary>Reads each tenant's invoice from a billing run.</summary>
    public Task<IReadOnlyDictionary<string, TenantBill>> ReadInvoicesAsync(
        string run, CancellationToken cancellationToken) =>
            BilledMonth.ReadAsync(GetInvoiceDirectory(run), cancellationToken);

    private JsonObject Settings(RunningRegion region, JsonNode storage, string database) => new()
    {
        ["Storage"] = storage,
        ["Ledger"] = region.Ledger?.Settings ?? [],
        ["Billing"] = new JsonObject { ["WorkFolder"] = Path.Combine(_folder, "billing") },
        ["Archive"] = new JsonObject
        {
            ["HotDays"] = HotDays,
            ["Store"] = new JsonObject { ["Files"] = new JsonObject { ["Folder"] = Cold } },
        },
        ["Management"] = new JsonObject
        {
            ["Store"] = new JsonObject
            {
                [region.Options.UsesSqlite ? "File" : "Postgres"] = database,
                ["SealFile"] = region.Options.SealPath,
            },
        },
    };
}
