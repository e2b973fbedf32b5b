using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Identity;
using Millrace.Management.Feed;
using Millrace.Management.Store;
using Millrace.Management.Tenants;
using Millrace.Testing;

namespace Millrace.Management.Tests.Postgres;

/// <summary>Tests the identity feed while a database connection waits for a lost packet.</summary>
[Collection(nameof(PostgresTests))]
[Trait("Suite", "engines")]
public sealed class StalledQueryTests(SharedPostgres postgres) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;
    private readonly TaskCompletionSource<string> _stall = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose()
    {
        _stall.TrySetCanceled();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Changes_WhenAQueryOfEachTableStalls_AreDelivered()
    {
        var staller = new Staller(_stall.Task);
        var settings = TestApp.Postgres(_folder, await postgres.NewDatabaseAsync());
        await using var app = await TestApp.OpenAsync(settings, time: null, staller);
        await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel);

        foreach (var table in new[] { "counter", "regions", "audit", "plans" })
        {
            staller.Table = table;
            var page = await app.Feed.GetChangesAsync(new("edge-1", IdentityRole.Edge), 0, TimeSpan.Zero, Cancel)
                .AsTask().WaitAsync(Wait.DefaultTimeout, Cancel);

            Assert.Null(staller.Table);
            Assert.Single(page.Entries.OfType<TenantEntry>());
        }
    }

    [Fact]
    public async Task Hedge_WhenTheCopyFails_WaitsForTheOriginal()
    {
        var calls = 0;
        var result = CreateQueries().HedgeAsync(_ => ++calls == 1 ? _stall.Task : throw new IOException());
        _time.Advance(FeedQueries.HedgeDelay);
        _stall.SetResult("original");

        Assert.Equal(("original", 2), (await result, calls));
    }

    [Fact]
    public async Task Hedge_WhenEveryQueryIsSlow_LimitsTheCopiesUntilTheyEnd()
    {
        const int count = FeedQueries.CopiesMax * 3;
        var queries = CreateQueries();

        Assert.Equal(FeedQueries.CopiesMax, await CountCopiesAsync());
        // A result does not wait for the slower query, so that query can release its slot later.
        await Wait.UntilAsync(async () => await CountCopiesAsync() == FeedQueries.CopiesMax);

        async Task<int> CountCopiesAsync()
        {
            var (calls, slow) = (0, new TaskCompletionSource<int>());
            var results = Enumerable.Range(0, count).Select(_ => queries.HedgeAsync(_ =>
            {
                Interlocked.Increment(ref calls);
                return slow.Task;
            })).ToList();
            _time.Advance(FeedQueries.HedgeDelay);
            slow.SetResult(0);
            await Task.WhenAll(results);
            return calls - count;
        }
    }

    private FeedQueries CreateQueries() =>
        new(new DatabaseConnector(Options.Create(new StoreOptions { Postgres = "Host=127.0.0.1" }), []), _time);

    /// <summary>Stalls the next query of one table.</summary>
    private sealed class Staller(Task stall) : DbCommandInterceptor
    {
        private string? _table;

        public string? Table { get => _table; set => _table = value; }

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            if (Table is { } table && command.CommandText.Contains($"FROM {table}", StringComparison.Ordinal)
                && Interlocked.Exchange(ref _table, null) is not null)
            {
                await stall;
            }
            return result;
        }
    }
}
