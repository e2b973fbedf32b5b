using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Identity;
using Millrace.Imaging.Dialects;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Tenants;

/// <summary>
/// The endpoints for a tenant's allowed sources, presets, host names, dialects and image URL settings. Each setting is
/// read and replaced as a whole.
/// </summary>
internal sealed class ExtrasEndpoints(ExtrasRepository extras, TenantRepository tenants, PresetRules presets)
{
    public void Map(RouteTable routes, TenantRoute at)
    {
        var map = new OperationMap(routes, at.Prefix, TenantJson.Default);
        map.Get("/sources", at.Read, DefineGet(at, "Sources", "List allowed sources"), GetSourcesAsync);
        map.Put<SourcesForm>(
            "/sources", at.Write, DefinePut(at, "Sources", "Replace allowed sources"), PutSourcesAsync);
        map.Get("/presets", at.Read, DefineGet(at, "Presets", "List presets"), GetPresetsAsync);
        map.Put<PresetsForm>("/presets", at.Write, DefinePut(at, "Presets", "Replace presets"), PutPresetsAsync);
        map.Get("/pictures", at.Read, DefineGet(at, "Pictures", "Get image URL settings"), GetImageSettingsAsync);
        map.Put<PicturesForm>(
            "/pictures", at.Write, DefinePut(at, "Pictures", "Replace image URL settings"), PutImageSettingsAsync);
        map.Get("/dialects", at.Read, DefineGet(at, "Dialects", "List URL dialects"), GetDialectsAsync);
        map.Put<DialectsForm>(
            "/dialects", at.Write, DefinePut(at, "Dialects", "Replace URL dialects"), PutDialectsAsync);
    }

    /// <summary>
    /// Maps the settings that only operators can manage: host names, which determine the tenant of a request, and
    /// directories in the operator's storage.
    /// </summary>
    public void MapOperatorOnly(RouteTable routes)
    {
        var at = TenantRoute.Admin;
        var map = new OperationMap(routes, at.Prefix, TenantJson.Default);
        map.Get("/hosts", at.Read, DefineGet(at, "Hosts", "List host names"), GetHostsAsync);
        map.Put<HostsForm>("/hosts", at.Write, DefinePut(at, "Hosts", "Replace host names"), PutHostsAsync);
        map.Get(
            "/originals", at.Read, DefineGet(at, "Originals", "List allowed source image directories"),
            GetOriginalsAsync);
        map.Put<OriginalsForm>(
            "/originals", at.Write, DefinePut(at, "Originals", "Replace allowed source image directories"),
            PutOriginalsAsync);
    }

    private static Operation DefineGet(TenantRoute at, string what, string summary) =>
        new(at.GetOperationId("get", what), summary)
        {
            Responses = [Response.Success(GetResponseType(what))],
            Problems = [ProblemKinds.ResourceNotFound],
        };

    private static Operation DefinePut(TenantRoute at, string what, string summary) =>
        new(at.GetOperationId("put", what), summary)
        {
            Responses = [Response.Success(GetResponseType(what))],
            Parameters = [VersionTag.IfMatch],
            Problems = [ProblemKinds.ResourceNotFound, ProblemKinds.InvalidState],
        };

    private static JsonTypeInfo GetResponseType(string what) => what switch
    {
        "Sources" => TenantJson.Default.SourcesForm,
        "Presets" => TenantJson.Default.PresetsForm,
        "Pictures" => TenantJson.Default.PicturesForm,
        "Dialects" => TenantJson.Default.DialectsForm,
        "Originals" => TenantJson.Default.OriginalsForm,
        _ => TenantJson.Default.HostsForm,
    };

    private Task<ApiResponse> GetSourcesAsync(ApiRequest call) =>
        GetAsync(call, (found, tag) => ToResponse(found.Sources, tag));

    private Task<ApiResponse> GetPresetsAsync(ApiRequest call) =>
        GetAsync(call, (found, tag) => ToResponse(call.Tenant, found.Presets, tag));

    private Task<ApiResponse> GetImageSettingsAsync(ApiRequest call) =>
        GetAsync(call, (found, tag) => ToResponse(found.Pictures, tag));

    private Task<ApiResponse> GetHostsAsync(ApiRequest call) =>
        GetAsync(call, (found, tag) => ToResponse(found.Hosts, tag));

    private Task<ApiResponse> PutSourcesAsync(ApiRequest call, SourcesForm body)
    {
        List<AllowedSource> sources =
            [.. body.Sources.Select(each => new AllowedSource(each.Scheme, each.Host, each.Port))];
        return PutAsync(call, before => before with { Sources = sources }, tag => ToResponse(sources, tag));
    }

