using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Plans;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Tenants;

/// <summary>The tenant endpoints under <c>/admin/v1/tenants</c>, and <c>GET /v1/account</c>.</summary>
internal sealed class TenantEndpoints(TenantRepository tenants, PlanRepository plans)
{
    private const string Prefix = "/admin/v1/tenants";

    private static readonly AccessPolicy Viewer = AccessPolicy.Operator(OperatorRole.Viewer);
    private static readonly AccessPolicy Operator = AccessPolicy.Operator(OperatorRole.Operator);
    private static readonly AccessPolicy Owner = AccessPolicy.Operator(OperatorRole.Owner);

    /// <summary>Maps the operator endpoints.</summary>
    public void Map(RouteTable routes)
    {
        var map = new OperationMap(routes, Prefix, TenantJson.Default);
        map.Get("", Viewer, new("listTenants", "List tenants")
        {
            Answer = TenantJson.Default.PageTenantForm,
            IsList = true,
            Query = new Dictionary<string, string> { ["state"] = "Filters by state: active, suspended or deleted." },
        }, ListAsync);
        map.Post<TenantBody>("", Operator, new("createTenant", "Create a tenant")
        {
            Answer = TenantJson.Default.TenantForm,
            Status = StatusCodes.Status201Created,
        }, CreateAsync);
        map.Get("/{tenant}", Viewer, new("getTenant", "Get a tenant")
        {
            Answer = TenantJson.Default.TenantForm,
            Problems = [ProblemKinds.ThingNotFound],
        }, GetAsync);
        map.Put<TenantPut>("/{tenant}", Operator, new("putTenant", "Update a tenant's name, plan and limit overrides")
        {
            Answer = TenantJson.Default.TenantForm,
            NeedsMatch = true,
            Problems = [ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
        }, PutAsync);
        map.Get("/{tenant}/plans", Viewer, new("listTenantPlans", "List a tenant's plan history")
        {
            Answer = TenantJson.Default.PageTenantPlanForm,
            IsList = true,
            LimitDefault = Call.LimitMax,
        }, PlansAsync);
        MapStates(map);
    }

    /// <summary>Maps the endpoint that returns the caller's own tenant.</summary>
    public void MapOwn(RouteTable routes) =>
        new OperationMap(routes, TenantAddress.Own.Prefix, TenantJson.Default).Get(
            "", AccessPolicy.Tenant, new("getOwnTenant", "Get the tenant that owns the API key")
            {
                Answer = TenantJson.Default.TenantForm,
            }, GetAsync);

    private void MapStates(OperationMap map)
    {
        map.Post("/{tenant}:suspend", Operator, StateOf(
            "suspendTenant", "Suspend a tenant, rejecting its requests until it is resumed"),
            call => SetAsync(call, tenants.SuspendAsync));
        map.Post("/{tenant}:resume", Operator, StateOf(
            "resumeTenant", "Resume a suspended tenant, or restore a deleted tenant during the grace period"),
            call => SetAsync(call, tenants.ResumeAsync));
        map.Delete("/{tenant}", Owner, new("deleteTenant", "Delete a tenant")
        {
            Description = "The tenant's API keys stop working. When the grace period ends, its name, keys and "
                + "settings are permanently removed. This operation is idempotent.",
            Status = StatusCodes.Status204NoContent,
            Problems = [ProblemKinds.ThingNotFound],
        }, DeleteAsync);
    }

    private static Operation StateOf(string name, string summary) => new(name, summary)
    {
        Description = "Takes effect on all edges within seconds. This operation is idempotent.",
        Answer = TenantJson.Default.TenantForm,
        Problems = [ProblemKinds.ThingNotFound, ProblemKinds.NotNow],
    };

    private async Task<Answer> ListAsync(Call call)
    {
        if (call.ReadPage(out var page) is { } problem) return problem;
        TenantState? state = null;
        if (call.Query("state") is { } name)
        {
            state = Enum.GetValues<TenantState>().Cast<TenantState?>()
                .FirstOrDefault(each => TenantForm.NameOf(each!.Value) == name);
            if (state is null) return FieldProblem.Of("state", "the state is unknown", "active, suspended or deleted");
        }
        var items = await tenants.ListAsync(page.After, page.Limit, state, call.Gone);
        // If a full page is the last one, the next page is empty.
        var next = items.Count == page.Limit ? items[^1].Id : null;
        return Answer.Of(
            new Page<TenantForm>([.. items.Select(TenantForm.Of)], next), TenantJson.Default.PageTenantForm);
    }

    private async Task<Answer> CreateAsync(Call call, TenantBody body)
    {
        var outcome = await tenants.CreateAsync(call.Caller.Actor, new NewTenant(body.Name, body.Plan), call.Gone);
        return outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Of(
            TenantForm.Of(outcome.Value!), TenantJson.Default.TenantForm, VersionTag.Of(outcome.Value!.Revision),
            StatusCodes.Status201Created, $"{Prefix}/{outcome.Value.Id}");
    }

    private async Task<Answer> GetAsync(Call call)
    {
        var outcome = await tenants.FindAsync(call.Tenant, call.Gone);
        if (outcome.Refusal is { } refusal) return Refusals.Tell(refusal);
        return Tell(outcome.Value!, (await plans.FindAsync(outcome.Value!.Plan, call.Gone)).Value?.Terms);
    }

    private async Task<Answer> PutAsync(Call call, TenantPut body)
    {
        if (call.ReadMatch(out var version) is { } unmatched) return unmatched;
        var overrides = new LimitOverrides();
        if (body.Overrides?.Read(out overrides) is { } bad) return bad;
        var change = new TenantChange { Name = body.Name, Plan = body.Plan, Overrides = overrides };
        return Tell(await tenants.ChangeAsync(call.Caller.Actor, call.Tenant, change, version, call.Gone));
    }

    private async Task<Answer> PlansAsync(Call call)
    {
        if (call.ReadPage(out var page, Call.LimitMax) is { } problem) return problem;
        var all = await tenants.PlansAsync(call.Tenant, call.Gone);
        TenantPlanForm[] forms = [.. all.Select(each => new TenantPlanForm { From = each.From, Plan = each.Plan })];
        return Answer.Of(
            Pages.Of(page, forms, form => $"{form.From.ToUnixTimeMilliseconds()}"),
            TenantJson.Default.PageTenantPlanForm);
    }

    private async Task<Answer> DeleteAsync(Call call)
    {
        var outcome = await tenants.DeleteAsync(call.Caller.Actor, call.Tenant, null, call.Gone);
        return outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Answer.Nothing;
    }

    private static async Task<Answer> SetAsync(
        Call call, Func<string, string, long?, CancellationToken, Task<Outcome<TenantView>>> set) =>
        Tell(await set(call.Caller.Actor, call.Tenant, null, call.Gone));

    private static Answer Tell(Outcome<TenantView> outcome) =>
        outcome.Refusal is { } refusal ? Refusals.Tell(refusal) : Tell(outcome.Value!, null);

    private static Answer Tell(TenantView tenant, PlanTerms? terms) => Answer.Of(
        TenantForm.Of(tenant, terms), TenantJson.Default.TenantForm, VersionTag.Of(tenant.Revision));
}
