using System.CommandLine;
using Microsoft.Data.Sqlite;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Backups;

/// <summary>The <c>millrace backup</c> and <c>millrace restore</c> commands.</summary>
internal static class BackupCommands
{
    private static readonly Argument<DirectoryInfo> Backup = new("directory") { Description = "Backup directory." };

    private static readonly Option<DirectoryInfo> Source = new("--data")
    {
        Description = "Data directory of the server, which can be running.",
        Required = true,
    };

    private static readonly Option<DirectoryInfo> Target = new("--data")
    {
        Description = "Data directory to create. If it exists, it must be empty.",
        Required = true,
    };

    public static Command CreateBackup() => Create(
        "backup", "Creates or updates a consistent, verified backup of a single server.", Source,
        (backup, data, cancel) => new BackupWriter(data, backup, cancel).Run());

    public static Command CreateRestore() => Create(
        "restore", "Verifies a backup, and creates a data directory from it.", Target, BackupReader.Restore);

    private static Command Create(
        string name, string description, Option<DirectoryInfo> data,
        Func<string, string, CancellationToken, BackupResult> run)
    {
        var command = new Command(name, description) { Backup, data };
        command.SetAction((parsed, cancel) => RoleHost.GuardAsync(async () =>
        {
            var (backup, folder) = (parsed.GetRequiredValue(Backup).FullName, parsed.GetRequiredValue(data).FullName);
            try
            {
                var result = await Task.Run(() => run(backup, folder, cancel), cancel);
                Console.Out.WriteLine(result.Summary);
                RoleHost.Fail([.. result.Damage]);
                return result.Damage.Count == 0 ? ExitCode.Done : ExitCode.Failed;
            }
            catch (SqliteException exception)
            {
                return RoleHost.Fail($"The {name} failed: {exception.Message} Check free space and permissions.");
            }
        }));
        return command;
    }
}

/// <param name="Damage">A message for each file that had to be left out.</param>
internal sealed record BackupResult(string Summary, IReadOnlyList<string> Damage);
