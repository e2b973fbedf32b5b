using Microsoft.EntityFrameworkCore;

namespace Millrace.Management.Store;

/// <summary>
/// A table that reserves a PostgreSQL database for the single server that is being moved into it. The first process
/// that opens the complete database drops the table, which ends the move for good. Hold the migration lock.
/// </summary>
internal static class ImportMark
{
    private const string ExistsSql = "SELECT to_regclass('server_move') IS NOT NULL AS \"Value\"";

    /// <summary>Returns the ID of the server, or null if there is no mark.</summary>
    public static async Task<string?> FindServerAsync(ManagementDb db, CancellationToken cancellationToken) =>
        await db.Database.SqlQueryRaw<bool>(ExistsSql).SingleAsync(cancellationToken)
            ? await db.Database.SqlQuery<string>($"SELECT server AS \"Value\" FROM server_move")
                .SingleAsync(cancellationToken)
            : null;

    /// <summary>Replaces the mark. Call this inside a transaction.</summary>
    public static async Task WriteAsync(
        ManagementDb db, string server, bool isComplete, CancellationToken cancellationToken)
    {
        await db.Database.ExecuteSqlRawAsync(
            "CREATE TABLE IF NOT EXISTS server_move (server text, complete boolean); DELETE FROM server_move",
            cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"INSERT INTO server_move VALUES ({server}, {isComplete})", cancellationToken);
    }

    /// <summary>Removes the mark, if there is one.</summary>
    /// <exception cref="ManagementStoreException">The move is not complete.</exception>
    public static async Task RemoveAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        if (await FindServerAsync(db, cancellationToken) is null) return;
        var states = db.Database.SqlQuery<bool>($"SELECT complete AS \"Value\" FROM server_move");
        if (!await states.SingleAsync(cancellationToken))
        {
            throw new ManagementStoreException(
                "A server is being moved into the management database, which is not complete. Run 'millrace move "
                + "--final' first.");
        }
        await db.Database.ExecuteSqlRawAsync("DROP TABLE server_move", cancellationToken);
    }
}
