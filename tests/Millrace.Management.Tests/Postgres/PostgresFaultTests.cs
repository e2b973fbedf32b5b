using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Millrace.Core.Identity;
using Millrace.Engines.Postgres;
using Millrace.Management.Store;
using Millrace.Management.Tenants;
using Millrace.Testing;

namespace Millrace.Management.Tests.Postgres;

/// <summary>Tests PostgreSQL crashes at each step of a change.</summary>
[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class PostgresFaultTests(SharedPostgres postgres) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;
    private PostgresServer _server = null!;
    private Dictionary<string, string?> _settings = [];

    private static IdentityReader Edge { get; } = new("edge-1", IdentityRole.Edge);

    public async ValueTask InitializeAsync()
    {
        _server = await postgres.ServerAsync();
        _settings = TestApp.Postgres(_folder, await postgres.NewDatabaseAsync());
        _settings["Management:Store:StatementTimeout"] = "00:00:03";
    }

    public async ValueTask DisposeAsync()
    {
        await _server.RecoverAsync(CancellationToken.None);
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("UPDATE counter")]
    [InlineData("INSERT INTO audit")]
    [InlineData("COMMIT")]
    public async Task Change_WhenTheServerCrashesMidTransaction_IsAtomic(string step)
    {
        var killer = new Killer(_server, step);
        await using var app = await TestApp.OpenAsync(_settings, time: null, killer, killer.AtCommit);
        await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        var before = await app.Feed.GetDigestAsync(Edge, Cancel);

        killer.Arm();
        var failure = await Assert.ThrowsAsync<ManagementStoreException>(
            () => app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel));
        await _server.RecoverAsync(Cancel);
        var after = await RetryAsync(() => app.Feed.GetDigestAsync(Edge, Cancel).AsTask());
        var again = await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Again", "free"), Cancel);

        Assert.Equal(step == "COMMIT", failure.MayHaveHappened);
        Assert.Equal(before, after);
        Assert.Null(again.Error);
        await AssertConsistentAsync(app, tenants: 1);
    }

    [Fact]
    public async Task Start_WhileTheServerIsDown_WaitsForIt()
    {
        await _server.KillAsync();
        var opening = TestApp.OpenAsync(_settings);
        await Task.WhenAny(opening, Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System, Cancel));
        Assert.False(opening.IsCompleted);

        await _server.StartAsync(Cancel);
        await using var app = await opening;

        Assert.Null((await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel)).Error);
    }

    [Fact]
    public async Task Start_WhenTheServerStaysDown_NamesTheSettingToCheck()
    {
        await _server.KillAsync();
        _settings["Management:Store:StartTimeout"] = "00:00:01";

        var failure = await Assert.ThrowsAsync<ManagementStoreException>(() => TestApp.OpenAsync(_settings));

        Assert.Contains("Management:Store:Postgres is reachable", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changes_WhileTheServerIsKilledRepeatedly_SurviveIfAcknowledged()
    {
        await using var one = await TestApp.OpenAsync(_settings);
        await using var two = await TestApp.OpenAsync(_settings);
        await one.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        using var done = new CancellationTokenSource();
        var working = new[] { one, two, one, two }.Select(app => WorkAsync(app, done.Token)).ToList();

        for (var kill = 0; kill < 3; kill++)
        {
            var head = await RetryAsync(() => one.Feed.GetDigestAsync(Edge, Cancel).AsTask());
            // Wait until changes succeed again, because killing a server that is still recovering tests less.
            await Wait.UntilAsync(
                async () => (await one.Feed.GetDigestAsync(Edge, Cancel)).Revision > head.Revision + 5,
                "changes resume");
            await _server.KillAsync();
            await _server.StartAsync(Cancel);
        }
        await RetryAsync(() => one.Feed.GetDigestAsync(Edge, Cancel).AsTask());
        await done.CancelAsync();
        var answered = (await Task.WhenAll(working)).SelectMany(each => each).ToList();

        foreach (var tenant in answered)
            Assert.NotNull((await two.Tenants.FindAsync(tenant, Cancel)).Value);
        var stored = await AssertConsistentAsync(one, tenants: null);
        Assert.True(stored >= answered.Count);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{answered.Count} acknowledged, {stored} stored, 3 kills");
    }

    [Fact]
    public async Task Feed_WhileTheServerIsDown_ThrowsAndThenRecovers()
    {
        await using var app = await TestApp.OpenAsync(_settings);
        await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        var head = (await app.Feed.GetDigestAsync(Edge, Cancel)).Revision;
        var waiting = app.Feed.GetChangesAsync(Edge, head, TimeSpan.FromSeconds(30), Cancel).AsTask();

        await _server.KillAsync();
        await Assert.ThrowsAsync<IdentityFeedException>(() => waiting.WaitAsync(TimeSpan.FromSeconds(20), Cancel));
        await Assert.ThrowsAsync<ManagementStoreException>(() => app.Tenants.FindAsync("t-any", Cancel));
        await _server.StartAsync(Cancel);
        var digest = await RetryAsync(() => app.Feed.GetDigestAsync(Edge, Cancel).AsTask());

        Assert.Equal(head, digest.Revision);
    }

    [Fact]
    public async Task Change_OnOneReplica_IsSeenByReadersOfAnother()
    {
        await using var one = await TestApp.OpenAsync(_settings);
        await using var two = await TestApp.OpenAsync(_settings);
        await one.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        var head = (await two.Feed.GetDigestAsync(Edge, Cancel)).Revision;

        var waiting = two.Feed.GetChangesAsync(Edge, head, TimeSpan.FromSeconds(30), Cancel).AsTask();
        await one.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel);
        var page = await waiting.WaitAsync(TimeSpan.FromSeconds(20), Cancel);

        Assert.Single(page.Entries);
    }

    [Fact]
    public async Task Change_WhenAnotherReplicaHangsMidTransaction_EventuallySucceeds()
    {
        await using var app = await TestApp.OpenAsync(_settings);
        await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        // Simulate a replica that was paused while holding the lock on the revision counter.
        await using var hung = app.Connector.Open();
        await hung.Database.BeginTransactionAsync(Cancel);
        await hung.Database.ExecuteSqlAsync($"UPDATE counter SET \"Revision\" = \"Revision\" + 1", Cancel);

        var made = await RetryAsync(
            () => app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel));

        Assert.Null(made.Error);
        await AssertConsistentAsync(app, tenants: 1);
    }

    private static async Task<List<string>> WorkAsync(TestApp app, CancellationToken done)
    {
        var answered = new List<string>();
        while (!done.IsCancellationRequested)
        {
            try
            {
                var made = await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel);
                answered.Add(made.Value!.Id);
            }
            catch (ManagementStoreException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancel);
            }
        }
        return answered;
    }

    // Checks that the snapshot matches the digest, and that tenant rows and audit entries correspond one to one.
    private static async Task<int> AssertConsistentAsync(TestApp app, int? tenants)
    {
        var table = new IdentityTable();
        await foreach (var page in app.Feed.ReadSnapshotAsync(Edge, Cancel)) table.Apply(page);
        Assert.Equal(await app.Feed.GetDigestAsync(Edge, Cancel), table.Digest);
        await using var db = app.Connector.Open();
        var created = db.Audit.Where(row => row.Action == "tenant.create").Select(row => row.Tenant!).ToList();
        var stored = db.Tenants.Select(row => row.Id).ToList();
        Assert.Equal(stored.Order(StringComparer.Ordinal), created.Order(StringComparer.Ordinal));
        Assert.True(tenants is null || tenants == stored.Count);
        return stored.Count;
    }

    private static async Task<T> RetryAsync<T>(Func<Task<T>> ask)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                return await ask();
            }
            catch (Exception exception) when (exception is ManagementStoreException or IdentityFeedException
                && TimeProvider.System.GetElapsedTime(start) < Wait.DefaultTimeout)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancel);
            }
        }
    }

    /// <summary>Kills the server when a change reaches the given SQL statement.</summary>
    private sealed class Killer(PostgresServer server, string step) : DbCommandInterceptor
    {
        private int _isArmed;

        public CommitKiller AtCommit => new(this);

        public void Arm() => Volatile.Write(ref _isArmed, 1);

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            await KillAtAsync(command.CommandText);
            return result;
        }

        public override async ValueTask<int> NonQueryExecutedAsync(
            DbCommand command, CommandExecutedEventData eventData, int result,
            CancellationToken cancellationToken = default)
        {
            await KillAtAsync(command.CommandText);
            return result;
        }

        public async Task KillAtAsync(string text)
        {
            if (text.Contains(step, StringComparison.OrdinalIgnoreCase) && Interlocked.Exchange(ref _isArmed, 0) == 1)
                await server.KillAsync();
        }
    }

    private sealed class CommitKiller(Killer killer) : DbTransactionInterceptor
    {
        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            await killer.KillAtAsync("COMMIT");
            return result;
        }
    }
}
