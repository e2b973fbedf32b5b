using Millrace.Core.Identity;
using Millrace.Management.Store;
using Millrace.Management.Tenants;
using Millrace.Primitives;

namespace Millrace.Management.Tests;

public abstract partial class ManagementContract
{
    [Fact]
    public async Task CreateTenant_AssignsAnUnguessableId()
    {
        var app = await OpenWithPlanAsync();

        var tenants = AssertSuccess(await app.Tenants.CreateAsync(
            TestApp.Actor, [.. Enumerable.Repeat(new NewTenant("Acme", Plan), 100)], Token));

        Assert.All(tenants, tenant => Assert.Matches("^t-[a-z0-9]{20,}$", tenant.Id));
        Assert.Equal(100, tenants.DistinctBy(tenant => tenant.Id).Count());
        Assert.Equal(100, tenants.DistinctBy(tenant => tenant.Revision).Count());
    }

    [Fact]
    public async Task SearchTenants_MatchesLiteralTextInAnyCaseAcrossPages()
    {
        var app = await OpenWithPlanAsync();
        string[] names = ["Acme", "The ACME shop", "50% *off*", "a_b [c]?", "x\\y"];
        var all = AssertSuccess(await app.Tenants.CreateAsync(
            TestApp.Actor, [.. names.Select(name => new NewTenant(name, Plan))], Token));
        (string Text, string[] Names)[] searches =
        [
            ("aCme", names[..2]), ("%", [names[2]]), ("*", [names[2]]), ("_", [names[3]]), ("[c]?", [names[3]]),
            ("\\", [names[4]]), ("t", [names[1]]), (all[4].Id[..12], [names[4]]), ("none", []),
        ];

        foreach (var (text, expected) in searches)
        {
            var (filter, found) = (new TenantFilter { Search = text }, new List<TenantView>());
            while (await app.Tenants.SearchAsync(found.LastOrDefault()?.Id, 1, filter, Token) is [var next])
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
            TestApp.Actor, [.. names.Reverse().Select(name => new NewTenant(name, Plan))], Token));
        var (filter, found) = (new TenantFilter { OrdersByName = true }, new List<TenantView>());

        while (await app.Tenants.SearchAsync(found.LastOrDefault()?.Id, 1, filter, Token) is [var next])
            found.Add(next);

        Assert.Equal(names, found.Select(tenant => tenant.Name), StringComparer.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task TenantNames_PreferATenantThatIsNotDeleted()
    {
        var app = await OpenWithPlanAsync();
        var (deleted, live) = (await CreateTenantAsync(app), await CreateTenantAsync(app));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, deleted.Id, null, Token));

        var id = AssertSuccess(await new Management.Routes.TenantNames(app.Connector).ResolveAsync("Acme", Token));

