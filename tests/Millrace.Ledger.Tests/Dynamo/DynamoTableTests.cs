using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Configuration;
using Millrace.Contracts.Usage;
using Millrace.Core.Membership;
using Millrace.Core.Usage;
using Millrace.Ledger.Dynamo;
using Millrace.Testing;

namespace Millrace.Ledger.Tests.Dynamo;

[Trait("Suite", "engines")]
public sealed class DynamoTableTests(SharedDynalite dynalite)
{
    [Fact]
    public async Task Check_WhenTheTableIsMissing_CreatesAUsableTable()
    {
        var options = await dynalite.OptionsAsync();
        using var first = SharedDynalite.Open(options);
        using var second = SharedDynalite.Open(options);

        var checks = await Task.WhenAll(
            first.CheckAsync(CancellationToken.None), second.CheckAsync(CancellationToken.None));

        Assert.Equal([null, null], checks);
        await new OpenLedger(second, second).PutAsync(
            Batches.Create("edge", 1, [Batches.Sum("a", DateTimeOffset.UnixEpoch, 1)]));
    }

    [Fact]
    public async Task Check_WhenTheTableIsMissing_CreatesItWithTheConfiguredWarmThroughput()
    {
        await using var proxy = await DynamoProxy.OpenAsync((await dynalite.ServerAsync()).Endpoint, call =>
        {
            // Dynalite does not support WarmThroughput.
            call.Body.Remove("WarmThroughput");
            return call.RelayAsync();
        });
        using var ledger = SharedDynalite.Open(
            await dynalite.OptionsAsync() with { Endpoint = proxy.Endpoint, WarmWrites = 10_000 });

        Assert.Null(await ledger.CheckAsync(Cancel));

        var (_, made) = proxy.Seen.Single(call => call.Name == "CreateTable");
        Assert.Equal(10_000, (int)made["WarmThroughput"]!["WriteUnitsPerSecond"]!);
    }

