using Millrace.Core.Objects;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Api.Webhooks;
using Millrace.Edge.Dispatch;
using Millrace.Worker;

namespace Millrace.Hosting.Roles;

/// <summary>Adds durable jobs to a role, where there is an object store to keep them in.</summary>
internal static class DurableJobs
{
    /// <summary>Adds jobs to an edge whose store is there, which checks that its workers have the same one.</summary>
    public static void AddToEdge(WebApplicationBuilder builder)
    {
        if (!ObjectStores.Add(builder)) return;
        builder.Services.AddEdgeJobs().AddEdgeWebhooks();
        AddNaming(builder.Services);
        builder.Services.AddWorkerStores();
    }

    /// <summary>Adds jobs to a worker whose store is there; one without says so to its edges.</summary>
    public static void AddToWorker(WebApplicationBuilder builder)
    {
        if (!ObjectStores.Add(builder))
        {
            builder.Services.AddSingleton(StoreIdentity.OfNone());
            return;
        }
        builder.Services.AddWorkerJobs();
        AddNaming(builder.Services);
    }

    private static void AddNaming(IServiceCollection services)
    {
        services.AddSingleton(StoreIdentity.OfStore());
        services.AddHostedService<StoreNaming>();
    }
}
