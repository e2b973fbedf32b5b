using Millrace.Contracts.Objects;
using Millrace.Core.Objects;

namespace Millrace.Storage.Tests.S3;

/// <summary>
/// Injects faults into a real store. Acknowledged objects must survive, and failures must be reported.
/// </summary>
[Trait("Suite", "engines")]
public sealed class SwiftFaultTests(SharedSwift swift) : IAsyncLifetime
{
    private const int Objects = 4;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await (await swift.ClusterAsync()).RecoverAsync();

    [Fact]
    public async Task Operations_WhileStorageNodeIsDown_Succeed()
    {
        var node = (await swift.ClusterAsync()).Nodes[1];
        using var store = swift.Open(await swift.OptionsAsync());
        await PutAllAsync(store, "before");

        await node.KillAsync();
        try
        {
            await CheckAllAsync(store, "before");
            await PutAllAsync(store, "during");
            await CheckAllAsync(store, "during");
        }
        finally
        {
            await node.StartAsync(TestContext.Current.CancellationToken);
        }

        await CheckAllAsync(store, "during");
    }

    [Fact]
    public async Task Operations_WhileStorageNodeHangs_Succeed()
    {
        var node = (await swift.ClusterAsync()).Nodes[2];
        using var store = swift.Open(await swift.OptionsAsync());
        await PutAllAsync(store, "before");

        node.Pause();
        try
        {
            await CheckAllAsync(store, "before");
            await PutAllAsync(store, "during");
            await CheckAllAsync(store, "during");
        }
        finally
        {
            node.Resume();
        }

        await CheckAllAsync(store, "during");
    }

    [Fact]
    public async Task Operations_WhileProxyIsDown_FailOrRetryUntilRestart()
    {
        var proxy = (await swift.ClusterAsync()).Proxy;
        var options = await swift.OptionsAsync();
        using var impatient = swift.Open(options with { TriesMax = 1 });
        using var patient = swift.Open(options with { TriesMax = 10, RetryDelay = TimeSpan.FromSeconds(0.2) });
        await PutAllAsync(impatient, "before");
        await patient.CheckAsync(CancellationToken.None);

        await proxy.KillAsync();
        var failure = await Assert.ThrowsAsync<ObjectStoreException>(() => impatient.PutAsync("during", "lost"));
        var waits = patient.PutAsync("waits", "text");
        await proxy.StartAsync(TestContext.Current.CancellationToken);

        Assert.Equal(ObjectStoreFault.Unavailable, failure.Fault);
        Assert.Equal(PutOutcome.Stored, await waits);
        Assert.Null(await impatient.GetAsync("during"));
        await CheckAllAsync(impatient, "before");
    }

    private static Task PutAllAsync(IObjectStore store, string name) => Task.WhenAll(
        Enumerable.Range(0, Objects).Select(async i =>
            Assert.Equal(PutOutcome.Stored, await store.PutAsync($"{name}/{i}", $"{name} {i}"))));

    // Listings are not checked. After a node outage, Swift can omit new objects until replication catches up.
    private static Task CheckAllAsync(IObjectStore store, string name) => Task.WhenAll(
        Enumerable.Range(0, Objects).Select(async i =>
        {
            Assert.Equal($"{name} {i}", await store.GetAsync($"{name}/{i}"));
            Assert.Equal(PutOutcome.Exists, await store.PutAsync($"{name}/{i}", "another"));
        }));
}
