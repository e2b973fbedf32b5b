using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Keys;

/// <summary>The endpoints through which operators and tenants manage API keys.</summary>
internal sealed class KeyEndpoints(KeyRepository keys)
{
    private const int OverlapSecondsMax = 90 * 24 * 60 * 60;
    private const int OverlapSecondsDefault = 24 * 60 * 60;

    public void Map(RouteTable routes, TenantAddress at)
    {
        var map = new OperationMap(routes, at.Prefix + "/keys", KeyJson.Default);
        map.Get("", at.Read, new(at.Name("list", "Keys"), "List API keys, including revoked keys")
        {
            Answer = KeyJson.Default.PageKeyForm,
            IsList = true,
        }, ListAsync);
        map.Post<KeyBody>("", at.Write, new(at.Name("create", "Key"), "Create an API key")
        {
            Answer = KeyJson.Default.NewKeyForm,
            Status = StatusCodes.Status201Created,
            Problems = [ProblemKinds.ThingNotFound, ProblemKinds.ScopeBeyond, ProblemKinds.NotNow,
                ProblemKinds.TooMany],
        }, (call, body) => CreateAsync(call, body, at));
        map.Post("/{key}:rotate", at.Write, new(at.Name("rotate", "Key"), "Rotate an API key")
        {
            Description = "Creates a replacement key. The old key remains valid for the overlap period, so that the "
                + "new key can be deployed without downtime.",
            Answer = KeyJson.Default.NewKeyForm,
            Status = StatusCodes.Status201Created,
            Query = new Dictionary<string, string>
            {
                ["overlapSeconds"] =
                    $"Seconds for which the old key remains valid. Range: 0 to {OverlapSecondsMax}. Default: 1 day.",
            },
            Problems = [ProblemKinds.BadField, ProblemKinds.ThingNotFound, ProblemKinds.ScopeBeyond,
                ProblemKinds.NotNow, ProblemKinds.TooMany],
        }, call => RotateAsync(call, at));
        map.Delete("/{key}", at.Write, new(at.Name("revoke", "Key"), "Revoke an API key")
        {
            Description = "Permanently disables the key on all edges within seconds. This operation is idempotent.",
            Status = StatusCodes.Status204NoContent,
            Problems = [ProblemKinds.ThingNotFound],
        }, RevokeAsync);
    }

    private async Task<Answer> ListAsync(Call call)
    {
        if (call.ReadPage(out var page) is { } problem) return problem;
        var all = await keys.ListAsync(call.Tenant, call.Gone);
        return Answer.Of(
            Pages.Of(page, [.. all.Select(KeyForm.Of)], key => key.Id), KeyJson.Default.PageKeyForm);
    }

    private async Task<Answer> CreateAsync(Call call, KeyBody body, TenantAddress at)
    {
        if (ScopeNames.Read(body.Scopes, out var scopes) is { } bad) return bad;
        if (IsBeyond(call, scopes)) return Problem.Of(ProblemKinds.ScopeBeyond);
        return Tell(call, at, await keys.CreateAsync(
            call.Caller.Actor, call.Tenant, new KeyRequest(body.Name, scopes, body.ExpiresAt), call.Gone));
    }

    private async Task<Answer> RotateAsync(Call call, TenantAddress at)
    {
        if (ReadOverlap(call, out var overlap) is { } bad) return bad;
        var key = call.Part("key");
        // Check scopes only for this tenant's keys, so that the response reveals nothing about other tenants' keys.
        var old = (await keys.ListAsync(call.Tenant, call.Gone)).FirstOrDefault(each => each.Id == key);
        if (old is not null && IsBeyond(call, old.Scopes)) return Problem.Of(ProblemKinds.ScopeBeyond);
        return Tell(call, at, await keys.RotateAsync(call.Caller.Actor, call.Tenant, key, overlap, call.Gone));
    }

    private async Task<Answer> RevokeAsync(Call call)
    {
        var outcome = await keys.RevokeAsync(call.Caller.Actor, call.Tenant, call.Part("key"), call.Gone);
        return outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Nothing;
    }

    private static bool IsBeyond(Call call, KeyScopes scopes) =>
        call.Caller.Key is { } own && (scopes & ~own.Scopes) != 0;

    private static Problem? ReadOverlap(Call call, out TimeSpan overlap)
    {
        overlap = TimeSpan.FromSeconds(OverlapSecondsDefault);
        if (call.Query("overlapSeconds") is not { } text) return null;
        var isTime = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            && seconds <= OverlapSecondsMax;
        overlap = TimeSpan.FromSeconds(seconds);
        return isTime
            ? null
            : FieldProblem.Of(
                "overlapSeconds", "expected an integer in the allowed range", $"0 to {OverlapSecondsMax}");
    }

    private static Answer Tell(Call call, TenantAddress at, Outcome<NewKey> outcome) =>
        outcome.Refusal is { } refusal
            ? Refusals.Tell(refusal)
            : Answer.Of(
                NewKeyForm.Of(outcome.Value!), KeyJson.Default.NewKeyForm, status: StatusCodes.Status201Created,
                location: at.Of(call.Tenant, "/keys/" + outcome.Value!.Key.Id));
}
