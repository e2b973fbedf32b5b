using Microsoft.Extensions.DependencyInjection;
using Millrace.Management.Budgets;
using Millrace.Management.Tests.Reports;

namespace Millrace.Management.Tests.Budgets;

public sealed class BudgetEndpointsTests
{
    private const string Own = "/v1/account/budget";

    [Fact]
    public async Task Budgets_FollowTheUsage_AndTheTenantChangesOnlyItsOwn()
    {
        var reports = new EchoReports();
        await using var server = await ManagementServer.StartWithReportsAsync(reports);
        using var monitor = ActivatorUtilities.CreateInstance<BudgetMonitor>(server.App.Services);
        var (tenant, key, _) = await server.CreateTenantAsync("a");

        await server.SendJsonAsync(HttpMethod.Put, $"/admin/v1/tenants/{tenant}/budget", json: Body(100));
        Assert.Equal("operator ok", await UseAsync(79));
        await server.SendJsonAsync(HttpMethod.Put, Own, key, Body(80));
        Assert.Equal("operator warning, tenant exceeded", await UseAsync(80));
        await server.SendJsonAsync(HttpMethod.Put, Own, key, Body(1000));
        Assert.Equal("operator exceeded, tenant ok", await UseAsync(100));
        await server.SendJsonAsync(HttpMethod.Delete, Own, key);
        Assert.Equal("operator exceeded", await UseAsync(0));

        async Task<string> UseAsync(long conversions)
        {
            reports.Conversions = conversions;
            await monitor.RunOnceAsync(TestContext.Current.CancellationToken);
            var budgets = (await server.SendJsonAsync(HttpMethod.Get, Own, key)).Json!["budgets"]!.AsArray();
            return string.Join(", ", budgets.Select(budget => $"{budget!["owner"]} {budget["state"]}"));
        }
    }

    [Fact]
    public async Task Put_OutOfRangeOrWithoutALedger_IsRejected()
    {
        var reports = new EchoReports { Failure = new("No ledger.") { IsNotConfigured = true } };
        await using var server = await ManagementServer.StartWithReportsAsync(reports);
        var key = (await server.CreateTenantAsync("a")).Key;

        (long, string)[] cases = [(0, "bad-field"), (long.MaxValue, "bad-field"), (1, "billing-not-configured")];
        foreach (var (conversions, problem) in cases)
            Assert.Equal(problem, (await server.SendJsonAsync(HttpMethod.Put, Own, key, Body(conversions))).Problem);
    }

    private static string Body(long conversions) => $$"""{"conversions": {{conversions}}, "hard": true}""";
}
