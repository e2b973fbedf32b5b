using System.CommandLine;
using System.Globalization;
using Millrace.Billing;

namespace Millrace.Bills;

/// <summary>The <c>millrace archive</c> command, which archives and restores old raw usage records.</summary>
internal static class ArchiveCommand
{
    private static readonly Option<string> First =
        CreateDateOption("--date", "First day to restore, for example 2026-08-01.", isRequired: true);

    private static readonly Option<string> Last =
        CreateDateOption("--until", "Last day to restore, inclusive. Default: the value of --date.", isRequired: false);

    public static Command Create()
    {
        var restore = CreateSubcommand(
            "restore", "Restores the archived usage records of the given days to the main object store.",
            (office, parsed, token) => office.RestoreAsync(
                parsed.GetRequiredValue(First), parsed.GetValue(Last) ?? parsed.GetRequiredValue(First), token));
        restore.Add(First);
        restore.Add(Last);
        return new Command("archive", "Manages the archive of old raw usage records in cold storage.")
        {
            BillOptions.SettingsFile, BillOptions.Data, BillOptions.Plans, restore,
            CreateSubcommand(
                "run", "Archives old usage records that have been billed, verifies the archive, and deletes the "
                    + "originals.",
                (office, _, token) => office.ArchiveAsync(token)),
            CreateSubcommand("verify", "Reads the entire archive and reports missing or modified data.",
                (office, _, token) => office.VerifyAsync(ShowProgress, token)),
            CreateSubcommand(
                "report", "Lists the archive's contents.", (office, _, token) => office.GetArchiveReportAsync(token)),
        };
    }

    private static void ShowProgress(string day)
    {
        if (!Console.IsErrorRedirected) Console.Error.Write($"\r{day}  ");
    }

    private static Command CreateSubcommand(
        string name, string description,
        Func<BillingService, ParseResult, CancellationToken, Task<BillingReport>> act)
    {
        var command = new Command(name, description);
        command.SetAction((parsed, cancellationToken) => BillHost.RunAsync(
            BillOptions.Read(parsed), office => act(office, parsed, cancellationToken), cancellationToken));
        return command;
    }

    private static Option<string> CreateDateOption(string name, string description, bool isRequired)
    {
        var option = new Option<string>(name) { Description = description, Required = isRequired };
        option.Validators.Add(result =>
        {
            var text = result.Tokens.SingleOrDefault()?.Value;
            if (text is not null && !IsValidDate(text))
                result.AddError($"{name}: '{text}' is not a valid date. Use YYYY-MM-DD, for example 2026-08-01.");
        });
        return option;
    }

    private static bool IsValidDate(string text) =>
        DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);
}
