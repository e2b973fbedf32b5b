using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Identity;
using Millrace.Management.Keys;
using Millrace.Management.Tenants;
using Millrace.Primitives;

namespace Millrace.Management.Tests;

/// <summary>
/// Contract tests for the management store, with one subclass per database engine. The tests are grouped by feature in
/// the other files of this partial class.
/// </summary>
public abstract partial class ManagementContract : IAsyncLifetime
{
    protected const string Plan = "free";

    private readonly List<TestApp> _apps = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;
    private Dictionary<string, string?> _settings = [];

    protected static IdentityReader Edge { get; } = new("edge-1", IdentityRole.Edge);

    protected static IdentityReader Sender { get; } = new("sender-1", IdentityRole.Sender);

    protected FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 11, 25, 12, 0, 0, TimeSpan.Zero));

    /// <summary>Returns the settings for a new, empty database.</summary>
    /// <param name="folder">Temporary directory that is deleted after the test.</param>
    protected abstract Task<Dictionary<string, string?>> NewStoreAsync(string folder);

    public async ValueTask InitializeAsync() => _settings = await NewStoreAsync(_folder);

    public async ValueTask DisposeAsync()
    {
        foreach (var app in _apps) await app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Opens another management instance on this test's database.</summary>
    protected async Task<TestApp> OpenAsync(TimeProvider? time = null, params (string Name, string Value)[] settings)
    {
        var all = new Dictionary<string, string?>(_settings);
        foreach (var (name, value) in settings) all["Management:Store:" + name] = value;
        var app = await TestApp.OpenAsync(all, time);
        lock (_apps) _apps.Add(app);
        return app;
    }

    /// <summary>Opens a management instance on this test's database and creates a plan.</summary>
    protected async Task<TestApp> OpenWithPlanAsync(
        TimeProvider? time = null, params (string Name, string Value)[] settings)
    {
        var app = await OpenAsync(time, settings);
        AssertSuccess(await app.Plans.PutAsync(TestApp.Actor, Plan, TestApp.Terms(), null, Cancel));
        return app;
    }

    protected static async Task<TenantView> CreateTenantAsync(TestApp app, string name = "Acme") =>
        AssertSuccess(await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant(name, Plan), Cancel));

    protected static async Task<NewKey> CreateKeyAsync(TestApp app, string tenant, DateTimeOffset? expiresAt = null) =>
        AssertSuccess(
            await app.Keys.CreateAsync(TestApp.Actor, tenant, new KeyRequest("", KeyScopes.All, expiresAt), Cancel));

    /// <summary>Asserts that the operation succeeded and returns its value.</summary>
    protected static T AssertSuccess<T>(Result<T, ManagementError> outcome)
        where T : notnull
    {
        Assert.Null(outcome.Error);
        return outcome.Value!;
    }

    /// <summary>Asserts that the operation was rejected with the given error code.</summary>
    protected static void AssertRejected<T>(ManagementErrorCode code, Result<T, ManagementError> outcome)
        where T : notnull
    {
        Assert.NotNull(outcome.Error);
        Assert.Equal(code, outcome.Error.Code);
        Assert.EndsWith(".", outcome.Error.Message, StringComparison.Ordinal);
    }

    /// <summary>Applies all pending feed changes to an identity table and returns the table.</summary>
    protected static async Task<IdentityTable> FollowAsync(TestApp app, IdentityTable? table = null)
    {
        table ??= new IdentityTable();
        while (true)
        {
            var page = await app.Feed.GetChangesAsync(Edge, table.AppliedRevision, TimeSpan.Zero, Cancel);
            Assert.False(page.NeedsSnapshot);
            table.Apply(page);
            if (page.Reaches == page.Head) return table;
        }
    }

    /// <summary>Asserts that the feed, digest, revision counter and audit log are consistent.</summary>
    protected static async Task AssertConsistentAsync(TestApp app)
    {
        var table = await FollowAsync(app);
        var digest = await app.Feed.GetDigestAsync(Edge, Cancel);
        Assert.Equal(digest, table.Digest);
        var audit = await ReadAuditLogAsync(app);
        Assert.All(audit, entry => Assert.True(entry.Mark.Revision <= digest.Revision));
        Assert.Equal(audit.Count, audit.DistinctBy(entry => entry.Mark).Count());
    }

    private static async Task<List<Audit.AuditEntry>> ReadAuditLogAsync(TestApp app)
    {
        var all = new List<Audit.AuditEntry>();
        while (true)
        {
            var page = await app.Audit.ListAsync(
                all.Count == 0 ? null : all[^1].Mark, null, Audit.AuditReader.PageMax, Cancel);
            all.AddRange(page);
            if (page.Count < Audit.AuditReader.PageMax) return all;
        }
    }
}
