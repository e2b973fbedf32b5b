using Millrace.Core.Objects;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Api.Originals;
using Millrace.Edge.Api.Webhooks;
using Millrace.Edge.Dispatch;
using Millrace.Worker;

namespace Millrace.Hosting.Roles;

/// <summary>Adds durable job support to a role if an object store is configured.</summary>
internal static class DurableJobs
{
    /// <summary>Adds job support to an edge, including the check that its workers use the same object store.</summary>
    public static void AddToEdge(WebApplicationBuilder builder)
    {
        if (!ObjectStores.Add(builder)) return;
        builder.Services.AddEdgeJobs().AddEdgeWebhooks().AddEdgeOriginals();
        SharedOriginals.Add(builder.Services, builder.Configuration);
        builder.Services.AddHostedService<HiddenOriginalsCheck>();
        AddStoreIdentity(builder.Services);
        builder.Services.AddWorkerStores();
    }

    /// <summary>
    /// Adds job support to a worker. A worker that has no object store notifies the edges that it cannot process jobs.
    /// </summary>
    public static void AddToWorker(WebApplicationBuilder builder)
    {
        if (!ObjectStores.Add(builder))
        {
            builder.Services.AddSingleton(StoreIdentity.CreateNone());
            return;
        }
        builder.Services.AddWorkerJobs();
        AddStoreIdentity(builder.Services);
    }

    /// <summary>Gives the store an ID, by which workers and billing recognize it under any URL.</summary>
    public static void AddStoreIdentity(IServiceCollection services)
    {
        services.AddSingleton(StoreIdentity.CreateUnread());
        services.AddHostedService<StoreIdentityRefresher>();
    }
}
