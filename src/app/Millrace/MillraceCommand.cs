using System.CommandLine;
using System.Runtime.CompilerServices;
using Millrace.Admin;
using Millrace.Backups;
using Millrace.Bills;
using Millrace.Config;
using Millrace.Convert;
using Millrace.Doctor;
using Millrace.Health;
using Millrace.Imgproxy;
using Millrace.Init;
using Millrace.Jobs;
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
    public static ParseResult Parse(IReadOnlyList<string> arguments) =>
        Create().Parse(arguments is [ConvertCommand.Name, ..] ? ConvertFlags.AddValues(arguments) : arguments);

    public static RootCommand Create() =>
        new("Millrace resizes and converts images, as a service or on the command line.")
        {
            ServeCommand.Create(),
            ImgproxyCommand.Create(),
            EdgeCommand.Create(),
            WorkerCommand.Create(),
            WebhooksCommand.Create(),
            ManageCommand.Create(),
            TenantsCommand.Create(),
            KeysCommand.Create(),
            SigningPairsCommand.Create(),
            ListSetting.Sources.CreateCommand("sources", "Manages the origins from which tenants may fetch images."),
            BudgetCommand.Create(),
            PresetsCommand.Create(),
            ListSetting.Hosts.CreateCommand("hosts", "Manages the host names that serve tenants' images."),
            DialectsCommand.Create(),
            OriginalsCommand.Create(),
            EndpointsCommand.Create(),
            PlansCommand.Create(),
            RegionsCommand.Create(),
            OperatorCommands.CreateOperators(),
            OperatorCommands.CreateAudit(),
            OperatorCommands.CreateQuarantine(),
            PoisonCommand.Create(),
            PicturesCommand.Create(),
            ConvertCommand.Create(),
            UrlCommand.Create(),
            JobsCommand.Create(),
            UsageCommand.Create(),
            InvoicesCommand.Create(),
            BillCommand.Create(),
            ArchiveCommand.Create(),
            BackupCommands.CreateBackup(),
            BackupCommands.CreateRestore(),
            DoctorCommand.Create(),
            HealthCommand.Create(),
            TopCommand.Create(),
            ConfigCommand.Create(),
            InitCommand.Create(),
            PlanCommand.Create(),
        };
}
