using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Api.Requests;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>/v1/signed-uploads?token=…</c>, which accepts a file as the body, in a form or by tus.</summary>
internal sealed class SignedUploadEndpoint(UploadAuthorizer authorizer, OriginalUploader uploader, TusEndpoint tus)
{
    public const string Path = "/v1/signed-uploads";

    /// <summary>
    /// Lets pages of every origin use signed upload URLs, which rely on no cookies or other ambient credentials. Call
    /// this before adding the CORS policy of the other routes.
    /// </summary>
    public static void UseCors(WebApplication app) => app.UseWhen(
        context => context.Request.Path == Path,
        branch => branch.UseCors(policy => policy.AllowAnyOrigin().AllowAnyHeader()
            .WithMethods(HttpMethods.Put, HttpMethods.Post, HttpMethods.Head, HttpMethods.Patch, HttpMethods.Delete)
            .WithExposedHeaders(["ETag", "Retry-After", ProblemWriter.JobHeader, .. TusHeaders.Exposed])
            .SetPreflightMaxAge(TimeSpan.FromHours(1))));

    public void Map(ApiRoutes api)
    {
        api.Map("PUT", Path, OriginalOperations.PutSigned, UploadAsync).AllowAnonymous();
        api.Map("POST", Path, TusOperations.Post, PostAsync).AllowAnonymous();
        api.Map("OPTIONS", Path, TusOperations.Options, tus.HandleAsync).AllowAnonymous();
        api.Map("HEAD", Path, TusOperations.Head, tus.HandleAsync).AllowAnonymous();
        api.Map("PATCH", Path, TusOperations.Patch, tus.HandleAsync).AllowAnonymous();
        api.Map("DELETE", Path, TusOperations.Delete, tus.HandleAsync).AllowAnonymous();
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
