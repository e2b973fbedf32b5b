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
internal sealed class SigningPairEndpoints(ExtrasRepository extras, TimeProvider time)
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
        PairForm[] pairs = [.. found.Value.SigningPairs.Select(ToForm)];
        return ApiResponse.Json(Pages.Create(page.Value, pairs, pair => pair.Id), TenantJson.Default.PagePairForm);
    }

    private async Task<ApiResponse> CreateAsync(ApiRequest call, TenantRoute at)
    {
        var stored = await PutAsync(
            call, "pair-" + GenerateRandomHex(IdBytes), GenerateRandomHex(SecretBytes), GenerateRandomHex(SecretBytes));
        if (stored.Value is not { } pair) return ManagementErrors.ToProblem(stored.Error!);
        return ApiResponse.Json(
            new NewPairForm { Id = pair.Id, CreatedAt = pair.CreatedAt, Key = pair.Key, Salt = pair.Salt },
            TenantJson.Default.NewPairForm,
            status: StatusCodes.Status201Created, location: at.GetPath(call.Tenant, "/signing-pairs/" + pair.Id));
    }

    private async Task<ApiResponse> PutAsync(ApiRequest call, PairBody body)
    {
        var stored = await PutAsync(call, call.GetRouteValue("pair"), body.Key, body.Salt);
        return stored.IsSuccess
            ? ApiResponse.Json(ToForm(stored.Value), TenantJson.Default.PairForm)
            : ManagementErrors.ToProblem(stored.Error);
    }

    private async Task<ApiResponse> DeleteAsync(ApiRequest call)
    {
        var id = call.GetRouteValue("pair");
        var outcome = await UpdateAsync(call, pairs => pairs.Where(each => each.Id != id));
        return outcome.Error is { } refusal ? ManagementErrors.ToProblem(refusal) : ApiResponse.NoContent;
    }

    // A pair that is imported again keeps its date.
    private async Task<Result<UrlSigningPair, ManagementError>> PutAsync(
        ApiRequest call, string id, string key, string salt)
    {
        var created = new UrlSigningPair(id, key, salt) { CreatedAt = time.GetUtcNow() };
        var stored = created;
        var outcome = await UpdateAsync(call, pairs =>
        {
            stored = pairs.FirstOrDefault(each => (each.Id, each.Key, each.Salt) == (id, key, salt), created);
            return pairs.Where(each => each.Id != id).Append(stored);
        });
        return outcome.IsSuccess ? stored : outcome.Error;
    }

    private Task<Result<TenantView, ManagementError>> UpdateAsync(
        ApiRequest call, Func<IReadOnlyList<UrlSigningPair>, IEnumerable<UrlSigningPair>> edit) => extras.UpdateAsync(
            call.Caller.Actor, call.Tenant, before => before with { SigningPairs = [.. edit(before.SigningPairs)] },
            null, call.RequestAborted);

    private static PairForm ToForm(UrlSigningPair pair) => new() { Id = pair.Id, CreatedAt = pair.CreatedAt };

    private static string GenerateRandomHex(int bytes) =>
        Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(bytes));
}
