using Millrace.Core.Objects;
using Millrace.Edge.Http.Health;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http.Health;

public sealed class WorkerStoresTests
{
    private const string EdgeStoreId = "0af7651916cd43dd8448eb211c80319c";

    [Theory]
    [InlineData("none", false)]
    [InlineData("same", false, EdgeStoreId, EdgeStoreId)]
    [InlineData("unverified", false, EdgeStoreId, null)]
    [InlineData("unverified", false, StoreIdentity.Unread)]
    [InlineData("differs", false, EdgeStoreId, "4567")]
    [InlineData("differs", false, null, StoreIdentity.None)]
    [InlineData("differs", true, "4567", StoreIdentity.None)]
    public async Task State_DependsOnStoresReportedByWorkers(
        string state, bool isRefused, params string?[] told)
    {
        var stores = new WorkerStores(await CreateEdgeIdentityAsync(), () => told);

        Assert.Equal(state, stores.State);
        Assert.Equal(isRefused, stores.MismatchError is not null);
    }

    [Fact]
    public void MismatchError_BeforeEdgesStoreIsRead_IsNull()
    {
        var stores = new WorkerStores(StoreIdentity.CreateUnread(), () => ["4567"]);

        Assert.Null(stores.MismatchError);
        Assert.Equal("unverified", stores.State);
    }

    [Fact]
    public async Task MismatchError_AfterTheStoreGotANewId_IsNull()
    {
        var identity = await CreateEdgeIdentityAsync();
        var (store, restarted) = (new MemoryObjectStore(), StoreIdentity.CreateUnread());
        await restarted.ReadAsync(store, new Guid(9, 9, 9, new byte[8]), TestContext.Current.CancellationToken);
        var stores = new WorkerStores(identity, () => [restarted.Latest]);
        Assert.NotNull(stores.MismatchError);

        await identity.ReadAsync(store, Guid.Empty, TestContext.Current.CancellationToken);

        Assert.Null(stores.MismatchError);
    }

    private static async Task<StoreIdentity> CreateEdgeIdentityAsync()
    {
        var identity = StoreIdentity.CreateUnread();
        await identity.ReadAsync(new MemoryObjectStore(), new Guid(EdgeStoreId), TestContext.Current.CancellationToken);
        return identity;
    }
}
