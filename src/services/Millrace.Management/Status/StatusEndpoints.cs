using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Status;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Status;

/// <summary>The endpoints <c>/admin/v1/overview</c> and <c>/admin/v1/quarantine</c>.</summary>
internal sealed class StatusEndpoints(OverviewReader overviews, QuarantineRepository quarantine)
{
    public void Map(RouteTable routes)
    {
        var map = new OperationMap(routes, "/admin/v1", OverviewJson.Default);
        var viewer = AccessPolicy.Operator(OperatorRole.Viewer);
        map.Get("/overview", viewer, new("listRegionOverviews", "Get the status of each region")
        {
            Description = "Combines the reports that edges send every 10 seconds by default. An installation without "
                + "region records has one item.",
            Responses = [Response.Success(OverviewJson.Default.PageRegionOverview)],
            Parameters = Pages.Parameters(),
        }, ListOverviewsAsync);
        map.Get("/quarantine", viewer, new("listQuarantinedImages", "List quarantined images")
        {
            Description = "Returns the latest 100 images of each region, newest first. For a region that has stopped "
                + "reporting, the images are those of its last report.",
            Responses = [Response.Success(OverviewJson.Default.PageQuarantinedImage)],
            Parameters = Pages.Parameters(),
        }, ListQuarantinedAsync);
        map.Post("/quarantine/{id}:release", AccessPolicy.Operator(OperatorRole.Operator),
            new("releaseQuarantinedImage", "Release an image from quarantine")
            {
                Description = "Takes effect in each region when one of its edges next reports. The image is "
                    + "quarantined again if it causes further crashes.",
                Responses = [Response.Success(OverviewJson.Default.QuarantinedImage, StatusCodes.Status202Accepted)],
                Problems = [ProblemKinds.ResourceNotFound],
            }, ReleaseAsync);
    }

    private async Task<ApiResponse> ListOverviewsAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var all = await overviews.ReadAsync(call.RequestAborted);
        return ApiResponse.Json(
            Pages.Create(page.Value, all, each => each.Region ?? ""), OverviewJson.Default.PageRegionOverview);
    }

    private async Task<ApiResponse> ListQuarantinedAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var all = await quarantine.ListAsync(call.RequestAborted);
        return ApiResponse.Json(
            Pages.Create(page.Value, all, each => each.Id), OverviewJson.Default.PageQuarantinedImage);
    }

    private async Task<ApiResponse> ReleaseAsync(ApiRequest call)
    {
        var outcome = await quarantine.ReleaseAsync(call.Caller.Actor, call.GetRouteValue("id"), call.RequestAborted);
        return !outcome.IsSuccess
            ? ManagementErrors.ToProblem(outcome.Error)
            : ApiResponse.Json(
                outcome.Value, OverviewJson.Default.QuarantinedImage, status: StatusCodes.Status202Accepted);
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(Page<RegionOverview>))]
[JsonSerializable(typeof(Page<QuarantinedImage>))]
internal sealed partial class OverviewJson : JsonSerializerContext;
