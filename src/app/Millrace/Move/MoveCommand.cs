using System.CommandLine;
using Microsoft.Data.Sqlite;
using Millrace.Hosting.Roles;

namespace Millrace.Move;

/// <summary>The <c>millrace move</c> command.</summary>
internal static class MoveCommand
{
    private static readonly Argument<DirectoryInfo> Region =
        new("region") { Description = "The region's directory, which 'millrace init region' has written." };

    private static readonly Option<DirectoryInfo> Data = new("--data")
    {
        Description = "Data directory of the server. Without --final, the server can be running.",
        Required = true,
    };

    private static readonly Option<bool> Final = new("--final")
    {
        Description = "Also copy the tenants and the queue of the stopped server, and let the region's roles start.",
    };

    private static readonly Option<bool> WithoutLedger = new(LedgerCopy.OmitOption)
    {
        Description = "Allow a region without a ledger, which has no usage API and no budgets.",
    };

    public static Command Create()
    {
        var command = new Command("move", "Copies a single server into a new region, and verifies the copy.")
        {
            Region, Data, Final, WithoutLedger,
        };
        command.SetAction((parsed, cancel) => RoleHost.GuardAsync(() => RunAsync(parsed, cancel)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        try
        {
            using var server = SourceServer.Open(parsed.GetRequiredValue(Data).FullName, parsed.GetValue(Final));
            var region = new TargetRegion(parsed.GetRequiredValue(Region).FullName);
            return await new ServerMove(server, region, parsed.GetValue(WithoutLedger), cancel).RunAsync();
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return RoleHost.Fail("Interrupted. Run the same command again to resume.");
        }
        catch (SqliteException exception)
        {
            return RoleHost.Fail(
                $"A database of the server, or the region's {MoveJournal.DirectoryName}/, cannot be used: "
                + $"{exception.Message} Check free space and permissions, and run the command again.");
        }
    }
}
