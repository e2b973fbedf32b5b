using Microsoft.Extensions.Options;
using Millrace.Billing.Exporting;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Sealing;

public sealed class SharedWorkFolderTests : IDisposable
{
    private static readonly DateTimeOffset Eight = BillingFixture.At("2026-11-25T08:00:00Z");
    private readonly BillingFixture _billing = new();

    public void Dispose() => _billing.Dispose();

    [Fact]
    public async Task Seal_WhileAnotherCommandUsesTheWorkFolder_StoresItsOwnTotals()
    {
        _billing.Time.SetUtcNow(Eight.AddHours(1.5));
        var store = CreateStore(records: 7);
        using var first = _billing.CreateService();
        var otherStore = CreateStore(records: 2);
        using var second = _billing.CreateService();
        BillingReport? interruption = null;
        store.OnPut = async _ => interruption ??= await second.SealAsync(null, Cancel);

        await first.SealAsync(null, Cancel);

        Assert.Equal(7, await SumSealedAsync(store));
        Assert.Equal(2, await SumSealedAsync(otherStore));
    }

    [Fact]
    public async Task Commands_OneAfterAnother_LeaveNoAdditionalFiles()
    {
        await RunAndCountFilesAsync();

        Assert.Equal(await RunAndCountFilesAsync(), await RunAndCountFilesAsync());
    }

    private async Task<int> RunAndCountFilesAsync()
    {
        using (var service = _billing.CreateService()) await service.SealAsync(null, Cancel);
        return Directory.GetFileSystemEntries(_billing.Options.WorkFolder!, "*", SearchOption.AllDirectories).Length;
    }

    private MemoryObjectStore CreateStore(int records)
    {
        _billing.Store = new();
        new TestRecorder("edge-1", Eight).Records("acme", Eight, TimeSpan.FromMinutes(50), records)
            .ShipAndCheckpoint(_billing.Store, Eight.AddHours(1));
        return _billing.Store;
    }

    private async Task<long> SumSealedAsync(MemoryObjectStore store)
    {
        var rows = new SealedHours(store, Options.Create(_billing.Options))
            .ReadRowsAsync(null, Eight, Eight.AddHours(1), Cancel);
        return await rows.Select(row => row.Sum.Answers).SumAsync(Cancel);
    }
}
