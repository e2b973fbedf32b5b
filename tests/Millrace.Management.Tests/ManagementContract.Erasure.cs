using System.Buffers.Text;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Audit;

namespace Millrace.Management.Tests;

/// <content>The erasure of tenants, and the URLs in the audit log.</content>
public abstract partial class ManagementContract
{
    private const string HookUrl = "https://hooks.example.com/private-path";

    [Fact]
    public async Task Erase_AnActiveTenant_DoesAtOnceWhatTheEndOfTheGracePeriodDoes()
    {
        var app = await OpenWithPlanAsync(Time);
        var (tenant, other) = (await CreateTenantAsync(app), await CreateTenantAsync(app, "Other"));
        var key = await CreateKeyAsync(app, tenant.Id);
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, WithHost("a.example.com"), null, Cancel));
        var table = await FollowAsync(app);

        Assert.Null(await app.Eraser.EraseAsync("alice", tenant.Id, Cancel));
        Assert.Null(await app.Eraser.EraseAsync("bob", tenant.Id, Cancel));

        Assert.True(await app.Originals.IsErasedAsync(Edge, tenant.Id, Cancel));
        Assert.False(await app.Originals.IsErasedAsync(Edge, other.Id, Cancel));
        Assert.Empty(await app.Feed.FindKeyAsync(Edge, KeyHash.Compute(key.Text), Cancel));
        AssertRejected(ManagementErrorCode.NotFound, await app.Tenants.ResumeAsync("bob", tenant.Id, null, Cancel));
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, other.Id, WithHost("a.example.com"), null, Cancel));
        var entry = Assert.Single(await app.Audit.FindAsync(new() { Action = "tenant.erase" }, null, 9, Cancel));
        Assert.Equal(("alice", tenant.Id), (entry.Actor, entry.Tenant));
        Assert.Equal(await app.Feed.GetDigestAsync(Edge, Cancel), (await FollowAsync(app, table)).Digest);
        Assert.Equal(ManagementErrorCode.NotFound, (await app.Eraser.EraseAsync("bob", "t-none", Cancel))?.Code);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Erase_AtOnceOrAfterTheGracePeriod_RemovesOnlyItsUrlsFromTheAuditLog(bool isAtOnce)
    {
        var app = await OpenWithPlanAsync(Time);
        var (tenant, other) = (await CreateTenantAsync(app), await CreateTenantAsync(app, "Other"));
        await SetEndpointAsync(app, tenant.Id, HookUrl);
        await SetEndpointAsync(app, tenant.Id, HookUrl + "/2");
        await SetEndpointAsync(app, other.Id, "https://other.example.com/");
        AssertSuccess(await app.Purges.AddAsync(TestApp.Actor, tenant.Id, new() { Source = HookUrl }, false, Cancel));
        AssertSuccess(await app.Tenants.DeleteAsync(TestApp.Actor, tenant.Id, null, Cancel));
        await app.Housekeeping.RunOnceAsync(Cancel);
        var before = await ReadAuditLogAsync(app);

        Time.Advance(TimeSpan.FromDays(31));
        if (isAtOnce) Assert.Null(await app.Eraser.EraseAsync(TestApp.Actor, tenant.Id, Cancel));
        else await app.Housekeeping.RunOnceAsync(Cancel);

        var after = await ReadAuditLogAsync(app);
        Assert.Equal(3, before.Count(entry => Mentions(entry, HookUrl)));
        Assert.DoesNotContain(after, entry => Mentions(entry, HookUrl));
        Assert.Single(after, entry => Mentions(entry, "https://other.example.com/"));
        Assert.Equal(before.Select(entry => entry.Mark), after.Skip(1).Select(entry => entry.Mark));
        Assert.All(Directory.GetFiles(_folder, "management.db*"), file => Assert.DoesNotContain(
            HookUrl, File.ReadAllText(file, Encoding.Latin1), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""UPDATE audit SET "Before" = NULL, "After" = NULL""")]
    [InlineData("""UPDATE audit SET "After" = 'forged' WHERE "Action" = 'tenant.erase'""")]
    [InlineData("""UPDATE audit SET "Actor" = 'nobody' WHERE "Action" = 'tenant.erase'""")]
    [InlineData("""DELETE FROM audit WHERE "Action" = 'tenant.erase'""")]
    public async Task Audit_AfterAnErasure_AllowsNoOtherChange(string sql)
    {
        var app = await OpenWithPlanAsync();
        Assert.Null(await app.Eraser.EraseAsync(TestApp.Actor, (await CreateTenantAsync(app)).Id, Cancel));
        await using var db = app.Connector.Open();

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => db.Database.ExecuteSqlRawAsync(sql, Cancel));

        Assert.Contains("only added to", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Audit_StoresNoQueryOrUserInformationOfAnyUrl()
    {
        const string Url = "https://ann:SECRET@example.com/a b.png?size=1 2&token=SECRET";
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app, "Acme https://ann:SECRET@example.com/?SECRET");
        await SetEndpointAsync(app, tenant.Id, HookUrl + "?a=b&token=SECRET");
        AssertSuccess(await app.Purges.AddAsync(TestApp.Actor, tenant.Id, new() { Source = Url }, false, Cancel));

        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, extras => extras with
        {
            Pictures = new(AllowsUnsigned: false, "original:///a b.png?token=SECRET"),
            Presets = new Dictionary<string, string> { ["mark"] = $"w:90/wmu:{Encode(Url)}" },
            Dialects = [new() { Name = "imgproxy", BaseUrl = "https://ann:SECRET 1@example.com/", Sources = [Url] }],
        }, null, Cancel));

        var log = await ReadAuditLogAsync(app);
        Assert.DoesNotContain(log, entry => Mentions(entry, "SECRET"));
        Assert.All(
            [$"app={HookUrl}", "signed original:///a b.png;", $"wmu:{Encode("https://example.com/a b.png")};"],
            text => Assert.Contains(text, log[0].After, StringComparison.Ordinal));

        static string Encode(string url) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(url));
    }

    private static bool Mentions(AuditEntry entry, string text) =>
        $"{entry.Before} {entry.After}".Contains(text, StringComparison.Ordinal);

    private static async Task SetEndpointAsync(TestApp app, string tenant, string url)
    {
        var endpoint = new TenantEndpoint("app", url, [], ["whsec_" + Convert.ToBase64String(new byte[32])]);
        AssertSuccess(await app.Extras.UpdateAsync(
            TestApp.Actor, tenant, extras => extras with { Endpoints = [endpoint] }, null, Cancel));
    }
}
