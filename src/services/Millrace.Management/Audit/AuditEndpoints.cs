using System.Globalization;
using System.Text.Json.Serialization;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Audit;

/// <summary>The audit log endpoint, <c>/admin/v1/audit</c>.</summary>
internal sealed class AuditEndpoints(AuditReader audit, TenantNames tenants)
{
    private const int SubjectLengthMax = 200;

    public void Map(RouteTable routes) =>
        new OperationMap(routes, "/admin/v1/audit", AuditJson.Default).Get(
            "", AccessPolicy.Operator(OperatorRole.Viewer), new("listAudit", "List audit log entries, newest first")
            {
                Responses = [Response.Success(AuditJson.Default.PageAuditForm)],
                Parameters =
                [
                    .. Pages.Parameters(),
                    Schemas.Query("subject", "Filters by resource, for example tenant/ID, key/ID or plan/NAME."),
                    Schemas.Query(
                        "tenant", "Filters by tenant ID or name. Includes changes to the tenant's keys and settings."),
                ],
                Problems = [ProblemKinds.ResourceNotFound, ProblemKinds.NameAmbiguous],
            }, ListAsync);

    private async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        if (page.Value.After is not null && ParseCursor(page.Value.After) is null)
            return FieldProblem.Invalid("after", "the cursor is malformed", "the 'next' value of the previous page");
        var subject = call.GetQueryValue("subject");
        if (subject?.Length > SubjectLengthMax)
            return FieldProblem.Invalid("subject", "the value is too long", "tenant/ID, key/ID, plan/NAME or similar");
        var filter = new AuditFilter { Subject = subject };
        if (call.GetQueryValue("tenant") is not { } named)
            return await ListAsync(filter, page.Value, call.RequestAborted);
        var tenant = await tenants.ResolveAsync(named, call.RequestAborted);
        return tenant.IsSuccess
            ? await ListAsync(filter with { Tenant = tenant.Value }, page.Value, call.RequestAborted)
            : ManagementErrors.ToProblem(tenant.Error);
    }

    private async Task<ApiResponse> ListAsync(AuditFilter filter, PageRequest page, CancellationToken cancellationToken)
    {
        var before = page.After is null ? null : ParseCursor(page.After);
        var entries = await audit.FindAsync(filter, before, page.Limit, cancellationToken);
        var next = entries.Count == page.Limit ? FormatCursor(entries[^1].Mark) : null;
        var ids = entries.SelectMany(entry => new[] { entry.Tenant ?? "", GetId(entry.Actor), GetId(entry.Subject) });
        var names = await audit.FindNamesAsync([.. ids.Distinct()], cancellationToken);
        return ApiResponse.Json(
            new Page<AuditForm>([.. entries.Select(entry => ToForm(entry, names))], next),
            AuditJson.Default.PageAuditForm);
    }

    // An API key is key:ID as an actor and key/ID as a subject.
    private static string GetId(string text) => text is ['k', 'e', 'y', ':' or '/', .. var id] ? id : "";

    private static AuditForm ToForm(AuditEntry entry, Dictionary<string, string> names) => new()
    {
        At = entry.At,
        Actor = Operator.ParseActor(entry.Actor).Name,
        ActorName = Operator.ParseActor(entry.Actor).DisplayName ?? names.GetValueOrDefault(GetId(entry.Actor)),
        Tenant = entry.Tenant,
        TenantName = names.GetValueOrDefault(entry.Tenant ?? ""),
        SubjectName = names.GetValueOrDefault(GetId(entry.Subject)),
        Action = entry.Action,
        Subject = entry.Subject,
        Before = entry.Before,
        After = entry.After,
    };

    private static string FormatCursor(AuditCursor mark) =>
        string.Create(CultureInfo.InvariantCulture, $"{mark.Revision}.{mark.Part}");

    private static AuditCursor? ParseCursor(string text)
    {
        var parts = text.Split('.');
        return parts.Length == 2
            && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var part)
                ? new AuditCursor(revision, part)
                : null;
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Page<AuditForm>))]
internal sealed partial class AuditJson : JsonSerializerContext;
