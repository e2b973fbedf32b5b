using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Hosting.Roles;
using Millrace.Ledger.Dynamo;
using Millrace.Management.Store;
using Millrace.Queue.Rabbit;
using Millrace.Storage.S3;

namespace Millrace.Doctor;

/// <summary>
/// Checks the configuration of external backends, as far as it can be queried. Each reported misconfiguration includes
/// the command that fixes it.
/// </summary>
internal static class EngineDiagnostics
{
    /// <summary>
    /// Returns the checks for the object store, the usage ledger and the management database, if they are configured.
    /// </summary>
    public static IEnumerable<(string Part, Func<CancellationToken, Task<IReadOnlyList<Finding>>> Examine)> GetChecks(
        IServiceProvider services)
    {
        if (services.GetService<S3ObjectStore>() is { } bucket)
            yield return ("bucket", token => CheckBucketAsync("bucket", bucket, token));
        if (SharedOriginals.FindBucket(services) is { } shared)
            yield return ("bucket of originals", token => CheckBucketAsync("bucket of originals", shared, token));
        if (services.GetService<DynamoLedger>() is { } table)
            yield return ("table of ledger", token => CheckTableAsync(table, token));
        var settings = services.GetRequiredService<IConfiguration>().GetSection("Management:Store");
        if (settings["Postgres"] is { Length: > 0 } database)
            yield return ("database", token => CheckDatabaseAsync(database, settings["PasswordFile"], token));
    }

    /// <summary>Checks the broker nodes and their queues.</summary>
    public static async Task<IReadOnlyList<Finding>> CheckQueueAsync(
        RabbitDiagnostics brokers, CancellationToken cancellationToken)
    {
        var nodes = await brokers.CheckNodesAsync(cancellationToken);
        var (fit, misfits) = await brokers.CheckQueuesAsync(cancellationToken);
        var canPublish = fit > 0 && !nodes.Any(node => node.IsBlocked);
        var letters = canPublish ? await brokers.CheckDeadLetterQueueAsync(cancellationToken) : null;
        return
        [
            .. nodes.Select(ToFinding),
            .. misfits.Select(misfit => Finding.Error("queue", misfit)),
            .. fit == 0 ? Array.Empty<Finding>() : [Finding.Ok(
                "queue", $"{fit} queues have the expected type and settings")],
            .. letters is null ? Array.Empty<Finding>() : [Finding.Warning("dead letters", letters)],
        ];
    }

    private static Finding ToFinding(NodeCheckResult node) => node switch
    {
        { Trouble: { } trouble } => Finding.Error($"broker {node.Node}", trouble),
        { Advice: { } advice } => Finding.Warning($"broker {node.Node}", $"{node.Server}: {advice}"),
        _ => Finding.Ok($"broker {node.Node}", node.Server),
    };

    private static async Task<IReadOnlyList<Finding>> CheckBucketAsync(
        string part, S3ObjectStore bucket, CancellationToken cancellationToken) =>
    [
        .. await CheckRulesAsync(part, bucket, cancellationToken),
        .. await CheckVersionsAsync(part, bucket, cancellationToken),
    ];

    private static async Task<IReadOnlyList<Finding>> CheckRulesAsync(
        string part, S3ObjectStore bucket, CancellationToken cancellationToken)
    {
        try
        {
            var rules = await bucket.FindDestructiveRulesAsync(cancellationToken);
            return [.. rules.Select(rule => Finding.Error(part, rule))];
        }
        catch (ObjectStoreException exception)
        {
            var advice = "Whether a lifecycle rule deletes originals or usage is unknown. This check needs the "
                + $"permission s3:GetLifecycleConfiguration. {exception.Message}";
            return [Finding.Warning(part, advice)];
        }
    }

    private static async Task<IReadOnlyList<Finding>> CheckVersionsAsync(
        string part, S3ObjectStore bucket, CancellationToken cancellationToken)
    {
        try
        {
            var problem = await bucket.FindRetainedVersionsAsync(cancellationToken);
            return problem is null ? [] : [Finding.Error(part, problem)];
        }
        catch (ObjectStoreException exception)
        {
            return [Finding.Error(part, $"Erased objects may stay readable as old versions. {exception.Message}")];
        }
    }

    private static async Task<IReadOnlyList<Finding>> CheckTableAsync(
        DynamoLedger table, CancellationToken cancellationToken)
    {
        try
        {
            return ToWarnings("table of ledger", await table.GetRecommendationsAsync(cancellationToken));
        }
        catch (UsageLedgerException)
        {
            // The ledger check already reports this error.
            return [];
        }
    }

    private static async Task<IReadOnlyList<Finding>> CheckDatabaseAsync(
        string connection, string? passwordFile, CancellationToken cancellationToken)
    {
        try
        {
            var (server, advice) = await PostgresDurabilityCheck.RunAsync(connection, passwordFile, cancellationToken);
            return [Finding.Ok("database", server), .. ToWarnings("database", advice)];
        }
        catch (ManagementStoreException exception)
        {
            return [Finding.Error("database", exception.Message)];
        }
    }

    private static IReadOnlyList<Finding> ToWarnings(string part, IReadOnlyList<string> advice) =>
        [.. advice.Select(one => Finding.Warning(part, one))];
}
