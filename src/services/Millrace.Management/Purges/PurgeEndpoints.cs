using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Purges;

/// <summary>The endpoint that purges a tenant's cached images in all regions.</summary>
internal sealed class PurgeEndpoints(PurgeRepository purges)
{
    public void Map(RouteTable routes, TenantRoute at) =>
        new OperationMap(routes, at.Prefix + "/purges", PurgeJson.Default).Post<PurgeBody>(
            "", at.Write, new(at.GetOperationId("create", "Purge"), "Purge cached images")
            {
                Description = "Removes converted images from the caches of all regions. Running edges usually apply "
                    + "the purge within a second, and other edges when they reconnect. CDNs are not affected.",
                Responses = [Response.Success(PurgeJson.Default.PurgeForm, StatusCodes.Status202Accepted)],
                Problems = at == TenantRoute.Account ? [ProblemKinds.TooManyPurges] : [ProblemKinds.ResourceNotFound],
            }, CreateAsync);

    private async Task<ApiResponse> CreateAsync(ApiRequest call, PurgeBody body)
    {
        var added = await purges.AddAsync(
            call.Caller.Actor, call.Tenant, body, isRateLimited: call.Caller.Operator is null, call.RequestAborted);
        if (added.Error is { Code: ManagementErrorCode.Limit })
        {
            return Problem.Create(ProblemKinds.TooManyPurges, added.Error.Message) with
            {
                RetryAfter = PurgeRepository.RateWindow,
            };
        }
        if (!added.IsSuccess) return ManagementErrors.ToProblem(added.Error);
        var purge = added.Value;
        var id = purge.Position.ToString(CultureInfo.InvariantCulture);
        return ApiResponse.Json(
            new PurgeForm { Id = id, Tenant = call.Tenant, CreatedAt = purge.At }, PurgeJson.Default.PurgeForm,
            status: StatusCodes.Status202Accepted);
    }
}