    [Theory]
    [InlineData("DISABLED", 4_000, "--warm-throughput WriteUnitsPerSecond=10000", "Enabled=true,AttributeName=x")]
    [InlineData("ENABLED", 10_000)]
    public async Task GetRecommendations_ForUnsuitableSettings_ReturnsCommandsThatFixThem(
        string lifetime, int writes, params string[] said)
    {
        await using var proxy = await DynamoProxy.OpenAsync(
            (await dynalite.ServerAsync()).Endpoint, call => call.Name == "DescribeTimeToLive"
                ? call.RespondAsync(200, BuildResponse("TimeToLiveDescription", new()
                {
                    ["TimeToLiveStatus"] = lifetime,
                    ["AttributeName"] = "x",
                }))
                : call.RespondAsync(200, BuildResponse("Table", new()
                {
                    ["WarmThroughput"] = new JsonObject { ["WriteUnitsPerSecond"] = writes },
                })));
        using var ledger = SharedDynalite.Open(
            await dynalite.OptionsAsync() with { Endpoint = proxy.Endpoint, WarmWrites = 10_000 });

        var advice = await ledger.GetRecommendationsAsync(Cancel);

        Assert.Equal(said.Length, advice.Count);
        Assert.All(said.Zip(advice), pair => Assert.Contains(pair.First, pair.Second, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Check_WhenTheTableHasDifferentKeys_ExplainsTheFix()
    {
        var options = await dynalite.OptionsAsync();
        using var client = await dynalite.ClientAsync();
        await client.CreateTableAsync(new CreateTableRequest
        {
            TableName = options.Table,
            BillingMode = BillingMode.PAY_PER_REQUEST,
            AttributeDefinitions = [new("pk", ScalarAttributeType.S), new("at", ScalarAttributeType.N)],
            KeySchema = [new("pk", KeyType.HASH), new("at", KeyType.RANGE)],
        }, Cancel);
        using var ledger = SharedDynalite.Open(options);

        var misfit = await ledger.CheckAsync(CancellationToken.None);
        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => new OpenLedger(ledger, ledger).PutAsync(
            Batches.Create("edge", 1, [Batches.Sum("a", DateTimeOffset.UnixEpoch, 1)])));

        Assert.Equal(
            $"The table '{options.Table}' is not a usage ledger table: its keys are pk (HASH, S), at (RANGE, N) "
            + "instead of pk (HASH, S), sk (RANGE, S). Set Ledger:Dynamo:Table to another table, or delete this one.",
            misfit);
        Assert.Equal(misfit, failure.Message);
    }

    [Fact]
    public async Task Check_WhenTheTableIsMissingAndCreationIsDisabled_ReportsIt()
    {
        var options = await dynalite.OptionsAsync() with { CreateTable = false };
        using var ledger = SharedDynalite.Open(options);

        var misfit = await ledger.CheckAsync(CancellationToken.None);

        Assert.StartsWith($"The table '{options.Table}' does not exist.", misfit, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_WhenTheTableIsUnusable_Throws()
    {
        var options = await dynalite.OptionsAsync() with { CreateTable = false };
        using var ledger = SharedDynalite.Open(options);
        using var start = Start(ledger, new LedgerHealth(), options);

        await Assert.ThrowsAsync<UsageLedgerException>(() => start.StartAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Start_WhenTheStoreIsDown_RetriesInTheBackground()
    {
        var isDown = true;
        await using var proxy = await DynamoProxy.OpenAsync(
            (await dynalite.ServerAsync()).Endpoint,
            call => Volatile.Read(ref isDown) ? call.FailAsync(503, "ServiceUnavailable") : call.RelayAsync());
        var options = await dynalite.OptionsAsync() with { Endpoint = proxy.Endpoint, TriesMax = 1 };
        using var ledger = SharedDynalite.Open(options);
        var health = new LedgerHealth();
        using var start = Start(ledger, health, options);

        await start.StartAsync(CancellationToken.None);
        Assert.Contains("ServiceUnavailable", health.Unready, StringComparison.Ordinal);
        Volatile.Write(ref isDown, false);

        await Wait.UntilAsync(() => health.Unready is null, "the ledger is ready");
        await start.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task Start_WhenTheStoreIsDownAndThenRejectsTheCredentials_IsNotReady()
    {
        var status = 503;
        await using var proxy = await DynamoProxy.OpenAsync(
            (await dynalite.ServerAsync()).Endpoint,
            call => Volatile.Read(ref status) is not 200 and var code ? call.FailAsync(code, "No") : call.RelayAsync());
        var options = await dynalite.OptionsAsync() with { Endpoint = proxy.Endpoint, TriesMax = 1 };
        using var ledger = SharedDynalite.Open(options);
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var acceptance = new ProcessAcceptance(services.GetRequiredService<IMeterFactory>(), TimeProvider.System);
        using var check = new DynamoStartupCheck(
            ledger, new LedgerHealth(), Options.Create(options), TimeProvider.System,
            NullLogger<DynamoStartupCheck>.Instance, acceptance);

        await check.StartAsync(Cancel);
        Assert.Null(acceptance.NotReadyReason);
        Volatile.Write(ref status, 403);
        await Wait.UntilAsync(() => acceptance.NotReadyReason is not null, "the ledger rejects the process");
        Assert.Equal(["ledger"], acceptance.RejectedBy);
        Volatile.Write(ref status, 200);

        await Wait.UntilAsync(() => acceptance.NotReadyReason is null, "the ledger accepts the process");
        await check.StopAsync(Cancel);
    }

    [Fact]
    public async Task Start_WhenTheStoreHangs_ContinuesAfter30Seconds()
    {
        var resumed = new TaskCompletionSource();
        await using var proxy = await DynamoProxy.OpenAsync((await dynalite.ServerAsync()).Endpoint, async call =>
        {
            await resumed.Task.WaitAsync(call.Context.RequestAborted);
            await call.RelayAsync();
        });
        var options = await dynalite.OptionsAsync() with { Endpoint = proxy.Endpoint, TriesMax = 20 };
        using var ledger = SharedDynalite.Open(options);
        var (health, time) = (new LedgerHealth(), new FakeTimeProvider());
        using var check = new DynamoStartupCheck(
            ledger, health, Options.Create(options), time, NullLogger<DynamoStartupCheck>.Instance);

        var starting = check.StartAsync(Cancel);
        Assert.False(starting.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(30));
        await starting.WaitAsync(Wait.DefaultTimeout, Cancel);

        Assert.NotNull(health.Unready);
        resumed.SetResult();
        await Wait.UntilAsync(() => health.Unready is null, "the ledger is ready");
        await check.StopAsync(Cancel);
    }

    [Fact]
    public async Task Read_WhenAnItemHasAnUnknownFormat_NamesTheItem()
    {
        var options = await dynalite.OptionsAsync();
        using var ledger = SharedDynalite.Open(options);
        Assert.Null(await ledger.CheckAsync(CancellationToken.None));
        using var client = await dynalite.ClientAsync();
        await client.PutItemAsync(options.Table, new Dictionary<string, AttributeValue>
        {
            ["pk"] = new("u#a#19700101"),
            ["sk"] = new("0000#s#strange"),
        }, Cancel);

        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => new OpenLedger(ledger, ledger).ReadAsync(
            "a", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddMinutes(1)));

        Assert.Contains("0000#s#strange", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://user:secret@127.0.0.1:1")]
    [InlineData("ftp://127.0.0.1:1")]
    public void Options_WithAnInvalidEndpoint_FailValidation(string endpoint)
    {
        var options = new DynamoLedgerOptions { Endpoint = new Uri(endpoint) };

        var result = new SettingsValidator<DynamoLedgerOptions>().Validate(null, options);

        Assert.True(result.Failed);
        Assert.DoesNotContain("secret", result.FailureMessage, StringComparison.Ordinal);
    }

    private static string BuildResponse(string name, JsonObject what) =>
        new JsonObject { [name] = what }.ToJsonString();

    private static DynamoStartupCheck Start(DynamoLedger ledger, LedgerHealth health, DynamoLedgerOptions options) =>
        new(ledger, health, Options.Create(options), TimeProvider.System, NullLogger<DynamoStartupCheck>.Instance);
}
