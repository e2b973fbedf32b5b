using Millrace.Billing.Sealing;
using Millrace.Billing.Tests.Regions;
using Millrace.Core.Usage;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Sealing;

/// <summary>Tests what readers of the usage ledger see after the journal of one of two edges is lost.</summary>
public sealed class LostEpochTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Eight = BillingFixture.At("2026-11-25T08:00:00Z");
    private static readonly DateTimeOffset LostAt = Eight.AddMinutes(20);
    private static readonly DateTimeOffset Now = Eight.AddHours(2);

    private readonly BillingFixture _billing = new();
    private readonly MemoryUsageLedger _ledger = new();
    private readonly TestRecorder _lost = new("edge-1", Eight);

    private DateTimeOffset? CompleteUntil => UsageFreshness.Compute(_ledger.Epochs, Now).CompleteUntil;

    public async ValueTask InitializeAsync()
    {
        _billing.Time.SetUtcNow(Now);
        _billing.Ledger = _ledger;
        var running = new TestRecorder("edge-2", Eight);
        running.WriteCheckpoint(_billing.Store, Now);
        await _ledger.PutEpochAsync(running.CreateCheckpoint(Now, ended: false), Cancel);
        _lost.Records("acme", Eight, TimeSpan.FromMinutes(10), 4).ShipAndCheckpoint(_billing.Store, LostAt);
        _lost.Records("acme", Eight.AddMinutes(10), TimeSpan.FromMinutes(10), 3);
        await _ledger.PutEpochAsync(_lost.CreateCheckpoint(LostAt, ended: false), Cancel);
    }

    public ValueTask DisposeAsync()
    {
        _billing.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task DeclareLost_EndsOnlyThatEpochInTheLedger()
    {
        await SealAsync();
        Assert.Equal(LostAt, CompleteUntil);

        var declared = await DeclareAsync();

        Assert.Empty(declared.Failures);
        Assert.Equal(Now, CompleteUntil);
        Assert.Equal(_lost.CreateCheckpoint(LostAt, ended: true), Assert.Single(_ledger.Epochs, one => one.HasEnded));
        Assert.Empty((await SealAsync()).Failures);
        Assert.Single((await DeclareAsync()).Failures);
    }

    [Fact]
    public async Task DeclareLost_WhenTheLedgerRejectsTheWrite_FailsAndCanBeRepeated()
    {
        _ledger.Failure = new(0, Happens: false, Lasts: true);
        Assert.Single((await DeclareAsync()).Failures);
        var seal = await SealAsync();
        Assert.Equal((1, 1), (seal.Sealing!.Hours, seal.Failures.Count));
        _ledger.Heal();

        var repeated = await DeclareAsync();

        Assert.Empty(repeated.Failures);
        Assert.Equal(Now, CompleteUntil);
    }

    // Releases up to 0.5 stored a declaration only in the object store.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Seal_AfterAnOlderDeclaration_EndsTheEpochUnlessItStillDelivers(bool stillDelivers)
    {
        using (var sealer = _billing.CreateSealer())
        {
            await new LossDeclarer(_billing.Store, sealer, _billing.Time).RunAsync(
                new LossDeclaration(_lost.Name, _lost.Epoch, null, "disk", "ann"), Cancel);
        }
        if (stillDelivers) await _ledger.PutEpochAsync(_lost.CreateCheckpoint(Now.AddMinutes(1), ended: false), Cancel);

        await SealAsync();

        Assert.Equal(!stillDelivers, _ledger.Epochs.Single(one => one.Recorder == _lost.Name).HasEnded);
    }

    [Fact]
    public async Task DeclareLost_InAnotherRegion_EndsTheEpochInThatRegionsLedger()
    {
        using var regions = new RegionsFixture();
        MemoryUsageLedger[] ledgers = [new(), new()];
        foreach (var (index, store) in new[] { regions.Eu, regions.Us }.Index())
        {
            regions.Records[index] = regions.Records[index] with { Ledger = ledgers[index] };
            var edge = RegionsFixture.Deliver(store, regions.Records[index].Name, 3);
            await ledgers[index].PutEpochAsync(edge.CreateCheckpoint(RegionsFixture.End, ended: false), Cancel);
        }
        var epoch = ledgers[1].Epochs[0].Epoch;

        var declared = await regions.RunAsync(
            service => service.DeclareLostAsync("us/edge-1", epoch, null, "disk", "ann", Cancel));

        Assert.Empty(declared.Failures);
        Assert.Equal([false, true], ledgers.Select(ledger => Assert.Single(ledger.Epochs).HasEnded));
    }

    private async Task<BillingReport> SealAsync()
    {
        using var service = _billing.CreateService();
        return await service.SealAsync(null, Cancel);
    }

    private async Task<BillingReport> DeclareAsync()
    {
        using var service = _billing.CreateService();
        return await service.DeclareLostAsync(_lost.Name, _lost.Epoch, null, "disk", "ann", Cancel);
    }
}
