using System.Text.Json.Nodes;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Ledger.Dynamo;
using Millrace.Testing;

namespace Millrace.Ledger.Tests.Dynamo;

/// <summary>Tests a ledger after many restarts. A proxy allows only the actions of the policy in the manual.</summary>
[Trait("Suite", "engines")]
public sealed class CheckpointArchiveTests(SharedDynalite dynalite) : IAsyncLifetime
{
    private static readonly DateTimeOffset Day = new(2026, 2, 10, 0, 0, 0, TimeSpan.Zero);
    private static readonly UsageEpoch Running = new("edge", 1_000, Day, 1, Day, HasEnded: false);
    private static readonly string[] Allowed = ReadPolicyActions();

    private DynamoProxy _proxy = null!;
    private DynamoLedgerOptions _options = null!;
    private DynamoLedger _ledger = null!;
    private int _itemsRead;
    private string? _deniedText;

    public async ValueTask InitializeAsync()
    {
        _proxy = await DynamoProxy.OpenAsync((await dynalite.ServerAsync()).Endpoint, RelayAsync);
        _options = await dynalite.OptionsAsync() with { Endpoint = _proxy.Endpoint };
        _ledger = SharedDynalite.Open(_options);
        await _ledger.PutAsync(Batches.Create("edge", 1, [Batches.Sum("a", Day, 1)]), Cancel);
        await _ledger.PutEpochAsync(Running, Cancel);

        // Another process has claimed all shards but the first, which saves most requests of an update.
        using var client = await dynalite.ClientAsync();
        var until = MinuteRange.ToMinuteNumber(Day.AddDays(10));
        for (var shard = 1; shard < DynamoItems.TenantShards; shard++)
            await client.PutItemAsync(_options.Table, DynamoItems.ToWatermarkItem(shard, until), Cancel);
    }

    public ValueTask DisposeAsync()
    {
        _ledger.Dispose();
        return _proxy.DisposeAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public async Task UsageByDay_AfterRestarts_ReadsTheSameNumberOfItems(int restarts)
    {
        var ended = await RestartAsync(restarts);
        await UpdateAsync(1, 25);

        _itemsRead = 0;
        Assert.Equal([Running], await ListAsync(Day.AddDays(1)));
        Assert.Single(await _ledger.ReadDaysAsync("a", Day, Day.AddDays(1), Cancel).ToListAsync(Cancel));

        // The running checkpoint twice, the index item and the row.
        Assert.InRange(_itemsRead, 1, 4);
        Assert.Equal([.. ended, Running], await ListAsync(DateTimeOffset.MinValue));
        Assert.Equal([.. ended.Skip(40), Running], await ListAsync(Day.AddSeconds(40)));
    }

    [Fact]
    public async Task PutEpoch_DelayedUntilAfterTheEnd_DoesNotReopenTheEpoch()
    {
        var ended = (await RestartAsync(1))[0];
        await UpdateAsync(100, 101);

        await _ledger.PutEpochAsync(ended with { HasEnded = false }, Cancel);

        Assert.Equal([ended, Running], await ListAsync(Day));
    }

    [Theory]
    [InlineData("PutRequest")]
    [InlineData("DeleteRequest")]
    public async Task Update_WhenInterrupted_ListsEachEpochOnce(string step)
    {
        var ended = await RestartAsync(2);
        await UpdateAsync(1);

        _deniedText = step;
        await Assert.ThrowsAsync<UsageLedgerException>(() => UpdateAsync(25));

        Assert.Equal([.. ended, Running], await ListAsync(Day));
    }

    [Fact]
    public async Task Ledger_UsesExactlyTheActionsOfTheDocumentedPolicy()
    {
        await UpdateAsync(1);
        await _ledger.GetRecommendationsAsync(Cancel);
        Assert.Single(await _ledger.ReadRowsAsync(null, Day, Day.AddDays(1), Cancel).ToListAsync(Cancel));

        Assert.Equivalent(Allowed, _proxy.Seen.Select(call => call.Name).Distinct().ToArray(), strict: true);
    }

    private static string[] ReadPolicyActions()
    {
        var policy = File.ReadAllText(Path.Combine(TestFiles.Root, "docs/operate/regions.md")).Split("```")
            .Single(block => block.Contains("arn:aws:dynamodb", StringComparison.Ordinal))["json".Length..];
        var actions = JsonNode.Parse(policy)!["Statement"]![0]!["Action"]!.AsArray();
        return [.. actions.Select(action => ((string)action!)["dynamodb:".Length..])];
    }

    private async Task RelayAsync(ProxiedCall call)
    {
        if (!Allowed.Contains(call.Name)
            || (_deniedText is { } text && call.Body.ToJsonString().Contains(text, StringComparison.Ordinal)))
        {
            await call.FailAsync(400, "AccessDeniedException");
            return;
        }
        var (status, body) = await _proxy.ForwardAsync(call.Context, call.Body);
        Interlocked.Add(ref _itemsRead, (int?)JsonNode.Parse(body)!["ScannedCount"] ?? 0);
        await call.RespondAsync(status, body);
    }

    private async Task<List<UsageEpoch>> RestartAsync(int count)
    {
        var ended = Enumerable.Range(0, count)
            .Select(number => new UsageEpoch($"pod-{number}", number, Day, 1, Day.AddSeconds(number), true)).ToList();
        foreach (var epoch in ended) await _ledger.PutEpochAsync(epoch, Cancel);
        return ended;
    }

    private async Task UpdateAsync(params int[] hours)
    {
        foreach (var hour in hours) await _ledger.Totals.UpdateAsync(Day.AddHours(hour + 0.5), Cancel);
    }

    private ValueTask<List<UsageEpoch>> ListAsync(DateTimeOffset endedAfter) =>
        _ledger.ListEpochsAsync(endedAfter, Cancel).OrderBy(epoch => epoch.Epoch).ToListAsync(Cancel);
}
