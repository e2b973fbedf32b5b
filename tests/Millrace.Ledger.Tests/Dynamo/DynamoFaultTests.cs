using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Ledger.Dynamo;
using Millrace.Testing;

namespace Millrace.Ledger.Tests.Dynamo;

/// <summary>
/// Verifies usage totals when the store throttles, processes partial batches, times out or rejects writes.
/// </summary>
[Trait("Suite", "engines")]
public sealed class DynamoFaultTests(SharedDynalite dynalite)
{
    private const int TriesMax = 4;

    [Fact]
    public async Task Put_WhenTheStoreThrottles_Retries()
    {
        var history = History.Create(seed: 1, batches: 4);
        await using var proxy = await OpenAsync(call => call.IsWrite && call.Try < TriesMax
            ? call.FailAsync(400, "ProvisionedThroughputExceededException")
            : call.RelayAsync());

        await PutAndCheckAsync(proxy, history.Batches, history);
    }

    [Fact]
    public async Task Put_WhenItemsAreLeftUnprocessed_EventuallyStoresThem()
    {
        var history = History.Create(seed: 2, batches: 4);
        await using var proxy = await OpenAsync(call => call.Name == "BatchWriteItem"
            ? call.RelayPartiallyAsync(place => place < 3)
            : call.RelayAsync());

        await PutAndCheckAsync(proxy, history.Batches, history);
    }

    [Fact]
    public async Task Put_WhenCanceledRepeatedly_ResumesWhereItStopped()
    {
        const int takenEachTime = 3;
        // Every tenant is new on that day, so each usage row also needs a tenant index item.
        var batch = Batches.Create(
            "edge", 1, [.. Enumerable.Range(0, 200).Select(i => Batches.Sum($"t{i}", DateTimeOffset.UnixEpoch, 2))]);
        using var puts = new SemaphoreSlim(0);
        var gone = new CancellationTokenSource();
        await using var proxy = await OpenAsync(async call =>
        {
            if (call.Name == "BatchWriteItem" && !puts.Wait(0, CancellationToken.None))
            {
                await gone.CancelAsync();
                await call.HangAsync();
                return;
            }
            await call.RelayAsync();
        });
        using var ledger = SharedDynalite.Open(await OptionsAsync(proxy) with { WritesAtOnce = 1 });

        var tries = 0;
        for (var isDone = false; !isDone && tries < 10; tries++)
        {
            puts.Release(takenEachTime);
            gone = new CancellationTokenSource();
            try
            {
                await ledger.PutAsync(batch, gone.Token).WaitAsync(Wait.DefaultTimeout, CancellationToken.None);
                isDone = true;
            }
            catch (OperationCanceledException)
            {
                // Simulates a shipment that times out.
            }
        }

        // The batch needs 16 requests, and each attempt completes 3 of them.
        Assert.Equal(6, tries);
        var rows = await new OpenLedger(ledger, ledger).RowsAsync(
            null, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddMinutes(1));
        Assert.Equal(200, rows.Count);
    }

    [Fact]
    public async Task Put_WhenResponsesAreLostAfterTheWrite_CountsOnce()
    {
        var history = History.Create(seed: 3, batches: 4);
        await using var proxy = await OpenAsync(call => call.IsWrite && call.Try == 1
            ? call.RelayAndAbortAsync()
            : call.RelayAsync());

        await PutAndCheckAsync(proxy, history.Batches, history);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Read_AfterMixedFaultsAndTripleDelivery_ReturnsCorrectTotals(int seed)
    {
        var history = History.Create(seed, batches: 12);
        var chance = new Random(seed);
        int Draw()
        {
            lock (chance) return chance.Next(10);
        }

        await using var proxy = await OpenAsync(call => (call.IsWrite, Draw()) switch
        {
            (true, 0) => call.FailAsync(400, "ThrottlingException"),
            (true, 1) => call.FailAsync(500, "InternalServerError"),
            (true, 2) => call.RelayAndAbortAsync(),
            (true, 3 or 4) when call.Name == "BatchWriteItem" => call.RelayPartiallyAsync(place => place % 2 == 0),
            (false, 5) => call.FailAsync(503, "ServiceUnavailable"),
            _ => call.RelayAsync(),
        });
        var deliveries = Enumerable.Repeat(history.Batches, 3).SelectMany(batch => batch).ToArray();
        new Random(seed).Shuffle(deliveries);

        await PutAndCheckAsync(proxy, deliveries, history, triesMax: 20);
    }

    [Theory]
    [InlineData(400, "ProvisionedThroughputExceededException", TriesMax)]
    [InlineData(400, "RequestLimitExceeded", TriesMax)]
    [InlineData(500, "InternalServerError", TriesMax)]
    [InlineData(400, "ValidationException", 1)]
    [InlineData(400, "AccessDeniedException", 1)]
    [InlineData(400, "UnrecognizedClientException", 1)]
    public async Task Put_WhenTheStoreReturnsAnError_FailsAfterTheExpectedAttempts(int status, string code, int tries)
    {
        await using var proxy = await OpenAsync(call =>
            call.IsWrite ? call.FailAsync(status, code) : call.RelayAsync());
        using var ledger = SharedDynalite.Open(await OptionsAsync(proxy));

        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => PutAsync(ledger, CreateSmallBatch()));

        Assert.Contains(code, failure.Message, StringComparison.Ordinal);
        Assert.Equal(tries, proxy.Count("BatchWriteItem"));
    }

