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
internal sealed class PairEndpoints(ExtrasRepository extras)
{
    private const int SecretBytes = 32;
    private const int IdBytes = 5;

    public void Map(RouteTable routes, TenantAddress at)
    {
        var map = new OperationMap(routes, at.Prefix + "/signing-pairs", TenantJson.Default);
        map.Get("", at.Read, new(at.Name("list", "SigningPairs"), "List URL signing pairs")
        {
            Answer = TenantJson.Default.PagePairForm,
            IsList = true,
            LimitDefault = Call.LimitMax,
            Problems = [ProblemKinds.ThingNotFound],
        }, ListAsync);
        map.Post("", at.Write, new(at.Name("create", "SigningPair"), "Generate a URL signing pair")
        {
            Answer = TenantJson.Default.NewPairForm,
            Status = StatusCodes.Status201Created,
            Problems = [ProblemKinds.BadField, ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
        }, call => CreateAsync(call, at));
        map.Put<PairBody>("/{pair}", at.Write, new(at.Name("put", "SigningPair"), "Import or update a URL signing pair")
        {
            Answer = TenantJson.Default.PairForm,
            Problems = [ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
        }, PutAsync);
        map.Delete("/{pair}", at.Write, new(at.Name("delete", "SigningPair"), "Delete a URL signing pair")
        {
            Description = "URLs signed with this pair are no longer accepted. This operation is idempotent.",
            Status = StatusCodes.Status204NoContent,
            Problems = [ProblemKinds.ThingNotFound],
        }, DeleteAsync);
    }

    private async Task<Answer> ListAsync(Call call)
    {
        if (call.ReadPage(out var page, Call.LimitMax) is { } problem) return problem;
        var found = await extras.FindAsync(call.Tenant, call.Gone);
        return found.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Of(
            Pages.Of(
                page, [.. found.Value!.SigningPairs.Select(pair => new PairForm { Id = pair.Id })], pair => pair.Id),
            TenantJson.Default.PagePairForm);
    }

    private async Task<Answer> CreateAsync(Call call, TenantAddress at)
    {
        var pair = new UrlSigningPair("pair-" + Random(IdBytes), Random(SecretBytes), Random(SecretBytes));
        var outcome = await SetAsync(call, pair.Id, pair);
        return outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Of(
            new NewPairForm { Id = pair.Id, Key = pair.Key, Salt = pair.Salt }, TenantJson.Default.NewPairForm,
            status: StatusCodes.Status201Created, location: at.Of(call.Tenant, "/signing-pairs/" + pair.Id));
    }

    private async Task<Answer> PutAsync(Call call, PairBody body)
    {
        var id = call.Part("pair");
        var outcome = await SetAsync(call, id, new UrlSigningPair(id, body.Key, body.Salt));
        return outcome.Refusal is { } refusal
            ? Refusals.Tell(refusal)
            : Answer.Of(new PairForm { Id = id }, TenantJson.Default.PairForm);
    }

    private async Task<Answer> DeleteAsync(Call call)
    {
        var outcome = await SetAsync(call, call.Part("pair"), null);
        return outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Nothing;
    }

    private Task<Outcome<TenantView>> SetAsync(Call call, string id, UrlSigningPair? pair) => extras.ChangeAsync(
        call.Caller.Actor, call.Tenant,
        before =>
        {
            var pairs = before.SigningPairs.Where(each => each.Id != id);
            return before with { SigningPairs = pair is null ? [.. pairs] : [.. pairs, pair] };
        },
        null, call.Gone);

    private static string Random(int bytes) => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(bytes));
}
