using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Jobs;

namespace Millrace.Edge.Erasure;

/// <summary>Adds the erasure of originals and jobs to an edge.</summary>
public static class ErasureComposition
{
    private static Response[] Responses =>
    [
        new(200, "The erasure is complete.", typeof(ErasureDto)),
        new(202, "The erasure is not complete yet. Repeat the request.", typeof(ErasureDto)),
    ];

    private static Operation EraseOriginals => new(
        "eraseOriginals", "Permanently remove originals, with their trash, cached results, jobs and upload URLs",
        Responses)
    {
        Problems = [ProblemKinds.BadRequest, ProblemKinds.BadParameter, ProblemKinds.StoreUnavailable],
    };

    private static Operation EraseJob => new("eraseJob", "Permanently remove a job with its images", Responses)
    {
        Parameters = JobOperations.Cancel.Parameters,
        Problems = [ProblemKinds.JobNotFound, ProblemKinds.StoreUnavailable],
    };

    /// <summary>Registers the services. Requires <c>AddEdgeOriginals</c>.</summary>
    public static IServiceCollection AddEdgeErasure(this IServiceCollection services)
    {
        services.AddSingleton<CacheEraser>().AddSingleton<PurgeReceipts>();
        services.AddSingleton<Erasers>().AddSingleton<EraseEndpoint>();
        return services.AddHostedService(provider => provider.GetRequiredService<PurgeReceipts>());
    }

    /// <summary>Maps the endpoints if stored originals are enabled.</summary>
    internal static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<EraseEndpoint>() is not { } erase) return;
        new ApiRoutes(routes, ApiCall.Originals)
            .Post<EraseOriginalsRequest>("/v1/originals:erase", EraseOriginals, erase.EraseOriginalsAsync)
            .Requires(KeyScopes.OriginalsDelete);
        new ApiRoutes(routes, ApiCall.Cancel)
            .Map("POST", JobResponse.Path + "/{id}:erase", EraseJob, erase.EraseJobAsync)
            .Requires(KeyScopes.Jobs);
    }
}
