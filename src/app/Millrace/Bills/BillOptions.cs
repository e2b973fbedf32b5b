using System.CommandLine;
using System.CommandLine.Parsing;
using Millrace.Billing;
using Millrace.Roles;

namespace Millrace.Bills;

/// <summary>Command-line options shared by the billing commands.</summary>
internal static class BillOptions
{
    public static readonly Option<FileInfo?> SettingsFile = AsRecursive(RoleOptions.SettingsFile());

    public static readonly Option<DirectoryInfo?> Data = AsRecursive(new Option<DirectoryInfo?>("--data")
    {
        Description = "Data directory of a server on this machine. Specify either --data or --settings.",
    });

    public static readonly Option<FileInfo?> Plans = AsRecursive(new Option<FileInfo?>("--plans")
    {
        Description = "JSON file that defines plans and assigns them to tenants (see docs/operate/billing.md). "
            + "Default: the plan file or management database specified in the settings.",
    });

    public static BillArguments Read(ParseResult parsed) => new()
    {
        SettingsPath = parsed.GetValue(SettingsFile)?.FullName,
        Data = parsed.GetValue(Data),
        PlansPath = parsed.GetValue(Plans)?.FullName,
    };

    public static Period? ParsePeriod(ArgumentResult result)
    {
        var text = result.Tokens.Single().Value;
        if (Period.TryParse(text, out var period)) return period;
        result.AddError($"'{text}' is not a valid month. Use YYYY-MM, for example 2026-11.");
        return null;
    }

    private static Option<T> AsRecursive<T>(Option<T> option)
    {
        option.Recursive = true;
        return option;
    }
}
