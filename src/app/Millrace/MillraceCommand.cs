using System.CommandLine;
using System.CommandLine.Help;
using System.Runtime.CompilerServices;
using Millrace.Admin;
using Millrace.Backups;
using Millrace.Bills;
using Millrace.Config;
using Millrace.Convert;
using Millrace.Doctor;
using Millrace.Health;
using Millrace.Help;
using Millrace.Hosting;
using Millrace.Imgproxy;
using Millrace.Init;
using Millrace.Jobs;
using Millrace.Move;
using Millrace.Pictures;
using Millrace.Plan;
using Millrace.Poison;
using Millrace.Roles;
using Millrace.StoredOriginals;
using Millrace.TenantSettings;
using Millrace.Top;
using Millrace.Url;
using Millrace.Usage;

[assembly: InternalsVisibleTo("Millrace.Reference.Tests")]

namespace Millrace;

/// <summary>The command tree, from which both the parser and docs/reference/cli.md are built.</summary>
internal static class MillraceCommand
{
    /// <summary>Parses a command line.</summary>
    public static ParseResult Parse(IReadOnlyList<string> arguments) => CreateFor(arguments).Parse(arguments switch
    {
        [ConvertCommand.Name, ..] => ConvertFlags.AddValues(arguments),
        _ => arguments,
    });

    public static RootCommand Create() => CreateRoot(CreateGroups().SelectMany(group => group.Commands));

    /// <summary>Lists the commands if none was given. Returns the exit code, or null for any other arguments.</summary>
    public static int? TryWriteOverview(ParseResult parsed)
    {
        var isRequested = parsed.Action is HelpAction;
        if (parsed.CommandResult.Command is not RootCommand root || (!isRequested && parsed.Tokens.Count > 0))
            return null;
        var output = isRequested ? Console.Out : Console.Error;
        foreach (var error in parsed.Errors) output.WriteLine(error.Message + "\n");
        CommandGroup.WriteHelp(root, CreateGroups(), output);
        CommandExamples.Write(root, output);
        return isRequested ? 0 : ExitCode.Unusable;
    }

    // Building all commands would take longer than converting a photo, and would load code that a server never runs.
    private static RootCommand CreateFor(IReadOnlyList<string> arguments) => arguments switch
    {
        [ConvertCommand.Name, ..] => CreateRoot([ConvertCommand.Create()]),
        ["serve", ..] => CreateRoot([ServeCommand.Create()]),
        ["imgproxy", ..] => CreateRoot([ImgproxyCommand.Create()]),
        ["originals", ..] => CreateRoot([OriginalsCommand.Create()]),
        _ => Create(),
    };

    private static RootCommand CreateRoot(IEnumerable<Command> commands)
    {
        var root = new RootCommand("Millrace resizes and converts images, as a service or on the command line.");
        foreach (var command in commands) root.Add(command);
        return root;
    }

    private static IReadOnlyList<CommandGroup> CreateGroups() =>
    [
        new("Convert and store images",
            ConvertCommand.Create(), UrlCommand.Create(), JobsCommand.Create(), OriginalsCommand.Create()),
        new("Run a server",
            ServeCommand.Create(), ImgproxyCommand.Create(), EdgeCommand.Create(), WorkerCommand.Create(),
            WebhooksCommand.Create(), ManageCommand.Create()),
        new("Manage tenants",
            TenantsCommand.Create(), KeysCommand.Create(), SigningPairsCommand.Create(),
            ListSetting.Sources.CreateCommand("sources", "Manages the origins from which tenants may fetch images."),
            BudgetCommand.Create(), PresetsCommand.Create(),
            ListSetting.Hosts.CreateCommand("hosts", "Manages the host names that serve tenants' images."),
            DialectsCommand.Create(), EndpointsCommand.Create(), PicturesCommand.Create(), PlansCommand.Create()),
        new("Bill usage",
            UsageCommand.Create(), InvoicesCommand.Create(), BillCommand.Create(), ArchiveCommand.Create()),
        new("Monitor and repair",
            DoctorCommand.Create(), HealthCommand.Create(), TopCommand.Create(), QuarantineCommand.Create(),
            BackupCommands.CreateBackup(), BackupCommands.CreateRestore()),
        new("Set up an installation",
            ConfigCommand.Create(), InitCommand.Create(), MoveCommand.Create(), PlanCommand.Create(),
            RegionsCommand.Create(), OperatorCommands.CreateOperators(), OperatorCommands.CreateAudit()),
    ];
}
