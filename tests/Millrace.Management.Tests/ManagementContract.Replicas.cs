using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Audit;
using Millrace.Management.Store;
using Millrace.Management.Tenants;

namespace Millrace.Management.Tests;

public abstract partial class ManagementContract
{
    [Fact]
    public async Task Model_HasNoPendingMigrations()
    {
        var app = await OpenAsync();

        await using var db = app.Connector.Open();

        Assert.False(db.Database.HasPendingModelChanges(), "Run: ./dev migration NameOfTheChange");
    }

    [Fact]
    public async Task Open_Concurrently_MigratesOnce()
    {
        var apps = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => OpenAsync(), Cancel)));

        foreach (var app in apps) await app.Feed.GetDigestAsync(Edge, Cancel);
        AssertSuccess(await apps[7].Plans.PutAsync(TestApp.Actor, Plan, TestApp.Terms(), null, Cancel));
        Assert.NotNull((await apps[0].Plans.FindAsync(Plan, Cancel)).Value);
    }

    [Fact]
    public async Task Open_AfterANewerBuildMigrated_Throws()
    {
        var app = await OpenAsync();
        await using (var db = app.Connector.Open())
        {
            await db.Database.ExecuteSqlAsync(
                $"""INSERT INTO "__EFMigrationsHistory" VALUES ('99990101000000_Later', '99.0.0')""", Cancel);
        }

        var refused = await Assert.ThrowsAsync<ManagementStoreException>(() => OpenAsync());

        Assert.Contains("99990101000000_Later", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_WithADifferentSealFile_Throws()
    {
        await OpenAsync();

        var refused = await Assert.ThrowsAsync<ManagementStoreException>(
            () => OpenAsync(settings: ("SealFile", Path.Combine(_folder, "other.seal"))));

        Assert.Contains("SealFile", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UpdateTenant_ConcurrentlyOnTwoReplicas_LosesNoUpdates()
    {
        var apps = new[] { await OpenWithPlanAsync(), await OpenAsync() };
        var tenant = await CreateTenantAsync(apps[0]);

        var won = await Task.WhenAll(apps.SelectMany(app => Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            var won = 0;
            for (var change = 0; change < 25; change++)
            {
                var seen = AssertSuccess(await app.Tenants.FindAsync(tenant.Id, Cancel));
                var next = int.TryParse(seen.Name, out var number) ? number + 1 : 1;
                var outcome = await app.Tenants.UpdateAsync(
                    TestApp.Actor, tenant.Id, new TenantChange { Name = $"{next}" }, seen.Revision, Cancel);
                if (outcome.Error is null) won++;
                else AssertRejected(ManagementErrorCode.Outdated, outcome);
            }
            return won;
        }, Cancel))));

        // Each successful update incremented the previous value, so the final value shows that no update was lost.
        var last = AssertSuccess(await apps[1].Tenants.FindAsync(tenant.Id, Cancel));
        Assert.Equal(FormattableString.Invariant($"{won.Sum()}"), last.Name);
        await AssertConsistentAsync(apps[0]);
    }

    [Fact]
    public async Task Changes_FromTwoReplicas_AppearInRevisionOrder()
    {
        var apps = new[] { await OpenWithPlanAsync(), await OpenAsync() };
        using var done = new CancellationTokenSource();
        var table = new IdentityTable();
        var reading = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested) await FollowAsync(apps[1], table);
        }, Cancel);

        await Task.WhenAll(apps.SelectMany(app => Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            for (var change = 0; change < 25; change++) await CreateTenantAsync(app);
        }, Cancel))));
        await done.CancelAsync();
        await reading;
        await FollowAsync(apps[1], table);

        // If a revision had been committed behind the reader's position, the reader would never have seen it.
        Assert.Equal(101, table.Count);
        Assert.Equal(await apps[0].Feed.GetDigestAsync(Edge, Cancel), table.Digest);
    }

    [Fact]
    public async Task Host_RequestedConcurrently_IsAssignedToOneTenant()
    {
        var apps = new[] { await OpenWithPlanAsync(), await OpenAsync() };
        var tenants = new List<TenantView>();
        for (var number = 0; number < 8; number++) tenants.Add(await CreateTenantAsync(apps[0]));

        var outcomes = await Task.WhenAll(tenants.Select((tenant, index) => Task.Run(
            () => apps[index % 2].Extras.UpdateAsync(
                TestApp.Actor, tenant.Id, WithHost("img.example.com"), null, Cancel), Cancel)));

        Assert.Single(outcomes, outcome => outcome.Error is null);
        Assert.All(
            outcomes.Where(outcome => outcome.Error is not null),
            lost => AssertRejected(ManagementErrorCode.Conflict, lost));
    }

    [Fact]
    public async Task Audit_CanBeFilteredByTenantActorTimeActionAndSubject()
    {
        var app = await OpenWithPlanAsync(Time);
        var (tenant, other) = (await CreateTenantAsync(app), await CreateTenantAsync(app, "Other"));
        var key = await CreateKeyAsync(app, tenant.Id);
        Time.Advance(TimeSpan.FromMinutes(1));
        AssertSuccess(await app.Keys.RevokeAsync("alice", tenant.Id, key.Key.Id, Cancel));

        async Task<IEnumerable<string>> ActionsAsync(AuditFilter filter) =>
            (await app.Audit.FindAsync(filter, null, 100, Cancel)).Select(entry => entry.Action);

        Assert.Equal(["key.revoke", "key.create", "tenant.create"], await ActionsAsync(new() { Tenant = tenant.Id }));
        Assert.Equal(["tenant.create"], await ActionsAsync(new() { Tenant = other.Id }));
        Assert.Equal(["key.revoke"], await ActionsAsync(new() { Actor = "alice" }));
        Assert.Equal(["key.revoke"], await ActionsAsync(new() { From = Time.GetUtcNow() }));
        Assert.Equal(4, (await ActionsAsync(new() { Until = Time.GetUtcNow() })).Count());
        Assert.Equal(["plan.create"], await ActionsAsync(new() { Action = "plan.create" }));
        Assert.Equal(["key.revoke", "key.create"], await ActionsAsync(new() { Subject = $"key/{key.Key.Id}" }));
    }

    [Theory]
    [InlineData("UPDATE audit SET \"Actor\" = 'nobody'")]
    [InlineData("DELETE FROM audit")]
    public async Task Audit_IsAppendOnly(string sql)
    {
        var app = await OpenWithPlanAsync();
        await CreateTenantAsync(app);
        var before = await ReadAuditLogAsync(app);

        await using (var db = app.Connector.Open())
        {
            var refused = await Assert.ThrowsAnyAsync<Exception>(
                () => db.Database.ExecuteSqlRawAsync(sql, Cancel));
            Assert.Contains("only added to", refused.Message, StringComparison.Ordinal);
        }

        Assert.Equal(before, await ReadAuditLogAsync(app));
    }

    [Fact]
    public async Task Audit_AcrossPages_ListsEachEntryOnce()
    {
        var app = await OpenWithPlanAsync();
        AssertSuccess(await app.Tenants.CreateAsync(
            TestApp.Actor, [.. Enumerable.Repeat(new NewTenant("Acme", Plan), 25)], Cancel));
        for (var number = 0; number < 25; number++) await CreateTenantAsync(app);

        var all = new List<AuditEntry>();
        IReadOnlyList<AuditEntry> page;
        do
        {
            page = await app.Audit.ListAsync(all.Count == 0 ? null : all[^1].Mark, null, 7, Cancel);
            all.AddRange(page);
        }
        while (page.Count > 0);

        Assert.Equal(51, all.DistinctBy(entry => entry.Mark).Count());
        Assert.Equal(51, all.Count);
    }
}
