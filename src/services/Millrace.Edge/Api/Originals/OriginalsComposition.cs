using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Delivery.Purges;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Serving;

namespace Millrace.Edge.Api.Originals;

/// <summary>Adds stored originals to an edge.</summary>
public static class OriginalsComposition
{
    /// <summary>
    /// Registers the services. Requires <see cref="JobsComposition.AddEdgeJobs"/>. A registered
    /// <see cref="SharedOriginalsStore"/> is used in addition to the edge's object store.
    /// </summary>
    public static IServiceCollection AddEdgeOriginals(this IServiceCollection services)
    {
        services.AddSingleton<OriginalLibraries>().AddSingleton<OriginalUploader>().AddSingleton<UploadTokens>();
        services.AddSingleton<OriginalEndpoint>().AddSingleton<OriginalListEndpoint>().AddSingleton<OriginalWriter>();
        services.AddSingleton<SignUploadEndpoint>().AddSingleton<SignedUploadEndpoint>();
        services.AddSingleton<OriginalPurger>().AddSingleton<OriginalSweepService>();
        services.AddHostedService(provider => provider.GetRequiredService<OriginalPurger>());
        services.AddHostedService(provider => provider.GetRequiredService<OriginalSweepService>());
        services.Configure<OpenApiOptions>("v1", document => document.AddDocumentTransformer<OriginalsDescription>());
        return services;
    }

    /// <summary>
    /// Lets pages of every origin use signed upload URLs, which rely on no cookies or other ambient credentials. Call
    /// this before adding the CORS policy of the other routes.
    /// </summary>
    internal static void UseUploadCors(WebApplication app) => app.UseWhen(
        context => context.Request.Path == SignedUploadEndpoint.Path,
        branch => branch.UseCors(policy => policy.AllowAnyOrigin().AllowAnyHeader().WithMethods(HttpMethods.Put)
            .WithExposedHeaders("ETag", "Retry-After", ProblemWriter.JobHeader)
            .SetPreflightMaxAge(TimeSpan.FromHours(1))));

    /// <summary>Maps the endpoints if stored originals are enabled.</summary>
    internal static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<OriginalEndpoint>() is not { } original) return;
        const string one = OriginalRequest.Path + "/{**path}";
        string[] reading = [HttpMethods.Get, HttpMethods.Head];
        var list = services.GetRequiredService<OriginalListEndpoint>();
        routes.MapMethods(OriginalRequest.Path, reading, list.HandleAsync)
            .Requires(KeyScopes.OriginalsRead).AcceptsQuery("prefix", "limit", "cursor");
        routes.MapGet(one, original.GetAsync).Requires(KeyScopes.OriginalsRead);

        // Conditional writes and deletions need the ETag.
        routes.MapMethods(one, [HttpMethods.Head], original.GetAsync).Requires(KeyScopes.Originals);
        routes.MapPut(one, original.PutAsync)
            .Requires(KeyScopes.OriginalsWrite).AcceptsQuery(UploadRules.RemoveLocationName);
        routes.MapDelete(one, original.DeleteAsync).Requires(KeyScopes.OriginalsDelete);
        routes.MapPost(SignUploadEndpoint.Path, services.GetRequiredService<SignUploadEndpoint>().HandleAsync)
            .Requires(KeyScopes.OriginalsWrite);
        routes.MapPut(SignedUploadEndpoint.Path, services.GetRequiredService<SignedUploadEndpoint>().HandleAsync)
            .AllowAnonymous().AcceptsQuery(SignedUploadEndpoint.Token);
    }
}
