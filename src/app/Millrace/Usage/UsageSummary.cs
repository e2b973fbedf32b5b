using System.Globalization;
using System.Text.Json;
using Millrace.Billing.Regions;
using Millrace.Bills;
using Millrace.Core.Usage;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Logging;
using Millrace.Hosting.Roles;
using Spectre.Console;

namespace Millrace.Usage;

/// <summary>The command-line arguments of <c>millrace usage show</c>.</summary>
/// <param name="Tenant">The tenant, or null for all tenants.</param>
internal sealed record SummaryArguments(
    DateTimeOffset From, DateTimeOffset To, string? Tenant, DirectoryInfo? Data, FileInfo? SettingsFile, bool AsJson);

/// <summary>Shows the usage of a period in each region and in total, as recorded in the usage ledgers.</summary>
internal static class UsageSummary
{
    /// <summary>Prints the summary. If a region cannot be read, no total is shown and the command fails.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static Task<int> RunAsync(SummaryArguments arguments, CancellationToken cancellationToken) =>
        RoleHost.GuardAsync(async () =>
        {
            if (Export.ValidateRange(arguments.From, arguments.To) is { } error) return RoleHost.Fail(error);
            var builder = Compose(arguments);
            if (Settings.Validate(builder.Services) is { Count: > 0 } failures) return RoleHost.Fail([.. failures]);
            await using var app = builder.Build();
            var now = app.Services.GetRequiredService<TimeProvider>().GetUtcNow();
            var ledgers = await RegionLedgers.ListAsync(app.Services, arguments.From, cancellationToken);
            var parts = await Task.WhenAll(ledgers.Select(each => ReadAsync(each, arguments, now, cancellationToken)));
            var failed = Array.FindAll(parts, part => part.Usage is null);
            var total = failed.Length > 0 ? null : parts.Aggregate(Totals.Zero, (sum, part) => sum.Add(part.Usage!));
            if (arguments.AsJson) WriteJson(parts, total);
            else WriteTable(parts, total);
            if (failed.Length == 0) return ExitCode.Done;
            RoleHost.Fail([.. failed.Select(part => $"Region {part.Name} cannot be read. {part.Error}")]);
            return ExitCode.Failed;
        });

    private static WebApplicationBuilder Compose(SummaryArguments arguments)
    {
        var builder = Settings.CreateBuilder();
        ConsoleLog.Use(builder.Logging, asJson: false, LogLevel.Warning);
        if (arguments.SettingsFile is { } file) Settings.AddFile(builder.Configuration, file.FullName);
        if (arguments.Data is { } data) BillHost.AddDataDirectory(builder.Configuration, data);
        Export.AddLedgers(builder);
        return builder;
    }

    private static async Task<Part> ReadAsync(
        NamedLedger region, SummaryArguments arguments, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (region is not { Ledger: { } ledger, Rows: { } rows })
            return new(region.Region, null, null, NamedLedger.Missing);
        try
        {
            var epochs = await ledger.ListEpochsAsync(arguments.From, cancellationToken).ToListAsync(cancellationToken);
            var totals = Totals.Zero;
            await foreach (var (_, sum) in rows.ReadRowsAsync(
                arguments.Tenant, arguments.From, arguments.To, cancellationToken))
            {
                totals = totals.Add(new(sum.Answers, sum.Billable, sum.BytesIn, sum.BytesOut, sum.Pixels));
            }
            return new(region.Region, totals, UsageFreshness.Compute(epochs, now).CompleteUntil, null);
        }
        catch (UsageLedgerException exception)
        {
            return new(region.Region, null, null, exception.Message);
        }
    }

    private static void WriteJson(Part[] regions, Totals? total) =>
        Console.Out.WriteLine(JsonSerializer.Serialize(new { regions, total }, JsonSerializerOptions.Web));

    private static void WriteTable(Part[] parts, Totals? total)
    {
        var table = new Table().Border(TableBorder.None).AddColumns(
            "Region", "Responses", "Billable", "Bytes in", "Bytes out", "Pixels", "Complete until");
        foreach (var part in parts)
        {
            var until = part.CompleteUntil?.UtcDateTime.ToString("u", CultureInfo.InvariantCulture);
            table.AddRow([part.Name, .. Format(part.Usage), until ?? "unknown"]);
        }
        ConsoleTable.Write(table.AddRow(["total", .. Format(total), ""]));
    }

    private static IEnumerable<string> Format(Totals? totals) =>
        new[] { totals?.Answers, totals?.Billable, totals?.BytesIn, totals?.BytesOut, totals?.Pixels }
            .Select(value => value?.ToString(CultureInfo.InvariantCulture) ?? "unknown");

    private sealed record Part(string Name, Totals? Usage, DateTimeOffset? CompleteUntil, string? Error);

    private sealed record Totals(long Answers, long Billable, long BytesIn, long BytesOut, long Pixels)
    {
        public static Totals Zero { get; } = new(0, 0, 0, 0, 0);

        public Totals Add(Totals other) => checked(new Totals(
            Answers + other.Answers, Billable + other.Billable, BytesIn + other.BytesIn, BytesOut + other.BytesOut,
            Pixels + other.Pixels));
    }
}
