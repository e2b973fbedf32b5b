using Millrace.Core.Objects;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http.Health;

public sealed class StoreIdentityTests
{
    [Fact]
    public async Task Read_WhenIdentityObjectWasDeleted_RestoresPreviousIdentity()
    {
        var store = new MemoryObjectStore();
        var (running, started) = (StoreIdentity.CreateUnread(), StoreIdentity.CreateUnread());
        await running.ReadAsync(store, Id(1), Cancel);

        await store.DeleteAsync(StoreIdentity.Key, Cancel);
        await running.ReadAsync(store, Id(2), Cancel);
        await started.ReadAsync(store, Id(3), Cancel);

        Assert.NotEqual(StoreIdentity.Unread, running.Text);
        Assert.Equal(running.Text, started.Text);
    }

    [Fact]
    public async Task Read_WhenStoreHasNewIdentity_KeepsReportedIdentity()
    {
        var store = new MemoryObjectStore();
        var (running, started) = (StoreIdentity.CreateUnread(), StoreIdentity.CreateUnread());
        await running.ReadAsync(store, Id(4), Cancel);
        var told = running.Text;

        await store.DeleteAsync(StoreIdentity.Key, Cancel);
        await started.ReadAsync(store, Id(5), Cancel);
        await running.ReadAsync(store, Id(6), Cancel);

        Assert.Equal(told, running.Text);
        Assert.NotEqual(told, started.Text);
    }

    private static Guid Id(int number) => new(number, 0, 0, new byte[8]);
}
