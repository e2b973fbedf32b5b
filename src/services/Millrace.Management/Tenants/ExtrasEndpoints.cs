using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Identity;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Tenants;

/// <summary>
/// The endpoints for a tenant's allowed sources, presets, host names and image URL settings. Each setting is read and
/// replaced as a whole.
/// </summary>
internal sealed class ExtrasEndpoints(ExtrasRepository extras, TenantRepository tenants)
{
    public void Map(RouteTable routes, TenantAddress at)
    {
        var map = new OperationMap(routes, at.Prefix, TenantJson.Default);
        map.Get("/sources", at.Read, Look(at, "Sources", "List allowed sources"), SourcesAsync);
        map.Put<SourcesForm>("/sources", at.Write, Put(at, "Sources", "Replace allowed sources"), PutSourcesAsync);
        map.Get("/presets", at.Read, Look(at, "Presets", "List presets"), PresetsAsync);
        map.Put<PresetsForm>("/presets", at.Write, Put(at, "Presets", "Replace presets"), PutPresetsAsync);
        map.Get("/pictures", at.Read, Look(at, "Pictures", "Get image URL settings"), PicturesAsync);
        map.Put<PicturesForm>(
            "/pictures", at.Write, Put(at, "Pictures", "Replace image URL settings"), PutPicturesAsync);
    }

    /// <summary>
    /// Maps the settings that only operators can manage: host names, which determine the tenant of a request, and
    /// directories in the operator's storage.
    /// </summary>
    public void MapGiven(RouteTable routes)
    {
        var at = TenantAddress.OfOperators;
        var map = new OperationMap(routes, at.Prefix, TenantJson.Default);
        map.Get("/hosts", at.Read, Look(at, "Hosts", "List host names"), HostsAsync);
        map.Put<HostsForm>("/hosts", at.Write, Put(at, "Hosts", "Replace host names"), PutHostsAsync);
        map.Get(
            "/originals", at.Read, Look(at, "Originals", "List allowed source image directories"),
            OriginalsAsync);
        map.Put<OriginalsForm>(
            "/originals", at.Write, Put(at, "Originals", "Replace allowed source image directories"),
            PutOriginalsAsync);
    }

    private static Operation Look(TenantAddress at, string what, string summary) => new(at.Name("get", what), summary)
    {
        Answer = AnswerOf(what),
        Problems = [ProblemKinds.ThingNotFound],
    };

    private static Operation Put(TenantAddress at, string what, string summary) => new(at.Name("put", what), summary)
    {
        Answer = AnswerOf(what),
        NeedsMatch = true,
        Problems = [ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
    };

    private static JsonTypeInfo AnswerOf(string what) => what switch
    {
        "Sources" => TenantJson.Default.SourcesForm,
        "Presets" => TenantJson.Default.PresetsForm,
        "Pictures" => TenantJson.Default.PicturesForm,
        "Originals" => TenantJson.Default.OriginalsForm,
        _ => TenantJson.Default.HostsForm,
    };

    private Task<Answer> SourcesAsync(Call call) => LookAsync(call, (found, tag) => Tell(found.Sources, tag));

    private Task<Answer> PresetsAsync(Call call) => LookAsync(call, (found, tag) => Tell(found.Presets, tag));

    private Task<Answer> PicturesAsync(Call call) => LookAsync(call, (found, tag) => Tell(found.Pictures, tag));

    private Task<Answer> HostsAsync(Call call) => LookAsync(call, (found, tag) => Tell(found.Hosts, tag));

    private Task<Answer> PutSourcesAsync(Call call, SourcesForm body)
    {
        List<AllowedSource> sources =
            [.. body.Sources.Select(each => new AllowedSource(each.Scheme, each.Host, each.Port))];
        return PutAsync(call, before => before with { Sources = sources }, tag => Tell(sources, tag));
    }

    private async Task<Answer> PutPresetsAsync(Call call, PresetsForm body) => body.Presets.Values.Contains(null!)
        ? FieldProblem.Of("presets", "a preset is null", "a query string accepted by images:convert")
        : await PutAsync(call, before => before with { Presets = body.Presets }, tag => Tell(body.Presets, tag));

    private Task<Answer> PutPicturesAsync(Call call, PicturesForm body)
    {
        var terms = new PictureTerms(body.Unsigned, body.Fallback);
        return PutAsync(call, before => before with { Pictures = terms }, tag => Tell(terms, tag));
    }

    private Task<Answer> PutHostsAsync(Call call, HostsForm body) =>
        PutAsync(call, before => before with { Hosts = body.Hosts }, tag => Tell(body.Hosts, tag));

    private Task<Answer> OriginalsAsync(Call call) =>
        LookAsync(call, (found, tag) => TellOriginals(found.Originals ?? [], tag));

    private Task<Answer> PutOriginalsAsync(Call call, OriginalsForm body) => PutAsync(
        call, before => before with { Originals = body.Originals.Count == 0 ? null : body.Originals },
        tag => TellOriginals(body.Originals, tag));

    // Read the revision first, so that the data is at least as new as the ETag. A change between the two reads then
    // fails the If-Match check of the next PUT.
    private async Task<Answer> LookAsync(Call call, Func<TenantExtras, string, Answer> tell)
    {
        var tenant = await tenants.FindAsync(call.Tenant, call.Gone);
        if (tenant.Refusal is { } refusal) return Refusals.Tell(refusal);
        var found = await extras.FindAsync(call.Tenant, call.Gone);
        return found.Refusal is { } gone
            ? Refusals.Tell(gone)
            : tell(found.Value!, VersionTag.Of(tenant.Value!.Revision));
    }

    private async Task<Answer> PutAsync(Call call, Func<TenantExtras, TenantExtras> edit, Func<string, Answer> tell)
    {
        if (call.ReadMatch(out var version) is { } unmatched) return unmatched;
        var outcome = await extras.ChangeAsync(
            call.Caller.Actor, call.Tenant, before => edit(before), version, call.Gone);
        return outcome.Refusal is { } refusal
            ? Refusals.Tell(refusal)
            : tell(VersionTag.Of(outcome.Value!.Revision));
    }

    private static Answer Tell(IReadOnlyList<AllowedSource> sources, string tag) => Answer.Of(
        new SourcesForm
        {
            Sources = [.. sources.Select(each => new SourceForm
            {
                Scheme = each.Scheme,
                Host = each.HostSuffix,
                Port = each.Port,
            })],
        },
        TenantJson.Default.SourcesForm, tag);

    private static Answer Tell(IReadOnlyDictionary<string, string> presets, string tag) =>
        Answer.Of(new PresetsForm { Presets = presets }, TenantJson.Default.PresetsForm, tag);

    private static Answer Tell(PictureTerms? terms, string tag) => Answer.Of(
        new PicturesForm { Unsigned = terms?.AllowsUnsigned ?? false, Fallback = terms?.Fallback },
        TenantJson.Default.PicturesForm, tag);

    private static Answer Tell(IReadOnlyList<string> hosts, string tag) =>
        Answer.Of(new HostsForm { Hosts = hosts }, TenantJson.Default.HostsForm, tag);

    private static Answer TellOriginals(IReadOnlyList<string> originals, string tag) =>
        Answer.Of(new OriginalsForm { Originals = originals }, TenantJson.Default.OriginalsForm, tag);
}
