using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Millrace.Imaging.Signing;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Tenants;

/// <summary>
/// The endpoints for a tenant's URL signing pairs. Pairs can be generated or imported, and several can be active at the
/// same time. Generated secrets are returned only once.
/// </summary>
internal sealed class SigningPairEndpoints(ExtrasRepository extras)
{
    private const int SecretBytes = 32;
    private const int IdBytes = 5;

    public void Map(RouteTable routes, TenantRoute at)
    {
        var map = new OperationMap(routes, at.Prefix + "/signing-pairs", TenantJson.Default);
        map.Get("", at.Read, new(at.GetOperationId("list", "SigningPairs"), "List URL signing pairs")
        {
            Responses = [Response.Success(TenantJson.Default.PagePairForm)],
            Parameters = Pages.Parameters(Pages.LimitMax),
            Problems = [ProblemKinds.ResourceNotFound],
        }, ListAsync);
        map.Post("", at.Write, new(at.GetOperationId("create", "SigningPair"), "Generate a URL signing pair")
        {
            Responses = [Response.Success(TenantJson.Default.NewPairForm, StatusCodes.Status201Created)],
            Problems = [ProblemKinds.BadField, ProblemKinds.ResourceNotFound, ProblemKinds.InvalidState],
        }, call => CreateAsync(call, at));
        map.Put<PairBody>(
            "/{pair}", at.Write, new(at.GetOperationId("put", "SigningPair"), "Import or update a URL signing pair")
            {
                Responses = [Response.Success(TenantJson.Default.PairForm)],
                Problems = [ProblemKinds.ResourceNotFound, ProblemKinds.InvalidState],
            }, PutAsync);
        map.Delete("/{pair}", at.Write, new(at.GetOperationId("delete", "SigningPair"), "Delete a URL signing pair")
        {
            Description = "URLs signed with this pair are no longer accepted. This operation is idempotent.",
            Responses = [Response.NoContent],
            Problems = [ProblemKinds.ResourceNotFound],
        }, DeleteAsync);
    }

    private async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call, Pages.LimitMax);
        if (!page.IsSuccess) return page.Error;
        var found = await extras.FindAsync(call.Tenant, call.RequestAborted);
        if (!found.IsSuccess) return ManagementErrors.ToProblem(found.Error);
        PairForm[] pairs = [.. found.Value.SigningPairs.Select(pair => new PairForm { Id = pair.Id })];
        return ApiResponse.Json(Pages.Create(page.Value, pairs, pair => pair.Id), TenantJson.Default.PagePairForm);
    }

    private async Task<ApiResponse> CreateAsync(ApiRequest call, TenantRoute at)
    {
        var pair = new UrlSigningPair(
            "pair-" + GenerateRandomHex(IdBytes), GenerateRandomHex(SecretBytes), GenerateRandomHex(SecretBytes));
        var outcome = await SetAsync(call, pair.Id, pair);
        return outcome.Error is { } refusal ? ManagementErrors.ToProblem(refusal) : ApiResponse.Json(
            new NewPairForm { Id = pair.Id, Key = pair.Key, Salt = pair.Salt }, TenantJson.Default.NewPairForm,
            status: StatusCodes.Status201Created, location: at.GetPath(call.Tenant, "/signing-pairs/" + pair.Id));
    }

    private async Task<ApiResponse> PutAsync(ApiRequest call, PairBody body)
    {
        var id = call.GetRouteValue("pair");
        var outcome = await SetAsync(call, id, new UrlSigningPair(id, body.Key, body.Salt));
        return outcome.Error is { } refusal
            ? ManagementErrors.ToProblem(refusal)
            : ApiResponse.Json(new PairForm { Id = id }, TenantJson.Default.PairForm);
    }

    private async Task<ApiResponse> DeleteAsync(ApiRequest call)
    {
        var outcome = await SetAsync(call, call.GetRouteValue("pair"), null);
        return outcome.Error is { } refusal ? ManagementErrors.ToProblem(refusal) : ApiResponse.NoContent;
    }

    private Task<Result<TenantView, ManagementError>> SetAsync(
        ApiRequest call, string id, UrlSigningPair? pair) => extras.UpdateAsync(
        call.Caller.Actor, call.Tenant,
        before =>
        {
            var pairs = before.SigningPairs.Where(each => each.Id != id);
            return before with { SigningPairs = pair is null ? [.. pairs] : [.. pairs, pair] };
        },
        null, call.RequestAborted);

    private static string GenerateRandomHex(int bytes) =>
        Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(bytes));
}
