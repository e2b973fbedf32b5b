using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Management.Import;
using Millrace.Management.Store;

namespace Millrace.Move;

/// <summary>
/// One run of a move. It checks everything, closes the region's database and bucket to the roles, and copies what has
/// changed. Only a final run that has verified everything opens them again, so a run can end at any point.
/// </summary>
internal sealed class ServerMove(SourceServer server, TargetRegion region, bool mayOmitLedger, CancellationToken cancel)
{
    public async Task<int> RunAsync()
    {
        var settings = new MovedSettings(server.Settings);
        List<string> obstacles = [.. region.FindObstacles(server.RegionName), .. settings.FindObstacles(region)];
        if (obstacles.Count > 0) throw new UsageException(obstacles);
        using var journal = MoveJournal.Open(region.GetPath(MoveJournal.DirectoryName));
        var id = await server.ReadIdAsync(cancel);

        // The database comes first, because the directory of a running region must not change.
        using var database = new DatabaseImport(region.ReadDatabase(), id, TimeProvider.System);
        await CheckAsync(database);
        region.AdoptSettings(settings.Moved);
        using var stores = region.OpenStores();
        var bucket = new TargetBucket(server, stores, id, cancel);
        var ledger = new LedgerCopy(server, stores, journal, cancel);
        var ids = await bucket.CheckAsync();
        await ledger.CheckAsync(mayOmitLedger);
        var source = new SourceObjects(server, stores.Cache.SharedKeep, cancel);
        foreach (var note in settings.GetNotes().Concat(server.GetNotes()).Concat(source.GetNotes()))
            Console.Out.WriteLine("note: " + note);

        await database.BeginAsync(cancel);
        await bucket.BeginAsync();
        region.AdoptSeal(server.ReadSeal());
        var objects = new ObjectCopy(source, bucket.Store, journal, cancel);
        if (await objects.RunAsync(server.IsStopped) is { Count: > 0 } damage) return ReportDamage(damage);
        await ledger.RunAsync();
        if (!server.IsStopped)
        {
            Console.Out.WriteLine("next: stop the server, and run this command with --final");
            return ExitCode.Done;
        }

        await CopyRestAsync(database, bucket, journal, ids);
        await objects.RequireUnchangedAsync();
        MovedServer.Mark(server.Data, region.Name);
        region.LinkMarker(Path.Combine(server.Data, MovedServer.MarkerName));
        await database.FinishAsync(cancel);
        await bucket.FinishAsync();
        Console.Out.WriteLine($"next: start the roles: cd {region.GetPath("")} && . ./region.env && start_roles");
        return ExitCode.Done;
    }

    private static int ReportDamage(List<string> damage)
    {
        RoleHost.Fail([.. damage, "Repair or delete these files on the server, and run the command again."]);
        return ExitCode.Failed;
    }

    private async Task CheckAsync(DatabaseImport database)
    {
        try
        {
            await database.CheckAsync(cancel);
        }
        catch (ManagementStoreException exception) when (exception.InnerException is { } cause)
        {
            throw new UsageException(
                $"The region's database cannot be used ({cause.GetBaseException().Message.TrimEnd('.')}). If its hosts "
                + $"are not installed yet, run 'sh {region.GetPath("steps.sh")} prepare'. Otherwise, check that this "
                + "machine can reach PostgreSQL.",
                exception);
        }
    }

    private async Task CopyRestAsync(
        DatabaseImport database, TargetBucket bucket, MoveJournal journal, Dictionary<string, string> ids)
    {
        var tickets = await QueueCopy.RunAsync(server.Data, bucket.Store, journal, cancel);
        Console.Out.WriteLine($"queue: {Report.Count(tickets, "waiting message")} verified");
        var rows = await database.CopyAsync(server.ManagementPath, cancel);
        Console.Out.WriteLine($"management: {Report.Count(rows, "row")} verified");
        region.SaveOwnerToken(await database.AdoptAsync(region.Name, region.Url!, ids, cancel));
    }
}
