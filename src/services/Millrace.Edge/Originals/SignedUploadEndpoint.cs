using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>/v1/signed-uploads?token=…</c>, which accepts a file as the body, in a form or by tus.</summary>
internal sealed class SignedUploadEndpoint(UploadAuthorizer authorizer, OriginalUploader uploader, TusEndpoint tus)
{
    public const string Path = "/v1/signed-uploads";

    /// <summary>Adds the path's middleware. Call this before adding the CORS policy of the other routes.</summary>
    public static void Use(WebApplication app) => app.UseWhen(
        context => context.Request.Path == Path, branch => branch.UseCors(AllowAllPages).Use(TusErrors.HandleAsync));

    public void Map(ApiRoutes api)
    {
        api.Map("PUT", Path, OriginalOperations.PutSigned, UploadAsync).AllowAnonymous();
        api.Map("POST", Path, TusOperations.Post, PostAsync).AllowAnonymous();
        api.Map("OPTIONS", Path, TusOperations.Options, tus.HandleAsync).AllowAnonymous();
        api.Map("HEAD", Path, TusOperations.Head, tus.HandleAsync).AllowAnonymous();
        api.Map("PATCH", Path, TusOperations.Patch, tus.HandleAsync).AllowAnonymous();
        api.Map("DELETE", Path, TusOperations.Delete, DeleteAsync).AllowAnonymous();
    }

    // Signed upload URLs rely on no cookies or other ambient credentials.
    private static void AllowAllPages(CorsPolicyBuilder policy) => policy.AllowAnyOrigin().AllowAnyHeader()
        .WithMethods(HttpMethods.Put, HttpMethods.Post, HttpMethods.Head, HttpMethods.Patch, HttpMethods.Delete)
        .WithExposedHeaders(["ETag", "Retry-After", ProblemWriter.JobHeader, .. TusHeaders.Exposed])
        .SetPreflightMaxAge(TimeSpan.FromHours(1));

    // FilePond's undo sends such a request.
    private Task<ApiResponse> DeleteAsync(ApiRequest call)
    {
        if (call.Http.Query.ContainsKey(TusEndpoint.UploadName)) return tus.HandleAsync(call);
        call.Context.Response.Headers.Allow = "PUT, POST, OPTIONS";
        return Task.FromResult<ApiResponse>(new Problem(
            ProblemKinds.MethodNotAllowed,
            "An upload URL cannot delete a file. Your server can, with DELETE /v1/originals/PATH and its API key."));
    }

    private Task<ApiResponse> PostAsync(ApiRequest call) =>
        call.Http.Headers.ContainsKey(TusHeaders.Resumable) ? tus.HandleAsync(call) : UploadAsync(call);

    private async Task<ApiResponse> UploadAsync(ApiRequest call)
    {
        var grant = await authorizer.AuthorizeAsync(call, mayHaveExpired: false);
        if (!grant.IsSuccess) return grant.Error;
        var conditions = OriginalRequest.ReadConditions(call.Http.Headers);
        if (!conditions.IsSuccess) return conditions.Error;
        return OriginalResponse.From(await uploader.UploadAsync(call, grant.Value.ToOrder(conditions.Value)));
    }
}
