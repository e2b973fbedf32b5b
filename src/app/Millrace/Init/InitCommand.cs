using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Init;

/// <summary><c>millrace init</c>: writes what one begins with.</summary>
internal static class InitCommand
{
    private static readonly Option<string?> Hosts = new("--hosts")
    {
        Description = "Which host has which role, and the stores: the list itself or a file that has it. Needed are "
            + "edge, worker, queue (RabbitMQ), manage, database (PostgreSQL) and store (S3's interface, or none); "
            + "webhooks, bill, ledger (DynamoDB's interface) and region (its name) may be. "
            + $"For example: '{RegionHosts.Example}'",
    };

    private static readonly Option<DirectoryInfo> Out = new("--out")
    {
        Description = "Folder that it is written into. What is there stays: the hosts are added to those that it has.",
        DefaultValueFactory = _ => new DirectoryInfo("region"),
    };

    public static Command Create()
    {
        var region = new Command(
            "region", "Writes settings, secrets and commands for a region of many machines, a folder for each host.")
        {
            Hosts, Out,
        };
        region.SetAction((parsed, _) => RoleHost.GuardAsync(() => Task.FromResult(Write(parsed))));
        return new Command("init", "Writes what a region of many machines begins with.") { region };
    }

    private static int Write(ParseResult parsed)
    {
        var path = parsed.GetRequiredValue(Out).FullName;
        var folder = new RegionFolder(path);
        var region = folder.Join(Read(parsed.GetValue(Hosts)));
        var (added, kept) = folder.Write(region);
        Console.Out.WriteLine(added.Count == 0
            ? $"{path}: it has all {region.All.Count} hosts already"
            : $"{path}: settings and secrets for {string.Join(", ", added)}");
        foreach (var file in kept)
            Console.Out.WriteLine($"kept: {file}; what it would be now is in {file}.new");
        foreach (var note in region.Notes()) Console.Out.WriteLine("note: " + note);
        Console.Out.WriteLine($"next: the commands in {Path.Combine(path, "steps.sh")}, line by line");
        return ExitCode.Done;
    }

    private static string? Read(string? hosts)
    {
        if (hosts is null || hosts.Contains('=', StringComparison.Ordinal)) return hosts;
        return File.Exists(hosts) ? File.ReadAllText(hosts) : throw new InvalidDataException(
            $"--hosts: there is no file '{hosts}', and it is no list such as '{RegionHosts.Example}'.");
    }
}
