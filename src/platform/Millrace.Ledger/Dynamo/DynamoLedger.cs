using System.Globalization;
using System.Runtime.CompilerServices;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Core.Retries;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// A usage ledger for multi-machine deployments, built on the DynamoDB API. Items are always written whole and never
/// incremented, so a request can be retried safely if its response is lost.
/// </summary>
public sealed class DynamoLedger : IUsageLedger, IUsageRows, IDisposable
{
    // Accept a checkpoint only if it is more advanced than the stored one.
    private const string IsAheadCondition = "attribute_not_exists(pk) OR f < :f OR (f = :f AND d < :d) "
        + "OR (f = :f AND d = :d AND t < :t)";

    private readonly DynamoLedgerOptions _options;
    private readonly AmazonDynamoDBClient _client;
    private readonly DynamoTable _table;
    private readonly CheckpointArchive _archive;
    private volatile bool _isTableVerified;

    /// <summary>Creates the ledger without sending any requests.</summary>
    /// <param name="seed">The seed for the retry jitter.</param>
    /// <param name="credentials">
    /// The credentials, or null to use the SDK's default chain (environment, credential files, instance role).
    /// </param>
    /// <param name="findStore">Returns the store whose raw usage shows that a missing table is a mistake.</param>
    public DynamoLedger(
        IOptions<DynamoLedgerOptions> options, LedgerMetrics metrics, TimeProvider time, int seed,
        AWSCredentials? credentials = null, Func<IObjectStore?>? findStore = null)
    {
        _options = options.Value;
        _client = DynamoClientFactory.Create(_options, credentials);
        var retries = new StoreRetryPolicy(
            new RetrySettings(_options.TryTimeout, _options.RetryDelay, _options.TriesMax), DynamoFailure.Classify,
            metrics.RecordRetry, time, new Jitter(new Random(seed)));
        _table = new DynamoTable(_client, retries, _options, time, findStore);
        Reader = new DynamoReader(_client, retries, _options);
        Writer = new DynamoWriter(_client, Reader, retries, _options);
        _archive = new CheckpointArchive(Reader, Writer);
        Totals = new DailyTotals(Reader, Writer, _archive, _options);
    }

    internal DailyTotals Totals { get; }

    internal DynamoReader Reader { get; }

    internal DynamoWriter Writer { get; }

    /// <summary>Whether this process has stored a checkpoint. Other processes may lack write access.</summary>
    internal bool IsRecorder { get; private set; }

    /// <summary>
    /// Verifies that the table exists and has the expected keys, and creates the table if necessary. A successful
    /// result is cached.
    /// </summary>
    /// <returns>Null if the table is usable; otherwise, a message that describes the configuration error.</returns>
    /// <exception cref="UsageLedgerException">A request failed, or the table did not become active in time.</exception>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        if (_isTableVerified) return null;
        var misfit = await _table.CheckAsync(cancellationToken);
        _isTableVerified = misfit is null;
        return misfit;
    }

    /// <summary>
    /// Returns recommended changes to the table's settings, each with the command that applies it. Settings that the
    /// database does not report are skipped.
    /// </summary>
    public Task<IReadOnlyList<string>> GetRecommendationsAsync(CancellationToken cancellationToken) =>
        _table.GetRecommendationsAsync(cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">
    /// The batch has two totals for the same tenant, minute, lane and class.
    /// </exception>
    public async Task PutAsync(UsageBatch batch, CancellationToken cancellationToken)
    {
        var rows = LedgerRows.Create(batch);
        await EnsureTableAsync(cancellationToken);
        var name = string.Create(
            CultureInfo.InvariantCulture, $"{batch.Recorder}#{batch.Epoch}#{batch.First}-{batch.Last}#{batch.Hash}");
        await Writer.RunAsync(name, rows, cancellationToken);
    }

    public IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        ReadSumsAsync(tenant, MinuteRange.Between(from, until), cancellationToken);

    public IAsyncEnumerable<UsageSum> ReadDaysAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        Totals.ReadAsync(tenant, MinuteRange.BetweenDays(from, until), cancellationToken);

    public IAsyncEnumerable<UsageRow> ReadRowsAsync(
        string? tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        RowsAsync(tenant, MinuteRange.Between(from, until), cancellationToken);

    public async Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken)
    {
        await EnsureTableAsync(cancellationToken);
        var item = DynamoItems.ToItem(epoch, _options.Keep);
        var request = new PutItemRequest(_options.Table, item)
        {
            ConditionExpression = IsAheadCondition,
            ExpressionAttributeValues = new Dictionary<string, AttributeValue>
            {
                [":f"] = item["f"],
                [":d"] = item["d"],
                [":t"] = item["t"],
            },
        };
        await Writer.TryPutAsync("store a checkpoint", () => request, cancellationToken);
        // Billing writes only final checkpoints.
        if (!epoch.HasEnded) IsRecorder = true;
    }

    public IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter, CancellationToken cancellationToken) =>
        _archive.ListAllAsync(endedAfter, cancellationToken);

    public void Dispose() => _client.Dispose();

    internal async Task EnsureTableAsync(CancellationToken cancellationToken)
    {
        if (await CheckAsync(cancellationToken) is { } misfit) throw new UsageLedgerException(misfit);
    }

    // Rows arrive in chronological order, so only one minute's totals are held in memory at a time.
    private async IAsyncEnumerable<UsageSum> ReadSumsAsync(
        string tenant, MinuteRange minutes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var isFirst = true;
        foreach (var day in minutes.SplitByDay())
        {
            var sums = SelectSums(Reader.ReadDayAsync(tenant, day, isFirst, cancellationToken));
            isFirst = false;
            await foreach (var minute in UsagePeriods.AggregateAsync(sums, UsageGranularity.Minute))
            {
                foreach (var sum in minute) yield return sum;
            }
        }
    }

    private static async IAsyncEnumerable<UsageSum> SelectSums(IAsyncEnumerable<LedgerRow> rows)
    {
        await foreach (var row in rows) yield return row.Sum;
    }

    private async IAsyncEnumerable<UsageRow> RowsAsync(
        string? tenant, MinuteRange minutes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var day in minutes.SplitByDay())
        {
            await foreach (var one in ListTenantsAsync(tenant, day.From, cancellationToken))
            {
                await foreach (var row in Reader.ReadDayAsync(one, day, isBeginning: false, cancellationToken))
                    yield return row.ToRow();
            }
        }
    }

    private IAsyncEnumerable<string> ListTenantsAsync(string? tenant, long day, CancellationToken cancellationToken) =>
        tenant is null ? Reader.ListTenantsAsync(day, cancellationToken) : new[] { tenant }.ToAsyncEnumerable();
}
