using Millrace.Core.Identity;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Management.Tenants;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Reports;

/// <summary>Handles <c>GET /admin/v1/tenants</c>.</summary>
internal sealed class TenantListEndpoint(TenantRepository tenants, ReportAccess access, TimeProvider time)
{
    private const int FilterLengthMax = 253;

    public void Map(RouteTable routes) => new OperationMap(routes, TenantEndpoints.Prefix, TenantJson.Default).Get(
        "", AccessPolicy.Operator(OperatorRole.Viewer), new("listTenants", "List tenants")
        {
            Responses = [Response.Success(TenantJson.Default.PageTenantForm)],
            Parameters =
            [
                .. Pages.Parameters(),
                Schemas.Query("state", "Filters by state: active, suspended or deleted."),
                Schemas.Query(
                    "search",
                    "Filters by text that the name contains, ignoring case and accents, or with which the ID starts."),
                Schemas.Query("host", "Filters by host name."),
                Schemas.Query(
                    "sort", "id (the default), name, usage or cost. The last two start with the highest value of "
                    + $"the current month, and allow at most {TenantRanking.TenantsMax} matching tenants. "
                        + "Costs are grouped by currency."),
            ],
            Problems = ReportAccess.Failures,
        }, call => ReportAccess.GuardAsync(call, ListAsync));

    private async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var filter = ReadFilter(call);
        if (!filter.IsSuccess) return filter.Error;
        return (call.GetQueryValue("sort") ?? "id") switch
        {
            "id" => await ReadPageAsync(call, page.Value, filter.Value),
            "name" => await ReadPageAsync(call, page.Value, filter.Value with { OrdersByName = true }),
            ("usage" or "cost") and var sort => await RankAsync(call, page.Value, filter.Value, byCost: sort == "cost"),
            _ => FieldProblem.Invalid("sort", "the order is unknown", "id, name, usage or cost"),
        };
    }

    private async Task<ApiResponse> ReadPageAsync(ApiRequest call, PageRequest page, TenantFilter filter)
    {
        var items = await tenants.SearchAsync(page.After, page.Limit, filter, call.RequestAborted);
        // If a full page is the last one, the next page is empty.
        var next = items.Count == page.Limit ? items[^1].Id : null;
        return ApiResponse.Json(
            new Page<TenantForm>([.. items.Select(TenantForm.From)], next), TenantJson.Default.PageTenantForm);
    }

    private async Task<ApiResponse> RankAsync(ApiRequest call, PageRequest page, TenantFilter filter, bool byCost)
    {
        var all = await tenants.SearchAsync(null, TenantRanking.TenantsMax, filter, call.RequestAborted);
        if (all.Count > 0 && await tenants.SearchAsync(all[^1].Id, 1, filter, call.RequestAborted) is [_])
        {
            return FieldProblem.Invalid(
                "sort", $"more than {TenantRanking.TenantsMax} tenants match; narrow the search, or run 'millrace "
                + "usage export'", "id or name");
        }
        var ranked = await TenantRanking.RankAsync(all, byCost, access.Reports, time.GetUtcNow(), call.RequestAborted);
        return ApiResponse.Json(Pages.Create(page, ranked, form => form.Id), TenantJson.Default.PageTenantForm);
    }

    private static Result<TenantFilter, Problem> ReadFilter(ApiRequest call)
    {
        var name = call.GetQueryValue("state");
        var filter = new TenantFilter
        {
            State = Enum.GetValues<TenantState>().Cast<TenantState?>()
                .FirstOrDefault(each => TenantForm.FormatState(each!.Value) == name),
            Search = call.GetQueryValue("search")?.Trim(),
            Host = call.GetQueryValue("host"),
        };
        if (name is not null && filter.State is null)
            return FieldProblem.Invalid("state", "the state is unknown", "active, suspended or deleted");
        var problem = CheckText(call, "search") ?? CheckText(call, "host");
        return problem is null ? filter : problem;
    }

    private static Problem? CheckText(ApiRequest call, string name) =>
        PlainText.IsValid(call.GetQueryValue(name) ?? "", FilterLengthMax)
            ? null
            : FieldProblem.Invalid(
                name, "the value is too long or has control characters", $"at most {FilterLengthMax} characters");
}