    private async Task<ApiResponse> PutPresetsAsync(ApiRequest call, PresetsForm body)
    {
        if (body.Presets.Values.Contains(null!))
            return FieldProblem.Invalid("presets", "a preset is null", "URL options or a query string");
        return await PutAsync(
            call, before => presets.Replace(call.Tenant, before, body.Presets),
            tag => ToResponse(call.Tenant, body.Presets, tag));
    }

    private Task<ApiResponse> PutImageSettingsAsync(ApiRequest call, PicturesForm body)
    {
        var terms = new ImageUrlSettings(body.Unsigned, body.Fallback);
        return PutAsync(call, before => before with { Pictures = terms }, tag => ToResponse(terms, tag));
    }

    private Task<ApiResponse> GetDialectsAsync(ApiRequest call) =>
        GetAsync(call, (found, tag) => ToResponse(found.Dialects ?? [], tag));

    private async Task<ApiResponse> PutDialectsAsync(ApiRequest call, DialectsForm body)
    {
        if (body.Dialects.Contains(null!))
            return FieldProblem.Invalid("dialects", "a dialect is null", "an object with a name");
        List<DialectSettings> dialects = [.. body.Dialects.Select(form => form.ToSettings())];
        return await PutAsync(
            call, before => before with { Dialects = dialects.Count == 0 ? null : dialects },
            tag => ToResponse(dialects, tag));
    }

    private Task<ApiResponse> PutHostsAsync(ApiRequest call, HostsForm body) =>
        PutAsync(call, before => before with { Hosts = body.Hosts }, tag => ToResponse(body.Hosts, tag));

    private Task<ApiResponse> GetOriginalsAsync(ApiRequest call) =>
        GetAsync(call, (found, tag) => ToOriginalsResponse(found.Originals ?? [], tag));

    private Task<ApiResponse> PutOriginalsAsync(ApiRequest call, OriginalsForm body) => PutAsync(
        call, before => before with { Originals = body.Originals.Count == 0 ? null : body.Originals },
        tag => ToOriginalsResponse(body.Originals, tag));

    // Read the revision first, so that the data is at least as new as the ETag. A change between the two reads then
    // fails the If-Match check of the next PUT.
    private async Task<ApiResponse> GetAsync(ApiRequest call, Func<TenantExtras, string, ApiResponse> tell)
    {
        var tenant = await tenants.FindAsync(call.Tenant, call.RequestAborted);
        if (!tenant.IsSuccess) return ManagementErrors.ToProblem(tenant.Error);
        var found = await extras.FindAsync(call.Tenant, call.RequestAborted);
        return !found.IsSuccess
            ? ManagementErrors.ToProblem(found.Error)
            : tell(found.Value, VersionTag.Format(tenant.Value.Revision));
    }

    private async Task<ApiResponse> PutAsync(
        ApiRequest call, Func<TenantExtras, Result<TenantExtras, ManagementError>> edit, Func<string, ApiResponse> tell)
    {
        var expected = call.ReadIfMatch();
        if (!expected.IsSuccess) return expected.Error;
        var outcome = await extras.UpdateAsync(
            call.Caller.Actor, call.Tenant, edit, expected.Value.Number, call.RequestAborted);
        return !outcome.IsSuccess
            ? ManagementErrors.ToProblem(outcome.Error)
            : tell(VersionTag.Format(outcome.Value.Revision));
    }

    private static ApiResponse ToResponse(IReadOnlyList<AllowedSource> sources, string tag) => ApiResponse.Json(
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

    private ApiResponse ToResponse(string tenant, IReadOnlyDictionary<string, string> saved, string tag) =>
        ApiResponse.Json(
            new PresetsForm { Presets = saved, FromSettings = presets.FindInSettings(tenant) },
            TenantJson.Default.PresetsForm, tag);

    private static ApiResponse ToResponse(ImageUrlSettings? terms, string tag) => ApiResponse.Json(
        new PicturesForm { Unsigned = terms?.AllowsUnsigned ?? false, Fallback = terms?.Fallback },
        TenantJson.Default.PicturesForm, tag);

    private static ApiResponse ToResponse(IReadOnlyList<string> hosts, string tag) =>
        ApiResponse.Json(new HostsForm { Hosts = hosts }, TenantJson.Default.HostsForm, tag);

    private static ApiResponse ToResponse(IReadOnlyList<DialectSettings> dialects, string tag) => ApiResponse.Json(
        new DialectsForm { Dialects = [.. dialects.Select(DialectForm.From)] }, TenantJson.Default.DialectsForm, tag);

    private static ApiResponse ToOriginalsResponse(IReadOnlyList<string> originals, string tag) =>
        ApiResponse.Json(new OriginalsForm { Originals = originals }, TenantJson.Default.OriginalsForm, tag);
}
