using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Imaging.Signing;

namespace Millrace.Management.Tests;

public abstract partial class ManagementContract
{
    private const string Secret = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private const string PairKey = "00112233445566778899aabbccddeeff";

    private static TenantEndpoint Endpoint { get; } = new("ends", "https://hooks.example.com/m", [], [Secret]);

    [Fact]
    public async Task Extras_InTheFeed_IncludeEndpointSecretsOnlyForSenders()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, extras => extras with
        {
            Endpoints = [Endpoint],
            SigningPairs = [new UrlSigningPair("one", PairKey, PairKey)],
        }, null, Cancel));

        var edge = await ReadExtrasAsync(app, Edge);
        var sender = await ReadExtrasAsync(app, Sender);

        Assert.Empty(Assert.Single(edge.Endpoints).Secrets);
        Assert.Equal([Secret], Assert.Single(sender.Endpoints).Secrets);
        Assert.Equal(PairKey, Assert.Single(edge.SigningPairs).Key);
        Assert.DoesNotContain(
            await ReadAuditLogAsync(app),
            entry => entry.ToString().Contains(Secret) || entry.ToString().Contains(PairKey));
    }

    [Fact]
    public async Task Extras_AreEncryptedInTheDatabase()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        AssertSuccess(await app.Extras.UpdateAsync(
            TestApp.Actor, tenant.Id, extras => extras with { Endpoints = [Endpoint] }, null, Cancel));

        await using var db = app.Connector.Open();
        var stored = (await db.Tenants.AsNoTracking().SingleAsync(row => row.Id == tenant.Id, Cancel)).Extras!;

        Assert.DoesNotContain("whsec", Encoding.Latin1.GetString(stored), StringComparison.Ordinal);
        Assert.Equal(
            Secret, Assert.Single(AssertSuccess(await app.Extras.FindAsync(tenant.Id, Cancel)).Endpoints).Secrets[0]);
    }

    [Fact]
    public async Task Extras_CopiedToAnotherTenantsRow_CannotBeDecrypted()
    {
        var app = await OpenWithPlanAsync();
        var (tenant, thief) = (await CreateTenantAsync(app), await CreateTenantAsync(app, "Thief"));
        AssertSuccess(await app.Extras.UpdateAsync(
            TestApp.Actor, tenant.Id, extras => extras with { Endpoints = [Endpoint] }, null, Cancel));
        await using (var db = app.Connector.Open())
        {
            var rows = await db.Tenants.ToDictionaryAsync(row => row.Id, Cancel);
            rows[thief.Id].Extras = rows[tenant.Id].Extras;
            await db.SaveChangesAsync(Cancel);
        }

        await Assert.ThrowsAsync<InvalidDataException>(() => app.Extras.FindAsync(thief.Id, Cancel));
        var told = await Assert.ThrowsAsync<IdentityFeedException>(() => FollowAsync(app));

        Assert.Contains("SealFile", told.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("?format=webp&width=0300", "width=300&format=webp")]
    [InlineData("gravity=center&fit=cover&width=30&height=10", "width=30&height=10&fit=cover&gravity=center")]
    [InlineData("gravity=center", "gravity=center")]
    public async Task Presets_AreStoredInCanonicalForm(string given, string stored)
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);

        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, extras => extras with
        {
            Presets = new Dictionary<string, string> { ["card"] = given },
        }, null, Cancel));

        Assert.Equal(stored, AssertSuccess(await app.Extras.FindAsync(tenant.Id, Cancel)).Presets["card"]);
    }

    [Fact]
    public async Task Host_BelongsToOneTenantAtATime()
    {
        var app = await OpenWithPlanAsync();
        var (one, two) = (await CreateTenantAsync(app), await CreateTenantAsync(app, "Two"));
        AssertSuccess(await app.Extras.UpdateAsync(TestApp.Actor, one.Id, WithHost("img.example.com"), null, Cancel));

        var taken = await app.Extras.UpdateAsync(TestApp.Actor, two.Id, WithHost("img.example.com"), null, Cancel);
        AssertSuccess(
            await app.Extras.UpdateAsync(TestApp.Actor, one.Id, extras => extras with { Hosts = [] }, null, Cancel));
        var free = await app.Extras.UpdateAsync(TestApp.Actor, two.Id, WithHost("img.example.com"), null, Cancel);

        AssertRejected(ManagementErrorCode.Conflict, taken);
        AssertSuccess(free);
    }

    public static TheoryData<string, TenantExtras> InvalidExtras => new()
    {
        { "host", new TenantExtras { Hosts = ["IMG.example.com"] } },
        { "host twice", new TenantExtras { Hosts = ["a.example", "a.example"] } },
        { "hosts", new TenantExtras { Hosts = [.. Enumerable.Range(0, 21).Select(n => $"h{n}.example")] } },
        { "preset", new TenantExtras { Presets = new Dictionary<string, string> { ["a"] = "width=-1" } } },
        { "preset name", new TenantExtras { Presets = new Dictionary<string, string> { ["A b"] = "width=1" } } },
        { "source", new TenantExtras { Sources = [new AllowedSource("ftp", "example.com", null)] } },
        { "source port", new TenantExtras { Sources = [new AllowedSource("https", "example.com", 0)] } },
        { "originals", new TenantExtras { Originals = ["local:///anna"] } },
        { "all originals", new TenantExtras { Originals = ["local:///"] } },
        { "fallback", new TenantExtras
        {
            Originals = ["local:///anna/"],
            Pictures = new ImageUrlSettings(false, "local:///bert/none.png"),
        } },
        { "pair", new TenantExtras { SigningPairs = [new UrlSigningPair("a", "zz", PairKey)] } },
        { "odd URL", new TenantExtras { Endpoints = [Endpoint with { Url = "https://0x7f.1/" }] } },
        { "user in URL", new TenantExtras { Endpoints = [Endpoint with { Url = "https://a:b@example.com/" }] } },
        { "fragment", new TenantExtras { Endpoints = [Endpoint with { Url = "https://example.com/#a" }] } },
        { "secret", new TenantExtras { Endpoints = [Endpoint with { Secrets = ["whsec_short"] }] } },
        { "no secret", new TenantExtras { Endpoints = [Endpoint with { Secrets = [] }] } },
        { "type", new TenantExtras { Endpoints = [Endpoint with { Types = ["job.unheard-of"] }] } },
        { "endpoint twice", new TenantExtras { Endpoints = [Endpoint, Endpoint] } },
    };

    [Theory]
    [MemberData(nameof(InvalidExtras))]
    public async Task Extras_WhenInvalid_AreRejected(string what, TenantExtras extras)
    {
        Assert.NotEmpty(what);
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);

        var outcome = await app.Extras.UpdateAsync(TestApp.Actor, tenant.Id, _ => extras, null, Cancel);

        AssertRejected(ManagementErrorCode.Invalid, outcome);
        Assert.Equal(tenant, AssertSuccess(await app.Tenants.FindAsync(tenant.Id, Cancel)));
    }

    [Fact]
    public async Task Extras_OverTheSizeLimit_AreRejected()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        var far = "https://example.com/" + new string('a', 2_000);
        var endpoints = Enumerable.Range(0, 20).Select(n => Endpoint with { Name = $"e{n}", Url = far });
        var sources = Enumerable.Range(0, 100).Select(n => new AllowedSource("https", CreateLongHostName(n), null));

        var outcome = await app.Extras.UpdateAsync(
            TestApp.Actor, tenant.Id, extras => extras with { Endpoints = [.. endpoints], Sources = [.. sources] },
            null, Cancel);

        AssertRejected(ManagementErrorCode.Limit, outcome);
    }

    // Returns a host name of 247 characters.
    private static string CreateLongHostName(int number) =>
        string.Join('.', Enumerable.Repeat(new string('a', 60), 4)) + FormattableString.Invariant($".e{number:D2}");

    private static async Task<TenantExtras> ReadExtrasAsync(TestApp app, IdentityReader reader)
    {
        var page = await app.Feed.GetChangesAsync(reader, 0, TimeSpan.Zero, Cancel);
        return Assert.Single(page.Entries.OfType<TenantEntry>()).Extras!;
    }
}
