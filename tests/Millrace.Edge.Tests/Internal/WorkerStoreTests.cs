using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Membership;

namespace Millrace.Edge.Tests.Internal;

/// <summary>Tests an edge with durable jobs whose workers use a different object store.</summary>
public sealed class WorkerStoreTests
{
    [Fact]
    public async Task Submit_WhenNoWorkerUsesEdgesStore_IsRejectedAndNotStored()
    {
        var stores = WorkerStores.AllDiffer;
        await using var server = await JobServer.StartAsync(
            new JobServerParts { Services = services => services.AddSingleton<WorkerStoreCheck>(() => stores) });

        await (await server.SubmitAsync()).ProblemAsync(503, "store-unavailable");
        Assert.Empty(server.Parts.StoredKeys);

        stores = WorkerStores.SomeDiffer;
        Assert.Equal(System.Net.HttpStatusCode.Accepted, (await server.SubmitAsync()).StatusCode);
        using var service = JsonDocument.Parse(await server.Client.GetStringAsync("/v1/service", Cancel));
        Assert.Equal("differs", service.RootElement.GetProperty("workerStores").GetString());
    }
}
