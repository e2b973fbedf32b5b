using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Plans;

/// <summary>The plan endpoints under <c>/admin/v1/plans</c>.</summary>
internal sealed class PlanEndpoints(PlanRepository plans)
{
    private static readonly AccessPolicy Viewer = AccessPolicy.Operator(OperatorRole.Viewer);
    private static readonly AccessPolicy Owner = AccessPolicy.Operator(OperatorRole.Owner);

    public void Map(RouteTable routes)
    {
        var map = new OperationMap(routes, "/admin/v1/plans", PlanJson.Default);
        map.Get("", Viewer, new("listPlans", "List plans")
        {
            Responses = [Response.Success(PlanJson.Default.PagePlanForm)],
            Parameters = Pages.Parameters(),
        }, ListAsync);
        map.Get("/{plan}", Viewer, new("getPlan", "Get a plan")
        {
            Responses = [Response.Success(PlanJson.Default.PlanForm)],
            Problems = [ProblemKinds.ResourceNotFound],
        }, GetAsync);
        map.Put<TermsForm>("/{plan}", Owner, new("putPlan", "Create or update a plan")
        {
            Description = "An update creates a new version that takes effect immediately. Earlier versions are "
                + "retained for billing. The If-Match header is required if the plan already exists.",
            Responses = [Response.Success(PlanJson.Default.PlanForm)],
            Problems = [ProblemKinds.PreconditionFailed, ProblemKinds.MatchRequired, ProblemKinds.LimitReached],
        }, PutAsync);
        map.Get("/{plan}/versions", Viewer, new("listPlanVersions", "List the versions of a plan")
        {
            Responses = [Response.Success(PlanJson.Default.PagePlanForm)],
            Parameters = Pages.Parameters(),
        }, ListVersionsAsync);
    }

    private async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var all = await plans.ListAsync(call.RequestAborted);
        return ToPageResponse(page.Value, all.Select(PlanForm.Create), plan => plan.Plan);
    }

    private async Task<ApiResponse> GetAsync(ApiRequest call) =>
        ToResponse(await plans.FindAsync(call.GetRouteValue("plan"), call.RequestAborted));

    private async Task<ApiResponse> PutAsync(ApiRequest call, TermsForm body)
    {
        var terms = body.Parse();
        if (!terms.IsSuccess) return terms.Error;
        var plan = call.GetRouteValue("plan");
        var isThere = (await plans.FindAsync(plan, call.RequestAborted)).Error is null;
        var expected = isThere ? call.ReadIfMatch() : ExpectedRevision.Any;
        if (!expected.IsSuccess) return expected.Error;
        return ToResponse(await plans.PutAsync(
            call.Caller.Actor, plan, terms.Value, expected.Value.Number, call.RequestAborted));
    }

    private async Task<ApiResponse> ListVersionsAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var plan = call.GetRouteValue("plan");
        var all = await plans.ListVersionsAsync(plan, call.RequestAborted);
        return ToPageResponse(
            page.Value, all.Select(version => PlanForm.Create(plan, version)), form => $"{form.Version:d9}");
    }

    // Paginates in memory, because there are at most 1,000 plans and each has few versions.
    private static ApiResponse ToPageResponse(
        PageRequest request, IEnumerable<PlanForm> all, Func<PlanForm, string> name)
    {
        var rest = all.Where(
            form => request.After is null || string.CompareOrdinal(name(form), request.After) > 0).ToList();
        var items = rest.Take(request.Limit).ToList();
        var next = rest.Count > items.Count ? name(items[^1]) : null;
        return ApiResponse.Json(new Page<PlanForm>(items, next), PlanJson.Default.PagePlanForm);
    }

    private static ApiResponse ToResponse(Result<PlanView, ManagementError> outcome) => !outcome.IsSuccess
        ? ManagementErrors.ToProblem(outcome.Error)
        : ApiResponse.Json(
            PlanForm.Create(outcome.Value), PlanJson.Default.PlanForm, VersionTag.Format(outcome.Value.Revision));
}
