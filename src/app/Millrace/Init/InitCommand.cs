using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Init;

/// <summary>The <c>millrace init</c> command, which generates the configuration of a deployment.</summary>
internal static class InitCommand
{
    private static readonly Option<string?> Hosts = new("--hosts")
    {
        Description = "Hosts and storage services to add to the region. Specify ROLE=VALUE pairs, or the path of a "
            + "file that contains the pairs. A new region needs edge, worker, queue (RabbitMQ), manage, database "
            + "(PostgreSQL) and store (S3-compatible URL, or none). Optional entries: webhooks, bill, ledger "
            + "(DynamoDB-compatible URL), region (the region's name), url (its public URL) and plain (none, store or "
            + $"all). Example: '{DescriptionParser.Example}'",
    };

    private static readonly Option<string?> Join = new("--join")
    {
        Description = "Comma-separated management URLs of an existing installation to which the region is added. The "
            + "hosts must then include region and url, and must not include manage, database or bill.",
    };

    private static readonly Option<FileInfo> JoinAuthority = new Option<FileInfo>("--join-authority")
    {
        Description = "File with the certificate authority of the management service in --join, such as the first "
            + "region's authorities.pem. Default: the system's authorities.",
    }.AcceptExistingOnly();

    private static readonly Option<bool> Plain = new("--plain")
    {
        Description = "Use no TLS between the hosts, and allow http:// in all URLs. Only for a network that is already "
            + "encrypted. The same as plain=all.",
    };

    private static readonly Option<bool> PlainStore = new("--plain-store")
    {
        Description = "Allow http:// for the store and the ledger, and use TLS between the hosts. The same as "
            + "plain=store.",
    };

    private static readonly Option<bool> Renew = new("--renew")
    {
        Description = "Issue all certificates again, for ten years. Old and new certificates trust each other.",
    };

    private static readonly Option<bool> Convert = new("--convert")
    {
        Description = "Convert a directory of an earlier release. Edits become your own settings, and the command "
            + "names those that it cannot carry over. The region stays without TLS.",
    };

    private static readonly Option<DirectoryInfo?> Out = new("--out")
    {
        Description = "The region's directory. Its secrets and your own settings are preserved. Default: the current "
            + "directory if it is one, and otherwise 'region'.",
    };

    public static Command Create()
    {
        var region = new Command(
            "region", "Generates the secrets, certificates, setup commands and per-host settings of a region.")
        {
            Hosts, Join, JoinAuthority, Plain, PlainStore, Renew, Convert, Out,
        };
        region.SetAction((parsed, _) => RoleHost.GuardAsync(() => Task.FromResult(Run(parsed))));
        return new Command("init", "Generates the configuration for a multi-machine deployment.") { region };
    }

    private static int Run(ParseResult parsed)
    {
        var usual = File.Exists(ShellFiles.VariablesName) ? "." : "region";
        var directory = new RegionDirectory(parsed.GetValue(Out)?.FullName ?? Path.GetFullPath(usual));
        var given = ReadEntries(parsed);
        var isComplete = ConvertIfNeeded(directory, parsed.GetValue(Convert));
        var isNew = !directory.Exists;
        if (isNew && parsed.GetValue(Hosts) is null)
        {
            throw new UsageException($"'{directory.FullPath}' has no region. Name its directory with --out, or specify "
                + $"the hosts of a new one, for example: --hosts '{DescriptionParser.Example}'");
        }
        var region = directory.Describe(given);
        ValidateOptions(parsed, region);
        directory.Own.Validate(region);
        directory.UpdateSecrets(region, parsed.GetValue(JoinAuthority), parsed.GetValue(Renew));
        if (given.Length > 0) directory.Save(region);
        InitReport.Print(directory, region, directory.Generate(region), isNew);
        return isComplete ? ExitCode.Done : ExitCode.Failed;
    }

    // Returns false if an edit could not be carried over.
    private static bool ConvertIfNeeded(RegionDirectory directory, bool isRequested)
    {
        var conversion = new DirectoryConversion(directory);
        if (!conversion.IsNeeded) return true;
        if (!isRequested)
        {
            throw new UsageException($"'{directory.FullPath}' was written by an earlier release, and may have been "
                + "edited. Convert it first with 'millrace init region --convert'. See docs/operate/upgrade.md.");
        }
        var dropped = conversion.Run();
        Console.Out.WriteLine($"converted: your edits are in {OwnSettings.DirectoryName}/, and the previous files with "
            + $"their comments in {DirectoryConversion.BackupName}/");
        foreach (var edit in dropped) Console.Error.WriteLine($"not carried over: {edit}");
        return dropped.Count == 0;
    }

    private static void ValidateOptions(ParseResult parsed, RegionDescription region)
    {
        if (parsed.GetValue(Renew) && !region.UsesTls)
            throw new UsageException("--renew: The region has no certificates, because it has plain=all.");
        if (parsed.GetValue(JoinAuthority) is not null && !region.IsJoining)
            throw new UsageException("--join-authority requires --join.");
    }

    // Returns what the options add to the description.
    private static string ReadEntries(ParseResult parsed)
    {
        var entries = new List<string>();
        if (parsed.GetValue(Hosts) is { } hosts) entries.Add(ReadHosts(hosts));
        if (parsed.GetValue(Join) is { } management) entries.Add($"join={management}");
        if (parsed.GetValue(PlainStore)) entries.Add("plain=store");
        if (parsed.GetValue(Plain)) entries.Add("plain=all");
        return string.Join('\n', entries);
    }

    private static string ReadHosts(string hosts)
    {
        if (hosts.Contains('=', StringComparison.Ordinal)) return hosts;
        return File.Exists(hosts) ? File.ReadAllText(hosts) : throw new UsageException(
            $"--hosts: '{hosts}' is neither an existing file nor a host list such as '{DescriptionParser.Example}'.");
    }
}
