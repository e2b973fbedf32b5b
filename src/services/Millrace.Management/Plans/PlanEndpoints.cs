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
            Answer = PlanJson.Default.PagePlanForm,
            IsList = true,
        }, ListAsync);
        map.Get("/{plan}", Viewer, new("getPlan", "Get a plan")
        {
            Answer = PlanJson.Default.PlanForm,
            Problems = [ProblemKinds.ThingNotFound],
        }, GetAsync);
        map.Put<TermsForm>("/{plan}", Owner, new("putPlan", "Create or update a plan")
        {
            Description = "An update creates a new version that takes effect immediately. Earlier versions are "
                + "retained for billing. The If-Match header is required if the plan already exists.",
            Answer = PlanJson.Default.PlanForm,
            Problems = [ProblemKinds.Changed, ProblemKinds.MatchRequired, ProblemKinds.TooMany],
        }, PutAsync);
        map.Get("/{plan}/versions", Viewer, new("listPlanVersions", "List the versions of a plan")
        {
            Answer = PlanJson.Default.PagePlanForm,
            IsList = true,
        }, HistoryAsync);
    }

    private async Task<Answer> ListAsync(Call call)
    {
        if (call.ReadPage(out var page) is { } problem) return problem;
        var all = await plans.ListAsync(call.Gone);
        return List(page, all.Select(PlanForm.Of), plan => plan.Plan);
    }

    private async Task<Answer> GetAsync(Call call) => Tell(await plans.FindAsync(call.Part("plan"), call.Gone));

    private async Task<Answer> PutAsync(Call call, TermsForm body)
    {
        if (body.Read(out var terms) is { } bad) return bad;
        var plan = call.Part("plan");
        var isThere = (await plans.FindAsync(plan, call.Gone)).Refusal is null;
        var version = 0L;
        if (isThere && call.ReadMatch(out version) is { } problem) return problem;
        return Tell(await plans.PutAsync(
            call.Caller.Actor, plan, terms, isThere ? version : null, call.Gone));
    }

    private async Task<Answer> HistoryAsync(Call call)
    {
        if (call.ReadPage(out var page) is { } problem) return problem;
        var plan = call.Part("plan");
        var all = await plans.HistoryAsync(plan, call.Gone);
        return List(page, all.Select(version => PlanForm.Of(plan, version)), form => $"{form.Version:d9}");
    }

    // Paginates in memory, because there are at most 1,000 plans and each has few versions.
    private static Answer List(PageRequest request, IEnumerable<PlanForm> all, Func<PlanForm, string> name)
    {
        var rest = all.Where(
            form => request.After is null || string.CompareOrdinal(name(form), request.After) > 0).ToList();
        var items = rest.Take(request.Limit).ToList();
        var next = rest.Count > items.Count ? name(items[^1]) : null;
        return Answer.Of(new Page<PlanForm>(items, next), PlanJson.Default.PagePlanForm);
    }

    private static Answer Tell(Outcome<PlanView> outcome) => outcome.Refusal is { } refusal
        ? Refusals.Tell(refusal)
        : Answer.Of(
            PlanForm.Of(outcome.Value!), PlanJson.Default.PlanForm, VersionTag.Of(outcome.Value!.Revision));
}
