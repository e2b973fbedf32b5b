using Millrace.Core.Usage;
using Millrace.Ledger.Dynamo;
using Millrace.Management.Store;
using Millrace.Queue.Rabbit;
using Millrace.Storage.S3;

namespace Millrace.Doctor;

/// <summary>
/// Checks the configuration of external backends, to the extent that they expose it. A finding about a misconfiguration
/// includes the command that fixes it.
/// </summary>
internal static class EngineDiagnostics
{
    /// <summary>
    /// Returns the checks for the object store, the usage ledger and the management database, if they are configured.
    /// </summary>
    public static IEnumerable<(string Part, Func<CancellationToken, Task<IReadOnlyList<Finding>>> Examine)> Settings(
        IServiceProvider services)
    {
        if (services.GetService<S3ObjectStore>() is { } bucket)
            yield return ("bucket", async token => Advised("bucket", await bucket.AdviseAsync(token)));
        if (services.GetService<DynamoLedger>() is { } table)
            yield return ("table of ledger", token => TableAsync(table, token));
        var settings = services.GetRequiredService<IConfiguration>().GetSection("Management:Store");
        if (settings["Postgres"] is { Length: > 0 } database)
            yield return ("database", token => DatabaseAsync(database, settings["PasswordFile"], token));
    }

    /// <summary>Checks the broker nodes and their queues.</summary>
    public static async Task<IReadOnlyList<Finding>> QueueAsync(
        RabbitDiagnostics brokers, CancellationToken cancellationToken)
    {
        var nodes = await brokers.NodesAsync(cancellationToken);
        var (fit, misfits) = await brokers.QueuesAsync(cancellationToken);
        var letters = fit == 0 ? null : await brokers.DeadLettersAsync(cancellationToken);
        return
        [
            .. nodes.Select(Of),
            .. misfits.Select(misfit => Finding.Bad("queue", misfit)),
            .. fit == 0 ? Array.Empty<Finding>() : [Finding.Well(
                "queue", $"{fit} queues have the expected type and settings")],
            .. letters is null ? Array.Empty<Finding>() : [Finding.Poor("dead letters", letters)],
        ];
    }

    private static Finding Of(NodeFinding node) => node switch
    {
        { Trouble: { } trouble } => Finding.Bad($"broker {node.Node}", trouble),
        { Advice: { } advice } => Finding.Poor($"broker {node.Node}", $"{node.Server}: {advice}"),
        _ => Finding.Well($"broker {node.Node}", node.Server),
    };

    private static async Task<IReadOnlyList<Finding>> TableAsync(
        DynamoLedger table, CancellationToken cancellationToken)
    {
        try
        {
            return Advised("table of ledger", await table.AdviseAsync(cancellationToken));
        }
        catch (UsageLedgerException)
        {
            // The ledger check already reports this error.
            return [];
        }
    }

    private static async Task<IReadOnlyList<Finding>> DatabaseAsync(
        string connection, string? passwordFile, CancellationToken cancellationToken)
    {
        try
        {
            var (server, advice) = await DatabaseAdvice.AskAsync(connection, passwordFile, cancellationToken);
            return [Finding.Well("database", server), .. Advised("database", advice)];
        }
        catch (ManagementStoreException exception)
        {
            return [Finding.Bad("database", exception.Message)];
        }
    }

    private static IReadOnlyList<Finding> Advised(string part, IReadOnlyList<string> advice) =>
        [.. advice.Select(one => Finding.Poor(part, one))];
}
