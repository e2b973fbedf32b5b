using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Hosting.Bills;
using Millrace.Management;
using Millrace.Management.Plans;
using Millrace.Management.Tenants;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Plans;

/// <summary>Tests the plan history that billing reads from the management database.</summary>
public sealed class ManagedPlansTests : IDisposable
{
    private const string Actor = "tests";
    private readonly TemporaryDirectory _folder = new();
    private readonly FakeTimeProvider _time = new(BillingFixture.At("2026-11-01T00:00:00Z"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Read_WhenTenantWasDeleted_EndsItsPlanPeriodAtDeletion()
    {
        await using var services = Services();
        await services.OpenManagementStoreAsync(Cancel);
        var (plans, tenants) = (
            services.GetRequiredService<PlanRepository>(), services.GetRequiredService<TenantRepository>());
        Assert.Null((await plans.PutAsync(Actor, "basic", Terms(), null, Cancel)).Error);
        var gone = (await tenants.CreateAsync(Actor, new NewTenant("Gone", "basic"), Cancel)).Value!;
        var here = (await tenants.CreateAsync(Actor, new NewTenant("Here", "basic"), Cancel)).Value!;
        _time.Advance(TimeSpan.FromDays(10));
        Assert.Null((await tenants.DeleteAsync(Actor, gone.Id, null, Cancel)).Error);

        var history = new ManagedPlans(services.GetRequiredService<PlanHistoryReader>(), plans);
        var stretches = await history.ReadAsync(_time.Start, _time.Start.AddMonths(1), Cancel).ToListAsync(Cancel);
        var later = await history.ReadAsync(_time.Start.AddMonths(1), _time.Start.AddMonths(2), Cancel)
            .ToListAsync(Cancel);

        Assert.Equal(_time.Start.AddDays(10), stretches.Single(stretch => stretch.Tenant == gone.Id).Until);
        Assert.Null(stretches.Single(stretch => stretch.Tenant == here.Id).Until);
        Assert.Equal((here.Id, "Here"), (Assert.Single(later).Tenant, later[0].TenantName));
        var one = await history.ReadTenantAsync(gone.Id, _time.Start, _time.Start.AddMonths(1), Cancel)
            .SingleAsync(Cancel);
        Assert.Equal(("Gone", _time.Start.AddDays(10)), (one.TenantName, one.Until));
    }

    private ServiceProvider Services()
    {
        var services = new ServiceCollection();
        services.AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(
        [
            new("Management:Store:File", Path.Combine(_folder.Path, "management.db")),
            new("Management:Store:SealFile", Path.Combine(_folder.Path, "management.seal")),
            new("Management:Store:ClockRest", "00:00:00"),
        ]).Build());
        services.AddLogging();
        services.AddManagementStore();
        services.AddSingleton<TimeProvider>(_time);
        return services.BuildServiceProvider();
    }

    private static PlanTerms Terms() => new()
    {
        Currency = "EUR",
        MonthlyMicros = 10_000_000,
        Limits = new TenantLimits
        {
            RequestsPerSecond = 10,
            Burst = 20,
            InFlight = 10,
            JobsOpen = 100,
            BytesMax = 10_000_000,
            PixelsMax = 50_000_000,
            Lanes = [Lane.Interactive, Lane.Heavy, Lane.Bulk],
            Retention = TimeSpan.FromDays(1),
        },
    };
}
