using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Internal;

/// <summary>Tests an edge with durable jobs whose workers may use a different object store.</summary>
public sealed class WorkerStoreTests
{
    [Fact]
    public async Task Session_WhenWorkerUsesAnotherStore_IsLoggedAndReported()
    {
        var mine = await CreateEdgeIdentityAsync();
        await using var edge = await DispatchServer.StartAsync(
            services => services.AddSingleton(mine).AddWorkerStores());

        using var same = await FakeWorker.JoinAsync(edge, 1, "one", store: mine.Text);
        Assert.Equal("same", await StateAsync(edge));
        using var older = await FakeWorker.JoinAsync(edge, 2, "two");
        Assert.Equal("unverified", await StateAsync(edge));
        using var other = await FakeWorker.JoinAsync(edge, 3, "three", store: StoreIdentity.None);
        Assert.Equal("differs", await StateAsync(edge));

        Assert.Contains(edge.Log.All, line => line.Text.StartsWith("3047 Worker two", StringComparison.Ordinal));
        Assert.Contains(edge.Log.All, line => line.Text.StartsWith("3046 Worker three", StringComparison.Ordinal));
        Assert.DoesNotContain(edge.Log.All, line => line.Text.StartsWith("3046 Worker one", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Submit_WhenNoWorkerUsesEdgesStore_IsRejectedAndNotStored()
    {
        var mine = await CreateEdgeIdentityAsync();
        await using var server = await JobServer.StartAsync(
            new JobServerParts { Services = services => services.AddSingleton(mine).AddWorkerStores() });
        var worker = new WorkerIdentity("w", new Guid(1, 0, 0, new byte[8]), "kernel 1", 1);
        var fleet = server.App.Services.GetRequiredService<Fleet>();

        fleet.Join(worker with { Store = StoreIdentity.None }, () => { });
        await (await server.SubmitAsync()).ProblemAsync(503, "store-unavailable");
        Assert.Empty(server.Store.Keys);

        fleet.Join(worker with { Store = mine.Text }, () => { });
        Assert.Equal(System.Net.HttpStatusCode.Accepted, (await server.SubmitAsync()).StatusCode);
    }

    private static async Task<StoreIdentity> CreateEdgeIdentityAsync()
    {
        var identity = StoreIdentity.CreateUnread();
        await identity.ReadAsync(new MemoryObjectStore(), new Guid(5, 0, 0, new byte[8]), Cancel);
        return identity;
    }

    private static async Task<string?> StateAsync(DispatchServer edge)
    {
        using var service = JsonDocument.Parse(await edge.Client.GetStringAsync("/v1/service", Cancel));
        return service.RootElement.GetProperty("workerStores").GetString();
    }
}
