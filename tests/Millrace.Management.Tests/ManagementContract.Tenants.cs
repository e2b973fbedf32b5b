using Millrace.Core.Identity;
using Millrace.Management.Store;
using Millrace.Management.Tenants;
using Millrace.Primitives;
using Millrace.Testing;

namespace Millrace.Management.Tests;

public abstract partial class ManagementContract
{
    [Fact]
    public async Task CreateTenant_AssignsAnUnguessableId()
    {
        var app = await OpenWithPlanAsync();

        var tenants = AssertSuccess(await app.Tenants.CreateAsync(
            TestApp.Actor, [.. Enumerable.Repeat(new NewTenant("Acme", Plan), 100)], Cancel));

        Assert.All(tenants, tenant => Assert.Matches("^t-[a-z0-9]{20,}$", tenant.Id));
        Assert.Equal(100, tenants.DistinctBy(tenant => tenant.Id).Count());
        Assert.Equal(100, tenants.DistinctBy(tenant => tenant.Revision).Count());
    }

    [Fact]
    public async Task SearchTenants_MatchesLiteralTextInAnyCaseAcrossPages()
    {
        var app = await OpenWithPlanAsync();
        string[] names = ["Acme", "The ACME shop", "50% *off*", "a_b [c]?", "x\\y", "Öl (für 1.5$)", "Łódź Gieße"];
        var all = AssertSuccess(await app.Tenants.CreateAsync(
            TestApp.Actor, [.. names.Select(name => new NewTenant(name, Plan))], Cancel));
        (string Text, string[] Names)[] searches =
        [
            ("aCme", names[..2]), ("%", [names[2]]), ("*", [names[2]]), ("_", [names[3]]), ("[c]?", [names[3]]),
            ("\\", [names[4]]), ("t", [names[1]]), (all[4].Id[..12], [names[4]]), ("none", []),
            ("ol (FUR 1.5$)", [names[5]]), ("ácmè", names[..2]), ("a.m", []), (new('o', 253), []),
            ("lodz giesse", [names[6]]), ("Gieße", [names[6]]),
        ];

        foreach (var (text, expected) in searches)
        {
            var (filter, found) = (new TenantFilter { Search = text }, new List<TenantView>());
            while (await app.Tenants.SearchAsync(found.LastOrDefault()?.Id, 1, filter, Cancel) is [var next])
                found.Add(next);
            Assert.Equivalent(expected, found.Select(tenant => tenant.Name), strict: true);
        }
    }

    [Fact]
    public async Task SearchTenants_ByName_IgnoresCaseAcrossPages()
    {
        var app = await OpenWithPlanAsync();
        string[] names = ["acme", "Bolt", "bolt", "crane", "Dune"];
        AssertSuccess(await app.Tenants.CreateAsync(
            TestApp.Actor, [.. names.Reverse().Select(name => new NewTenant(name, Plan))], Cancel));
        var (filter, found) = (new TenantFilter { OrdersByName = true }, new List<TenantView>());

        while (await app.Tenants.SearchAsync(found.LastOrDefault()?.Id, 1, filter, Cancel) is [var next])
            found.Add(next);

        Assert.Equal(names, found.Select(tenant => tenant.Name), StringComparer.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task TenantNames_PreferATenantThatIsNotDeleted()
    {
        var app = await OpenWithPlanAsync();
        var (deleted, live) = (await CreateTenantAsync(app), await CreateTenantAsync(app));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, deleted.Id, null, Cancel));

        var id = AssertSuccess(await new Management.Routes.TenantNames(app.Connector).ResolveAsync("Acme", Cancel));

        Assert.Equal(live.Id, id);
    }