        Assert.Equal(live.Id, id);
    }

    [Fact]
    public async Task PlanHistory_IncludesPlanChangesAndDeletedTenants()
    {
        var app = await OpenWithPlanAsync(Time);
        AssertSuccess(await app.Plans.PutAsync(TestApp.Actor, "other", TestApp.Terms(), null, Token));
        var begun = Time.GetUtcNow();
        var tenants = new List<TenantView>();
        for (var number = 0; number < 5; number++) tenants.Add(await CreateTenantAsync(app));
        Time.Advance(TimeSpan.FromHours(1));
        AssertSuccess(await app.Tenants.UpdateAsync(
            TestApp.Actor, tenants[1].Id, new TenantChange { Plan = "other" }, null, Token));
        Time.Advance(TimeSpan.FromHours(1));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenants[2].Id, null, Token));

        var read = new List<TenantPlans>();
        while (await app.PlanHistory.ReadAsync(read.LastOrDefault()?.Tenant, 2, Token) is { Count: > 0 } page)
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
        var outcome = await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant(given, Plan), Token);

        AssertRejected(ManagementErrorCode.Invalid, outcome);
        Assert.Empty(await app.Tenants.ListAsync(null, 10, null, Token));
    }

    [Fact]
    public async Task CreateTenants_WhenOneIsInvalid_CreatesNone()
    {
        var app = await OpenWithPlanAsync();
        var before = await app.Feed.GetDigestAsync(Edge, Token);

        var outcome = await app.Tenants.CreateAsync(
            TestApp.Actor, [new NewTenant("Acme", Plan), new NewTenant("Other", "no-such-plan")], Token);

        AssertRejected(ManagementErrorCode.Invalid, outcome);
        Assert.Empty(await app.Tenants.ListAsync(null, 10, null, Token));
        Assert.Equal(before, await app.Feed.GetDigestAsync(Edge, Token));
    }

    [Fact]
    public async Task UpdateTenant_TwiceWithTheSameRevision_SucceedsOnce()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        var change = new TenantChange { Name = "Ähm & Söhne 株式会社 🦉" };

        var first = AssertSuccess(
            await app.Tenants.UpdateAsync(TestApp.Actor, tenant.Id, change, tenant.Revision, Token));
        var second = await app.Tenants.UpdateAsync(
            TestApp.Actor, tenant.Id, new TenantChange { Name = "Late" }, tenant.Revision, Token);

        AssertRejected(ManagementErrorCode.Outdated, second);
        Assert.True(first.Revision > tenant.Revision);
        Assert.Equal(first, AssertSuccess(await app.Tenants.FindAsync(tenant.Id, Token)));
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
        AssertSuccess(await app.Tenants.SuspendAsync(TestApp.Actor, tenant.Id, null, Token));
        var suspended = await StandingAsync();
        AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Token));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Token));
        var deleted = await StandingAsync();
        AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Token));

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
        AssertSuccess(await app.Tenants.SuspendAsync(TestApp.Actor, tenant.Id, null, Token));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Token));

        var taken = AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Token));
        var resumed = AssertSuccess(await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Token));

        Assert.Equal((TenantState.Suspended, TenantState.Active), (taken.State, resumed.State));
    }

    [Fact]
    public async Task Purge_AfterTheGracePeriod_RemovesKeysHostsAndSecrets()
    {
        var app = await OpenWithPlanAsync(Time);
        var tenant = await CreateTenantAsync(app);
        var key = await CreateKeyAsync(app, tenant.Id);
        var other = await CreateTenantAsync(app, "Other");
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, WithHost("img.example.com"), null, Token));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Token));

        Time.Advance(TimeSpan.FromDays(29));
        await app.Housekeeping.RunOnceAsync(Token);
        var within = await app.Tenants.FindAsync(tenant.Id, Token);
        Time.Advance(TimeSpan.FromDays(2));
        await app.Housekeeping.RunOnceAsync(Token);

        Assert.NotNull(within.Value);
        AssertRejected(ManagementErrorCode.NotFound, await app.Tenants.FindAsync(tenant.Id, Token));
        AssertRejected(
            ManagementErrorCode.NotFound, await app.Tenants.ResumeAsync(TestApp.Actor, tenant.Id, null, Token));
        Assert.Empty(await app.Feed.FindKeyAsync(Edge, KeyHash.Compute(key.Text), Token));
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, other.Id, WithHost("img.example.com"), null, Token));
        await AssertConsistentAsync(app);
    }

    [Fact]
    public async Task Purge_AfterAClockJump_IsPostponed()
    {
        var time = new JumpingTimeProvider(Time);
        var app = await OpenWithPlanAsync(time, ("ClockRest", "01:00:00"));
        var tenant = await CreateTenantAsync(app);
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Token));
        Time.Advance(TimeSpan.FromHours(2));
        await app.Housekeeping.RunOnceAsync(Token);

        time.Jump(TimeSpan.FromDays(365));
        await app.Housekeeping.RunOnceAsync(Token);
        var afterJump = await app.Tenants.FindAsync(tenant.Id, Token);
        Time.Advance(TimeSpan.FromMinutes(50));
        time.Jump(TimeSpan.FromDays(-365));
        await app.Housekeeping.RunOnceAsync(Token);
        Time.Advance(TimeSpan.FromHours(2));
        await app.Housekeeping.RunOnceAsync(Token);

        Assert.NotNull(afterJump.Value);
        Assert.NotNull((await app.Tenants.FindAsync(tenant.Id, Token)).Value);
    }

    [Fact]
    public async Task UpdatePlan_RepublishesTheLimitsOfTenantsWithOverrides()
    {
        var app = await OpenWithPlanAsync();
        var own = await CreateTenantAsync(app);
        var plain = await CreateTenantAsync(app, "Plain");
        AssertSuccess(await app.Tenants.UpdateAsync(
            TestApp.Actor, own.Id, new TenantChange { Overrides = new LimitOverrides { Burst = 7 } }, null, Token));
        var before = await FollowAsync(app);

        AssertSuccess(await app.Plans.PutAsync(TestApp.Actor, Plan, TestApp.Terms(requestsPerSecond: 99), null, Token));
        var told = await app.Feed.GetChangesAsync(Edge, before.AppliedRevision, TimeSpan.Zero, Token);

        var limits = Assert.Single(told.Entries.OfType<TenantEntry>()).Limits!;
        Assert.Equal((99.0, 7), (limits.RequestsPerSecond, limits.Burst));
        Assert.Single(told.Entries.OfType<PlanEntry>());
        Assert.DoesNotContain(told.Entries, entry => entry is TenantEntry tenant && tenant.Tenant == plain.Id);
        await AssertConsistentAsync(app);
    }

    private static Func<TenantExtras, Result<TenantExtras, ManagementError>> WithHost(string host) =>
        extras => extras with { Hosts = [.. extras.Hosts, host] };
}
