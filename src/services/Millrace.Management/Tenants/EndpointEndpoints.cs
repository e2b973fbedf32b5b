using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Tenants;

/// <summary>
/// The API for managing a tenant's webhook endpoints. Signing secrets are generated here and returned only once.
/// </summary>
internal sealed class EndpointEndpoints(ExtrasRepository extras)
{
    private const int SecretBytes = 32;

    public void Map(RouteTable routes, TenantAddress at)
    {
        var map = new OperationMap(routes, at.Prefix + "/endpoints", TenantJson.Default);
        map.Get("", at.Read, new(at.Name("list", "Endpoints"), "List webhook endpoints")
        {
            Answer = TenantJson.Default.PageEndpointForm,
            IsList = true,
            LimitDefault = Call.LimitMax,
            Problems = [ProblemKinds.ThingNotFound],
        }, ListAsync);
        map.Put<EndpointBody>("/{endpoint}", at.Write, new(
            at.Name("put", "Endpoint"), "Create or update a webhook endpoint")
        {
            Description = "For a new endpoint, the response includes the signing secret. An update does not change "
                + "the secrets.",
            Answer = TenantJson.Default.EndpointForm,
            Problems = [ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
        }, PutAsync);
        map.Post("/{endpoint}:rotate", at.Write, new(
            at.Name("rotate", "Endpoint"), "Rotate the signing secret of a webhook endpoint")
        {
            Description = "Generates a new secret. Webhooks are then signed with both the new secret and the previous "
                + "one. Any older secret is removed.",
            Answer = TenantJson.Default.EndpointForm,
            Problems = [ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
        }, RotateAsync);
        map.Delete("/{endpoint}", at.Write, new(at.Name("delete", "Endpoint"), "Delete a webhook endpoint")
        {
            Status = StatusCodes.Status204NoContent,
            Problems = [ProblemKinds.ThingNotFound],
        }, DeleteAsync);
    }

    private async Task<Answer> ListAsync(Call call)
    {
        if (call.ReadPage(out var page, Call.LimitMax) is { } problem) return problem;
        var found = await extras.FindAsync(call.Tenant, call.Gone);
        return found.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Of(
            Pages.Of(page, [.. found.Value!.Endpoints.Select(EndpointForm.Of)], endpoint => endpoint.Name),
            TenantJson.Default.PageEndpointForm);
    }

    private Task<Answer> PutAsync(Call call, EndpointBody body)
    {
        var name = call.Part("endpoint");
        var fresh = Secret();
        return SetAsync(call, name, fresh, before => new TenantEndpoint(
            name, body.Url, body.Types, before?.Secrets ?? [fresh]));
    }

    private Task<Answer> RotateAsync(Call call)
    {
        var fresh = Secret();
        return SetAsync(call, call.Part("endpoint"), fresh, before => before is null
            ? Refusal.NotFound("webhook endpoint")
            : before with { Secrets = [fresh, before.Secrets[0]] });
    }

    private async Task<Answer> DeleteAsync(Call call)
    {
        var name = call.Part("endpoint");
        var outcome = await extras.ChangeAsync(
            call.Caller.Actor, call.Tenant,
            before => before with { Endpoints = [.. before.Endpoints.Where(each => each.Name != name)] },
            null, call.Gone);
        return outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Nothing;
    }

    // The edit may be retried. The result of the last attempt is the stored value.
    private async Task<Answer> SetAsync(
        Call call, string name, string fresh, Func<TenantEndpoint?, Outcome<TenantEndpoint>> edit)
    {
        TenantEndpoint? made = null;
        var outcome = await extras.ChangeAsync(
            call.Caller.Actor, call.Tenant,
            before =>
            {
                var edited = edit(before.Endpoints.FirstOrDefault(each => each.Name == name));
                if (edited.Refusal is { } refused) return refused;
                made = edited.Value!;
                return before with { Endpoints = [.. before.Endpoints.Where(each => each.Name != name), made] };
            },
            null, call.Gone);
        if (outcome.Refusal is { } refusal) return Refusals.Tell(refusal);
        var told = made!.Secrets.Contains(fresh) ? fresh : null;
        return Answer.Of(EndpointForm.Of(made, told), TenantJson.Default.EndpointForm);
    }

    private static string Secret() => "whsec_" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretBytes));
}