    [Fact]
    public async Task Put_WhenTheStoreProcessesNoItems_FailsAfterMaxAttempts()
    {
        await using var proxy = await OpenAsync(call =>
            call.Name == "BatchWriteItem" ? call.RelayPartiallyAsync(_ => false) : call.RelayAsync());
        using var ledger = SharedDynalite.Open(await OptionsAsync(proxy));

        await Assert.ThrowsAsync<UsageLedgerException>(() => PutAsync(ledger, CreateSmallBatch()));

        Assert.Equal(TriesMax, proxy.Count("BatchWriteItem"));
    }

    [Fact]
    public async Task Calls_WhenTheStoreDoesNotRespond_TimeOut()
    {
        await using var proxy = await OpenAsync(call => call.HangAsync());
        using var ledger = SharedDynalite.Open(
            await OptionsAsync(proxy) with { TriesMax = 2, TryTimeout = TimeSpan.FromMilliseconds(100) });
        var both = new OpenLedger(ledger, ledger);
        var word = new UsageEpoch("edge", 1, DateTimeOffset.UnixEpoch, 0, DateTimeOffset.UnixEpoch, HasEnded: false);

        foreach (var call in new Func<Task>[]
        {
            () => both.PutAsync(CreateSmallBatch()), () => both.PutAsync(word), () => both.EpochsAsync(),
            () => both.ReadAsync("a", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddMinutes(1)),
        })
        {
            var failure = await Assert.ThrowsAsync<UsageLedgerException>(call);
            Assert.Contains("the request timed out", failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Calls_UseOnlyIdempotentOperations()
    {
        var history = History.Create(seed: 7, batches: 6);
        await using var proxy = await OpenAsync(call => call.RelayAsync());

        await PutAndCheckAsync(proxy, history.Batches, history);

        var names = proxy.Seen.Select(call => call.Name).Distinct().Order(StringComparer.Ordinal);
        Assert.Equal(["BatchWriteItem", "CreateTable", "DescribeTable", "PutItem", "Query"], names);
        Assert.All(
            proxy.Seen.Where(call => call.Name == "BatchWriteItem"),
            call => Assert.InRange(call.Body["RequestItems"]!.AsObject().Single().Value!.AsArray().Count, 1, 25));
    }

    [Fact]
    public async Task Query_UsesConsistentReadsForRowsButNotForEpochs()
    {
        var history = History.Create(seed: 8, batches: 2);
        await using var proxy = await OpenAsync(call => call.RelayAsync());

        await PutAndCheckAsync(proxy, history.Batches, history);

        foreach (var (_, body) in proxy.Seen.Where(call => call.Name == "Query"))
        {
            var isOfEpochs = (string?)body["ExpressionAttributeValues"]![":pk"]!["S"] == "e";
            Assert.Equal(!isOfEpochs, (bool?)body["ConsistentRead"] ?? false);
        }
    }

    private static UsageBatch CreateSmallBatch() =>
        Batches.Create("edge", 1, [Batches.Sum("a", DateTimeOffset.UnixEpoch, 1)]);

    private static Task PutAsync(DynamoLedger ledger, UsageBatch batch) =>
        ledger.PutAsync(batch, CancellationToken.None).WaitAsync(Wait.DefaultTimeout);

    private async Task<DynamoProxy> OpenAsync(Func<ProxiedCall, Task> rule) =>
        await DynamoProxy.OpenAsync((await dynalite.ServerAsync()).Endpoint, rule);

    private async Task<DynamoLedgerOptions> OptionsAsync(DynamoProxy proxy) => await dynalite.OptionsAsync() with
    {
        Endpoint = proxy.Endpoint,
        TriesMax = TriesMax,
    };

    // Also writes a checkpoint, so that it is exposed to the same faults as the batches.
    private async Task PutAndCheckAsync(
        DynamoProxy proxy, IReadOnlyCollection<UsageBatch> deliveries, History history, int triesMax = 8)
    {
        using var ledger = SharedDynalite.Open(await OptionsAsync(proxy) with { TriesMax = triesMax });
        var both = new OpenLedger(ledger, ledger);
        var word = new UsageEpoch("edge", 1, history.From, 5, history.Until, HasEnded: true);

        await Parallel.ForEachAsync(deliveries, async (batch, _) => await both.PutAsync(batch));
        await both.PutAsync(word);

        await history.CheckAsync(both);
        Assert.Equal([word], await both.EpochsAsync());
        var rows = await both.RowsAsync(null, history.From, history.Until);
        Assert.Equal(history.Answers, rows.Sum(row => row.Sum.Answers));
    }
}
