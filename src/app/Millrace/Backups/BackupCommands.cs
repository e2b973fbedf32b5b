using System.CommandLine;
using Microsoft.Data.Sqlite;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;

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
        Description = "Data directory to create. If it exists, it must have no files, except those of an interrupted "
            + "restore.",
        Required = true,
    };

    private static readonly Option<bool> Force = new(BackupWriter.ForceOption)
    {
        Description = "Replace the backup even if it belongs to another server or store or to a later state of this "
            + "one, or has images that were moved to a bucket. Data that only the backup has is deleted.",
    };

    private static readonly Option<bool> Quick = new("--quick")
    {
        Description = "Do not read the server's files that the backup already has. Their damage is not reported.",
    };

    public static Command CreateBackup() => Create(
        new("backup", "Creates or updates a consistent, verified backup of a single server.")
        {
            Backup, Source, Force, Quick,
        },
        Source,
        (parsed, backup, data, cancel) => new BackupWriter(data, backup, cancel)
        {
            IsForced = parsed.GetValue(Force),
            IsQuick = parsed.GetValue(Quick),
        }.RunAsync());

    public static Command CreateRestore() => Create(
        new("restore", "Verifies a backup, and creates a data directory from it.") { Backup, Target }, Target,
        (_, backup, data, cancel) => BackupReader.RestoreAsync(backup, data, cancel));

    private static Command Create(
        Command command, Option<DirectoryInfo> data,
        Func<ParseResult, string, string, CancellationToken, Task<BackupResult>> run)
    {
        command.SetAction((parsed, cancel) => RoleHost.GuardAsync(async () =>
        {
            var (backup, folder) = (parsed.GetRequiredValue(Backup).FullName, parsed.GetRequiredValue(data).FullName);
            try
            {
                var result = await Task.Run(() => run(parsed, backup, folder, cancel), cancel);
                Console.Out.WriteLine(result.Summary);
                PrintBuckets(folder);
                RoleHost.Fail([.. result.Damage]);
                return result.Damage.Count == 0 ? ExitCode.Done : ExitCode.Failed;
            }
            catch (SqliteException exception)
            {
                return RoleHost.Fail(
                    $"The {command.Name} failed: {exception.Message} Check free space and permissions. If neither "
                    + "is the cause, the header of a database is damaged.");
            }
            catch (IOException exception) when (exception.HResult == BackupWriter.NoSpace)
            {
                return RoleHost.Fail(
                    $"The {command.Name} failed: {exception.Message}. Free up space, and run the command again.");
            }
        }));
        return command;
    }

    private static void PrintBuckets(string data)
    {
        const string omitted = "which the backup does not include. Back it up separately.";
        if (DataBuckets.FindOriginals(data) is { } originals)
            Console.Out.WriteLine($"The server stores images in the bucket '{originals}', {omitted}");
        if (DataBuckets.FindStore(data) is { } store)
            Console.Out.WriteLine($"Jobs, raw usage and invoices are in the bucket '{store}', {omitted}");
    }
}

/// <param name="Damage">A message for each file that is damaged or missing, or could not be removed.</param>
internal sealed record BackupResult(string Summary, IReadOnlyList<string> Damage);
