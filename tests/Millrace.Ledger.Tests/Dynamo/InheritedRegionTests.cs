using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Engines.Dynalite;
using Millrace.Ledger.Dynamo;
using Millrace.Testing;

namespace Millrace.Ledger.Tests.Dynamo;

/// <summary>Tests startup with a region from the environment. Dynalite ignores the region of other tests.</summary>
[Trait("Suite", "engines")]
public sealed class InheritedRegionTests(SharedDynalite dynalite) : IAsyncLifetime
{
    private readonly MemoryObjectStore _store = new(TimeProvider.System);
    private DynamoLedgerOptions _options = null!;

    public async ValueTask InitializeAsync()
    {
        _options = await dynalite.OptionsAsync();
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", DynaliteServer.AccessKey);
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", DynaliteServer.SecretKey);
    }

    public ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("AWS_REGION", null);
        Environment.SetEnvironmentVariable("AWS_DEFAULT_REGION", null);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("AWS_REGION")]
    [InlineData("AWS_DEFAULT_REGION")]
    public async Task Start_WithUsageButNoTable_NamesTheSetting(string variable)
    {
        Environment.SetEnvironmentVariable(variable, "eu-west-3");
        AddUsage();

        var error = await Assert.ThrowsAsync<UsageLedgerException>(() => StartAsync(region: null));

        Assert.Contains("Ledger:Dynamo:Region", error.Message, StringComparison.Ordinal);
        Assert.False(await HasTableAsync());
    }

    [Theory]
    [InlineData("eu-west-3", null, false)]
    [InlineData("eu-west-3", "eu-west-3", true)]
    [InlineData("us-east-1", null, true)]
    public async Task Start_WhenNoHistoryCanBeElsewhere_CreatesTheTable(string inherited, string? region, bool hasUsage)
    {
        Environment.SetEnvironmentVariable("AWS_REGION", inherited);
        if (hasUsage) AddUsage();

        await StartAsync(region);

        Assert.True(await HasTableAsync());
        AddUsage();
        Assert.Null(await StartAsync(region: null));
    }

    [Fact]
    public async Task Start_WhileTheObjectStoreIsDown_PostponesTheDecision()
    {
        Environment.SetEnvironmentVariable("AWS_REGION", "eu-west-3");
        _store.Failure = new(0, Happens: false, Lasts: true);

        Assert.NotNull(await StartAsync(region: null));

        Assert.False(await HasTableAsync());
    }

    private void AddUsage() => _store.Set(UsageKeys.Segment("eu", DateTimeOffset.UnixEpoch, "edge", 1, 1, 1), [1]);

    private async Task<bool> HasTableAsync()
    {
        using var ledger = SharedDynalite.Open(_options with { CreateTable = false });
        return await ledger.CheckAsync(Cancel) is null;
    }

    /// <summary>Starts and stops a host, and returns the reason why its ledger was not ready, if any.</summary>
    private async Task<string?> StartAsync(string? region)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Ledger:Dynamo:Endpoint"] = _options.Endpoint!.AbsoluteUri,
            ["Ledger:Dynamo:Table"] = _options.Table,
            ["Ledger:Dynamo:Region"] = region,
            ["Ledger:Dynamo:ProbeInterval"] = "00:00:00.020",
        });
        builder.Services.AddSingleton<IObjectStore>(_store).AddDynamoLedger();
        using var host = builder.Build();
        await host.StartAsync(Cancel);
        await host.StopAsync(Cancel);
        return host.Services.GetRequiredService<LedgerHealth>().Unready;
    }
}
