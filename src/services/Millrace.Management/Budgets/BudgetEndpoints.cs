using Millrace.Core.Identity;
using Millrace.Management.Reports;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Management.Tenants;

namespace Millrace.Management.Budgets;

/// <summary>The endpoints for monthly budgets. The operator and the tenant see both, and change their own.</summary>
internal sealed class BudgetEndpoints(ExtrasRepository extras, ReportAccess access, TimeProvider time)
{
    public void Map(RouteTable routes, TenantRoute at)
    {
        var map = new OperationMap(routes, at.Prefix + "/budget", BudgetJson.Default);
        var owner = at == TenantRoute.Admin ? TenantBudget.Operator : TenantBudget.Tenant;
        map.Get("", at.Read, Define("get", "Get the monthly budgets"), GetAsync);
        map.Put<BudgetBody>(
            "", at.Write, Define("put", $"Set the {owner}'s monthly budget", ReportAccess.Failures),
            (call, body) => ReportAccess.GuardAsync(call, _ => PutAsync(call, owner, body)));
        map.Delete(
            "", at.Write, Define("delete", $"Remove the {owner}'s monthly budget"),
            call => UpdateAsync(call, budgets => budgets.Where(budget => budget.Owner != owner)));

        Operation Define(string verb, string summary, params ProblemKind[] problems) =>
            new(at.GetOperationId(verb, "Budget"), summary)
            {
                Responses = [Response.Success(BudgetJson.Default.BudgetsForm)],
                Problems = [ProblemKinds.ResourceNotFound, .. problems],
            };
    }

    private async Task<ApiResponse> GetAsync(ApiRequest call)
    {
        var found = await extras.FindAsync(call.Tenant, call.RequestAborted);
        if (!found.IsSuccess) return ManagementErrors.ToProblem(found.Error);
        var budgets = (found.Value.Budgets ?? []).Select(budget => BudgetForm.From(budget, time.GetUtcNow()));
        return ApiResponse.Json(new BudgetsForm([.. budgets]), BudgetJson.Default.BudgetsForm);
    }

    private async Task<ApiResponse> PutAsync(ApiRequest call, string owner, BudgetBody body)
    {
        if (body.Conversions is < 1 or > TenantBudget.ConversionsMax)
            return FieldProblem.Invalid("conversions", "out of range", $"1 to {TenantBudget.ConversionsMax}");

        // A budget would have no effect if a region has no ledger.
        var counts = await access.Reports.CountConversionsAsync(
            [], TenantBudget.GetMonth(time.GetUtcNow()), call.RequestAborted);
        if (counts.Failures is [var failure, ..]) throw failure;

        return await UpdateAsync(call, budgets => budgets.Where(budget => budget.Owner != owner).Append(
            budgets.FirstOrDefault(budget => budget.Owner == owner)?.WithLimit(body.Conversions, body.Hard)
            ?? new(owner, body.Conversions, body.Hard, [])));
    }

    private async Task<ApiResponse> UpdateAsync(
        ApiRequest call, Func<IReadOnlyList<TenantBudget>, IEnumerable<TenantBudget>> edit)
    {
        var outcome = await extras.UpdateBudgetsAsync(call.Caller.Actor, call.Tenant, edit, call.RequestAborted);
        return outcome.Error is { } error ? ManagementErrors.ToProblem(error) : await GetAsync(call);
    }
}
