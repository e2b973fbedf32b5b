using System.Globalization;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using Millrace.Engines;
using Millrace.Engines.Dynalite;

namespace Millrace.Harness.Running;

/// <summary>A region's usage ledger. Its items are read directly, independently of the product's code.</summary>
internal sealed class RegionLedger : IAsyncDisposable
{
    private const string Table = "usage";
    private const string JobMark = "#j#";
    private const int CacheHitClass = 3;
    private readonly AmazonDynamoDBClient _client;

    private RegionLedger(DynaliteServer server) => (Server, _client) = (server, new AmazonDynamoDBClient(
        new BasicAWSCredentials(DynaliteServer.AccessKey, DynaliteServer.SecretKey),
        new AmazonDynamoDBConfig { ServiceURL = server.Endpoint.AbsoluteUri }));

    /// <summary>The dynalite server.</summary>
    public DynaliteServer Server { get; }

    /// <summary>The credentials, as environment variables for the AWS SDK.</summary>
    public static IReadOnlyDictionary<string, string> Environment { get; } = new Dictionary<string, string>
    {
        ["AWS_ACCESS_KEY_ID"] = DynaliteServer.AccessKey,
        ["AWS_SECRET_ACCESS_KEY"] = DynaliteServer.SecretKey,
    };

    /// <summary>The Ledger settings section for processes that use this ledger.</summary>
    public JsonObject Settings => new()
    {
        ["Kind"] = "dynamo",
        ["Dynamo"] = new JsonObject { ["Endpoint"] = Server.Endpoint.AbsoluteUri, ["Table"] = Table },
    };

    /// <summary>Starts an empty ledger.</summary>
    public static async Task<RegionLedger> StartAsync(string folder, EngineHost host) =>
        new(await DynaliteServer.StartAsync(folder, host));

    /// <summary>Returns a tenant's ledger items for a range of whole days.</summary>
    /// <param name="from">Any time on the first day.</param>
    /// <param name="until">Any time on the last day.</param>
    public async Task<IReadOnlyList<LedgerItem>> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken)
    {
        var items = new List<LedgerItem>();
        for (var day = from.UtcDateTime.Date; day <= until.UtcDateTime; day = day.AddDays(1))
        {
            var request = new QueryRequest(Table)
            {
                KeyConditionExpression = "pk = :day",
                ConsistentRead = true,
                ExpressionAttributeValues = new()
                {
                    [":day"] = new AttributeValue(
                        string.Create(CultureInfo.InvariantCulture, $"u#{tenant}#{day:yyyyMMdd}")),
                },
            };
            do
            {
                var page = await _client.QueryAsync(request, cancellationToken);
                items.AddRange((page.Items ?? []).Select(Read));
                request.ExclusiveStartKey = page.LastEvaluatedKey;
            }
            while (request.ExclusiveStartKey is { Count: > 0 });
        }
        return items;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return Server.DisposeAsync();
    }

    private static LedgerItem Read(Dictionary<string, AttributeValue> item)
    {
        var (key, job) = (item["sk"].S, Guid.Empty);
        if (key.IndexOf(JobMark, StringComparison.Ordinal) is > 0 and var at)
            job = Guid.Parse(key.AsSpan(at + JobMark.Length));
        return Number("c") == CacheHitClass
            ? new LedgerItem(job, 0, 0, 0, Number("a"))
            : new LedgerItem(job, Number("b"), Number("i"), Number("o"), 0);

        long Number(string name) => long.Parse(item[name].N, CultureInfo.InvariantCulture);
    }
}

/// <summary>A ledger item: one durable job, or one batch's total for a minute.</summary>
/// <param name="Job">The job ID, or empty for a total.</param>
/// <param name="Results">Number of billable results.</param>
internal readonly record struct LedgerItem(Guid Job, long Results, long BytesIn, long BytesOut, long CacheHits);
