using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Init;

/// <summary>The <c>millrace init</c> command, which generates the initial configuration of a deployment.</summary>
internal static class InitCommand
{
    private static readonly Option<string?> Hosts = new("--hosts")
    {
        Description = "Hosts and storage services of the region. Specify ROLE=VALUE pairs, or the path of a file that "
            + "contains the pairs. Required entries: edge, worker, queue (RabbitMQ), manage, database (PostgreSQL) "
            + "and store (S3-compatible URL, or none). Optional entries: webhooks, bill, ledger (DynamoDB-compatible "
            + $"URL), region (the region's name) and url (its public URL). Example: '{RegionHosts.Example}'",
    };

    private static readonly Option<string?> Join = new("--join")
    {
        Description = "Comma-separated management URLs of an existing installation to which the region is added. The "
            + "hosts must then include region and url, and must not include manage, database or bill.",
    };

    private static readonly Option<DirectoryInfo> Out = new("--out")
    {
        Description = "Output directory. Existing settings and secrets are preserved, and the hosts are added to those "
            + "already in the directory.",
        DefaultValueFactory = _ => new DirectoryInfo("region"),
    };

    public static Command Create()
    {
        var region = new Command(
            "region", "Generates the secrets, setup commands and per-host settings for a multi-machine region.")
        {
            Hosts, Join, Out,
        };
        region.SetAction((parsed, _) => RoleHost.GuardAsync(() => Task.FromResult(Write(parsed))));
        return new Command("init", "Generates the initial configuration for a multi-machine deployment.") { region };
    }

    private static int Write(ParseResult parsed)
    {
        var path = parsed.GetRequiredValue(Out).FullName;
        var folder = new RegionDirectory(path);
        var join = parsed.GetValue(Join) is { } management ? $"\njoin={management}" : "";
        var region = folder.MergeHosts(Read(parsed.GetValue(Hosts)) + join);
        var (added, kept) = folder.Write(region);
        Console.Out.WriteLine(added.Count == 0
            ? $"{path}: all {region.All.Count} hosts are already configured"
            : $"{path}: wrote settings and secrets for {string.Join(", ", added)}");
        foreach (var file in kept)
            Console.Out.WriteLine($"kept: {file} was not overwritten; the updated version is in {file}.new");
        foreach (var note in region.GetWarnings()) Console.Out.WriteLine("note: " + note);
        Console.Out.WriteLine($"next: run the commands in {Path.Combine(path, "steps.sh")}, one at a time");
        return ExitCode.Done;
    }

    private static string? Read(string? hosts)
    {
        if (hosts is null || hosts.Contains('=', StringComparison.Ordinal)) return hosts;
        return File.Exists(hosts) ? File.ReadAllText(hosts) : throw new UsageException(
            $"--hosts: '{hosts}' is neither an existing file nor a host list such as '{RegionHosts.Example}'.");
    }
}
