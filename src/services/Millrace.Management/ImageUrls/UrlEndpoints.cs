using Millrace.Core.Identity;
using Millrace.Management.Discovery;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Management.Tenants;
using Millrace.Urls.Inspection;

namespace Millrace.Management.ImageUrls;

/// <summary>The endpoints that sign and explain a tenant's image URLs.</summary>
/// <param name="edge">Read on first use, so that an invalid edge setting does not prevent startup.</param>
internal sealed class UrlEndpoints(
    TenantRepository tenants, ExtrasRepository extras, PublicUrls urls, Lazy<EdgeUrlSettings> edge, SiteTenant site,
    TimeProvider time)
{
    public void Map(RouteTable routes, TenantRoute at)
    {
        var map = new OperationMap(routes, at.Prefix, InspectionJson.Default);
        map.Post<SignUrlRequest>("/urls:sign", at.Write, new(at.GetOperationId("sign", "Url"), "Sign an image URL")
        {
            Description = "Builds a URL from a source and options, or takes an existing URL, and signs it with the "
                + "tenant's newest signing pair. A URL with an invalid option or a disallowed source is rejected.",
            Responses = [Response.Success(InspectionJson.Default.SignedUrl)],
            Problems = [ProblemKinds.ResourceNotFound, ProblemKinds.SigningPairMissing],
        }, (call, body) => RespondAsync(call, own => ToResponse(own.Sign(body))));
        map.Post<ExplainUrlRequest>(
            "/urls:explain", at.Read, new(at.GetOperationId("explain", "Url"), "Explain an image URL")
            {
                Description = "Checks each part of a URL with the tenant's signing pairs, presets, sources, host names "
                    + "and dialects. The response has status 200 even if the URL is invalid.",
                Responses = [Response.Success(InspectionJson.Default.ExplainedUrl)],
                Problems = [ProblemKinds.ResourceNotFound],
            }, (call, body) => RespondAsync(
                call, own => ApiResponse.Json(own.Explain(body.Url, time), InspectionJson.Default.ExplainedUrl)));
    }

    private async Task<ApiResponse> RespondAsync(ApiRequest call, Func<TenantUrls, ApiResponse> respond)
    {
        var tenant = await tenants.FindAsync(call.Tenant, call.RequestAborted);
        var settings = await extras.FindAsync(call.Tenant, call.RequestAborted);
        if ((tenant.Error ?? settings.Error) is { } error) return ManagementErrors.ToProblem(error);
        var (publicUrl, _) = await urls.FindAsync(call.Http, tenant.Value!.Regions);
        return respond(new(tenant.Value, settings.Value!, edge.Value, publicUrl, isSite: call.Tenant == site.Id));
    }

    private static ApiResponse ToResponse(SigningResult result) => result switch
    {
        SigningResult.Done done => ApiResponse.Json(done.Url, InspectionJson.Default.SignedUrl),
        SigningResult.Invalid invalid => new Problem(ProblemKinds.BadField, invalid.Reason),
        _ => Problem.Create(ProblemKinds.SigningPairMissing),
    };
}