    [Fact]
    public async Task PlanHistory_IncludesPlanChangesAndDeletedTenants()
    {
        var app = await OpenWithPlanAsync(Time);
        AssertSuccess(await app.Plans.PutAsync(TestApp.Actor, "other", TestApp.Terms(), null, Cancel));
        var begun = Time.GetUtcNow();
        var tenants = new List<TenantView>();
        for (var number = 0; number < 5; number++) tenants.Add(await CreateTenantAsync(app));
        Time.Advance(TimeSpan.FromHours(1));
        AssertSuccess(await app.Tenants.UpdateAsync(
            TestApp.Actor, tenants[1].Id, new TenantChange { Plan = "other" }, null, Cancel));
        Time.Advance(TimeSpan.FromHours(1));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenants[2].Id, null, Cancel));

        var read = new List<TenantPlans>();
        while (await app.PlanHistory.ReadAsync(read.LastOrDefault()?.Tenant, 2, Cancel) is { Count: > 0 } page)
            read.AddRange(page);

        var byTenant = read.ToDictionary(each => each.Tenant);
        Assert.Equal(5, byTenant.Count);
        Assert.Equal([new TenantPlan(begun, Plan)], byTenant[tenants[0].Id].Plans);
        Assert.Equal(
            [new TenantPlan(begun, Plan), new TenantPlan(begun.AddHours(1), "other")], byTenant[tenants[1].Id].Plans);
        Assert.Null(byTenant[tenants[1].Id].Until);
        Assert.Equal(begun.AddHours(2), byTenant[tenants[2].Id].Until);
    }

    [Theory]
    [InlineData("")]
    [InlineData("   ")]
    [InlineData("a\0b")]
    [InlineData("a\nb")]
    [InlineData("lone surrogate")]
    public async Task CreateTenant_WithAnInvalidName_IsRejected(string name)
    {
        var app = await OpenWithPlanAsync();

        // Test data is serialized as UTF-8, which cannot represent a lone surrogate.
        var given = name == "lone surrogate" ? "a\uD800b" : name;
        var outcome = await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant(given, Plan), Cancel);

        AssertRejected(ManagementErrorCode.Invalid, outcome);
        Assert.Empty(await app.Tenants.ListAsync(null, 10, null, Cancel));
    }

    [Fact]
    public async Task CreateTenants_WhenOneIsInvalid_CreatesNone()
    {
        var app = await OpenWithPlanAsync();
        var before = await app.Feed.GetDigestAsync(Edge, Cancel);

        var outcome = await app.Tenants.CreateAsync(
            TestApp.Actor, [new NewTenant("Acme", Plan), new NewTenant("Other", "no-such-plan")], Cancel);

        AssertRejected(ManagementErrorCode.Invalid, outcome);
        Assert.Empty(await app.Tenants.ListAsync(null, 10, null, Cancel));
        Assert.Equal(before, await app.Feed.GetDigestAsync(Edge, Cancel));
    }

    [Fact]
    public async Task UpdateTenant_TwiceWithTheSameRevision_SucceedsOnce()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        var change = new TenantChange { Name = "Ähm & Söhne 株式会社 🦉" };

        var first = AssertSuccess(
            await app.Tenants.UpdateAsync(TestApp.Actor, tenant.Id, change, tenant.Revision, Cancel));
        var second = await app.Tenants.UpdateAsync(
            TestApp.Actor, tenant.Id, new TenantChange { Name = "Late" }, tenant.Revision, Cancel);

        AssertRejected(ManagementErrorCode.Outdated, second);
        Assert.True(first.Revision > tenant.Revision);
        Assert.Equal(first, AssertSuccess(await app.Tenants.FindAsync(tenant.Id, Cancel)));
        Assert.Equal(change.Name, first.Name);
    }

    [Fact]
    public async Task Tenant_WhenSuspendedDeletedOrResumed_PublishesEachState()
    {
        var app = await OpenWithPlanAsync(Time);
        var tenant = await CreateTenantAsync(app);
        var key = await CreateKeyAsync(app, tenant.Id);
        async Task<KeyStatus> StandingAsync() =>
            (await FollowAsync(app)).Find(KeyHash.Compute(key.Text), Time.GetUtcNow()).Standing;

        var live = await StandingAsync();
        AssertSuccess(await app.Tenants.SuspendAsync(TestApp.Actor, tenant.Id, null, Cancel));
        var suspended = await StandingAsync();
        AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Cancel));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Cancel));
        var deleted = await StandingAsync();
        AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Cancel));

        Assert.Equal(
            (KeyStatus.Live, KeyStatus.Suspended, KeyStatus.Void, KeyStatus.Live),
            (live, suspended, deleted, await StandingAsync()));
        await AssertConsistentAsync(app);
    }

    [Fact]
    public async Task ResumeTenant_WhenDeletedWhileSuspended_LeavesItSuspended()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        AssertSuccess(await app.Tenants.SuspendAsync(TestApp.Actor, tenant.Id, null, Cancel));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Cancel));

        var taken = AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Cancel));
        var resumed = AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Cancel));

        Assert.Equal((TenantState.Suspended, TenantState.Active), (taken.State, resumed.State));
    }

    [Fact]
    public async Task Purge_AfterTheGracePeriod_RemovesKeysHostsAndSecrets()
    {
        var app = await OpenWithPlanAsync(Time);
        var tenant = await CreateTenantAsync(app);
        var key = await CreateKeyAsync(app, tenant.Id);
        var other = await CreateTenantAsync(app, "Other");
        AssertSuccess(
            await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, WithHost("img.example.com"), null, Cancel));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Cancel));

        Time.Advance(TimeSpan.FromDays(29));
        await app.Housekeeping.RunOnceAsync(Cancel);
        var within = await app.Tenants.FindAsync(tenant.Id, Cancel);
        Time.Advance(TimeSpan.FromDays(2));
        await app.Housekeeping.RunOnceAsync(Cancel);

        Assert.NotNull(within.Value);
        AssertRejected(ManagementErrorCode.NotFound, await app.Tenants.FindAsync(tenant.Id, Cancel));
        AssertRejected(
            ManagementErrorCode.NotFound, await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Cancel));
        Assert.Empty(await app.Feed.FindKeyAsync(Edge, KeyHash.Compute(key.Text), Cancel));
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, other.Id, WithHost("img.example.com"), null, Cancel));
        await AssertConsistentAsync(app);
    }

    [Fact]
    public async Task Purge_AfterAClockJump_IsPostponed()
    {
        var time = new ShiftedTime(Time);
        var app = await OpenWithPlanAsync(time, ("ClockRest", "01:00:00"));
        var tenant = await CreateTenantAsync(app);
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Cancel));
        Time.Advance(TimeSpan.FromHours(2));
        await app.Housekeeping.RunOnceAsync(Cancel);

        time.Shift(TimeSpan.FromDays(365));
        await app.Housekeeping.RunOnceAsync(Cancel);
        var afterJump = await app.Tenants.FindAsync(tenant.Id, Cancel);
        Time.Advance(TimeSpan.FromMinutes(50));
        time.Shift(TimeSpan.FromDays(-365));
        await app.Housekeeping.RunOnceAsync(Cancel);
        Time.Advance(TimeSpan.FromHours(2));
        await app.Housekeeping.RunOnceAsync(Cancel);

        Assert.NotNull(afterJump.Value);
        Assert.NotNull((await app.Tenants.FindAsync(tenant.Id, Cancel)).Value);
    }

    [Fact]
    public async Task UpdatePlan_RepublishesTheLimitsOfTenantsWithOverrides()
    {
        var app = await OpenWithPlanAsync();
        var own = await CreateTenantAsync(app);
        var plain = await CreateTenantAsync(app, "Plain");
        AssertSuccess(await app.Tenants.UpdateAsync(
            TestApp.Actor, own.Id, new TenantChange { Overrides = new LimitOverrides { Burst = 7 } }, null, Cancel));
        var before = await FollowAsync(app);

        AssertSuccess(
            await app.Plans.PutAsync(TestApp.Actor, Plan, TestApp.Terms(requestsPerSecond: 99), null, Cancel));
        var told = await app.Feed.GetChangesAsync(Edge, before.AppliedRevision, TimeSpan.Zero, Cancel);

        var limits = Assert.Single(told.Entries.OfType<TenantEntry>()).Limits!;
        Assert.Equal((99.0, 7), (limits.RequestsPerSecond, limits.Burst));
        Assert.Single(told.Entries.OfType<PlanEntry>());
        Assert.DoesNotContain(told.Entries, entry => entry is TenantEntry tenant && tenant.Tenant == plain.Id);
        await AssertConsistentAsync(app);
    }

    private static Func<TenantExtras, Result<TenantExtras, ManagementError>> WithHost(string host) =>
        extras => extras with { Hosts = [.. extras.Hosts, host] };
}
