using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery.Purges;
using Millrace.Edge.Http.Callers;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Adds stored originals to an edge.</summary>
public static class OriginalsComposition
{
    /// <summary>
    /// Registers the services. Requires <c>AddEdgeJobs</c>. A registered
    /// <see cref="SharedOriginalsStore"/> is used in addition to the edge's object store.
    /// </summary>
    public static IServiceCollection AddEdgeOriginals(this IServiceCollection services)
    {
        services.AddSingleton<OriginalLibraries>().AddSingleton<OriginalUploader>().AddSingleton<UploadTokens>();
        services.AddSingleton<OriginalEndpoint>().AddSingleton<OriginalListEndpoint>().AddSingleton<OriginalWriter>();
        services.AddSingleton<SignUploadEndpoint>().AddSingleton<SignedUploadEndpoint>();
        services.AddSingleton<OriginalActions>().AddSingleton<OriginalActionsEndpoint>().AddSingleton<UploadCheck>();
        services.AddSingleton<TrashEndpoint>().AddSingleton<RestoreEndpoint>().AddSingleton<PreviewEndpoint>();
        services.AddSingleton<OriginalPurger>().AddSingleton<OriginalSweepService>();
        services.AddHostedService(provider => provider.GetRequiredService<OriginalPurger>());
        services.AddHostedService(provider => provider.GetRequiredService<OriginalSweepService>());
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
        var (list, sign, signed) = (
            services.GetRequiredService<OriginalListEndpoint>(), services.GetRequiredService<SignUploadEndpoint>(),
            services.GetRequiredService<SignedUploadEndpoint>());
        routes.Map("GET HEAD", OriginalRequest.Path, OriginalOperations.ListOriginals, list.HandleAsync)
            .Requires(KeyScopes.OriginalsRead);
        routes.Map("GET", one, OriginalOperations.Get, original.GetAsync).Requires(KeyScopes.OriginalsRead);
        var preview = services.GetRequiredService<PreviewEndpoint>();
        routes.Map("GET", OriginalRequest.Path + ":preview", OriginalOperations.Preview, preview.HandleAsync)
            .Requires(KeyScopes.OriginalsRead);

        // Conditional writes and deletions need the ETag.
        routes.Map("HEAD", one, OriginalOperations.Head, original.GetAsync).Requires(KeyScopes.Originals);
        routes.Map("PUT", one, OriginalOperations.Put, original.PutAsync).Requires(KeyScopes.OriginalsWrite);
        routes.Map("DELETE", one, OriginalOperations.Delete, original.DeleteAsync).Requires(KeyScopes.OriginalsDelete);
        routes.Map("POST", SignUploadEndpoint.Path, OriginalOperations.Sign, sign.HandleAsync)
            .Requires(KeyScopes.OriginalsWrite);
        routes.Map("PUT", SignedUploadEndpoint.Path, OriginalOperations.PutSigned, signed.HandleAsync).AllowAnonymous();
        MapActions(routes, services.GetRequiredService<OriginalActionsEndpoint>());
        MapTrash(routes, services.GetRequiredService<TrashEndpoint>(), services.GetRequiredService<RestoreEndpoint>());
    }

    private static void MapActions(IEndpointRouteBuilder routes, OriginalActionsEndpoint actions)
    {
        routes.Map("POST", OriginalRequest.Path + ":copy", OriginalOperations.Copy, actions.CopyAsync)
            .Requires(KeyScopes.OriginalsWrite);
        routes.Map("POST", OriginalRequest.Path + ":move", OriginalOperations.Move, actions.MoveAsync)
            .Requires(KeyScopes.OriginalsWrite);
        routes.Map(
            "POST", OriginalRequest.Path + ":delete-prefix", OriginalOperations.DeletePrefix, actions.DeletePrefixAsync)
            .Requires(KeyScopes.OriginalsDelete);
        routes.Map(
            "POST", OriginalRequest.Path + ":set-focal-point", OriginalOperations.SetFocalPoint,
            actions.SetFocalPointAsync).Requires(KeyScopes.OriginalsWrite);
    }

    private static void MapTrash(IEndpointRouteBuilder routes, TrashEndpoint trash, RestoreEndpoint restore)
    {
        const string path = OriginalRequest.Path;
        routes.Map("GET HEAD", path + ":trash", TrashOperations.ListTrash, trash.ListAsync)
            .Requires(KeyScopes.OriginalsRead);
        routes.Map("POST", path + ":restore", TrashOperations.Restore, restore.RestoreAsync)
            .Requires(KeyScopes.OriginalsWrite);
        routes.Map("POST", path + ":restore-prefix", TrashOperations.RestorePrefix, restore.RestorePrefixAsync)
            .Requires(KeyScopes.OriginalsWrite);
        routes.Map("POST", path + ":empty-trash", TrashOperations.Empty, trash.EmptyAsync)
            .Requires(KeyScopes.OriginalsDelete);

        // A shorter period deletes entries.
        routes.Map("POST", path + ":configure-trash", TrashOperations.Configure, trash.ConfigureAsync)
            .Requires(KeyScopes.OriginalsDelete);
    }
}
