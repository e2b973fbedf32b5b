using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Identity;
using Millrace.Identity.Feed;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Feed;

public sealed class HttpIdentityFeedTests : IDisposable
{
    private static readonly IdentityReader Edge = new("edge-1", IdentityRole.Edge);

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Snapshot_WithSeveralPages_IsComplete()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(25));
        server.Feed.PageEntries = 10;
        using var feed = FeedServer.Client(_folder, server.Address);

        var pages = await PagesAsync(feed);

        Assert.Equal([10, 10, 7], pages.Select(page => page.Entries.Count));
        Assert.Equal([false, false, true], pages.Select(page => page.IsLast));
    }

    [Fact]
    public async Task ChangesKeysAndDigest_MatchServer()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(3));
        using var feed = FeedServer.Client(_folder, server.Address);

        var page = await feed.GetChangesAsync(Edge, 2, TimeSpan.Zero, Cancel);
        var found = await feed.FindKeyAsync(Edge, Accounts.Hash(1), Cancel);
        var none = await feed.FindKeyAsync(Edge, Accounts.Hash(99), Cancel);
        var digest = await feed.GetDigestAsync(Edge, Cancel);

        Assert.Equal((3, 5L, 5L), (page.Entries.Count, page.Reaches, page.Head));
        Assert.Equal(3, found.Count);
        Assert.Empty(none);
        Assert.Equal(await server.Feed.GetDigestAsync(Edge, Cancel), digest);
    }

    [Fact]
    public async Task Changes_WhenNothingChanged_WaitsForNextChange()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        using var feed = FeedServer.Client(_folder, server.Address);

        var waiting = feed.GetChangesAsync(Edge, 3, TimeSpan.FromSeconds(25), Cancel).AsTask();
        await Wait.UntilAsync(() => server.Feed.ChangeCalls == 1, "the request reaches the server");
        Assert.False(waiting.IsCompleted);
        server.Feed.Put(Accounts.Key(7, "t"));

        Assert.Single((await waiting.WaitAsync(Wait.DefaultTimeout, Cancel)).Entries);
    }

    [Fact]
    public async Task Snapshot_WhenTruncatedAnywhere_Throws()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(30));
        server.Feed.PageEntries = 10;
        using var feed = FeedServer.Client(_folder, server.Address);
        var whole = (await PagesAsync(feed)).Sum(page => IdentitySerializer.Write(page).Length + 1);

        for (var cut = 1; cut < whole - 1; cut += 449)
        {
            server.CutsAfter = cut;
            await Assert.ThrowsAsync<IdentityFeedException>(() => PagesAsync(feed));
        }
    }

    [Fact]
    public async Task Snapshot_WhenManagementAlwaysPauses_SucceedsOnALaterAttempt()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(15));
        server.Feed.PageEntries = 10;
        var time = new FakeTimeProvider();
        using var feed = FeedServer.Client(_folder, time, server.Address);

        await Assert.ThrowsAsync<IdentityFeedException>(ReadWithPauseAsync);
        await Assert.ThrowsAsync<IdentityFeedException>(ReadWithPauseAsync);
        Assert.True((await ReadWithPauseAsync()).IsLast);
        // After a success, a hung replica is detected as quickly as before.
        await Assert.ThrowsAsync<IdentityFeedException>(ReadWithPauseAsync);

        async Task<IdentityPage> ReadWithPauseAsync()
        {
            var pause = new TaskCompletionSource();
            server.SnapshotPause = pause.Task;
            await using var pages = feed.ReadSnapshotAsync(Edge, Cancel).GetAsyncEnumerator(Cancel);
            await pages.MoveNextAsync();
            var second = pages.MoveNextAsync();
            time.Advance(TimeSpan.FromSeconds(8));
            pause.SetResult();
            await second;
            return pages.Current;
        }
    }

    [Fact]
    public async Task Request_WhenFirstAddressIsDown_UsesNext()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        using var feed = FeedServer.Client(_folder, DeadAddress(), server.Address);

        Assert.Equal(3, (await feed.FindKeyAsync(Edge, Accounts.Hash(0), Cancel)).Count);
        Assert.Single(await PagesAsync(feed));
    }

    [Fact]
    public async Task Request_WhenFirstAddressHangs_UsesAndThenPrefersNext()
    {
        await using var silent = await FeedServer.StartAsync();
        silent.IsSilent = true;
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        using var feed = FeedServer.Client(_folder, silent.Address, server.Address);

        await feed.GetDigestAsync(Edge, Cancel);
        await feed.GetDigestAsync(Edge, Cancel);

        Assert.Equal((1, 2), (silent.Calls, server.Calls));
    }

    // The handshake gets no response, as if its packets were dropped. The fake clock leaves only the connect timeout.
    [Fact]
    public async Task Request_WhenFirstAddressDoesNotConnectInTime_UsesNext()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        using var feed = FeedServer.Client(
            _folder, new FakeTimeProvider(), $"https://{silent.LocalEndpoint}", server.Address);

        Assert.Equal(3, (await feed.FindKeyAsync(Edge, Accounts.Hash(0), Cancel)).Count);
    }

    [Fact]
    public async Task Request_WhenAllAddressesAreDown_Throws()
    {
        using var feed = FeedServer.Client(_folder, DeadAddress(), DeadAddress());

        await Assert.ThrowsAsync<IdentityFeedException>(async () => await feed.GetDigestAsync(Edge, Cancel));
    }

    [Fact]
    public async Task Request_WithWrongSecret_Reports401WithoutSecret()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        using var feed = FeedServer.Client(_folder, server.Address);
        var file = Path.Combine(_folder.Path, "other");
        await File.WriteAllTextAsync(file, "another-secret-of-sorts", Cancel);
        using var stranger = new HttpIdentityFeed(
            Options.Create(new HttpFeedOptions
            {
                Addresses = [server.Address],
                SecretFile = file,
            }), TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<IdentityFeedException>(
            async () => await stranger.GetDigestAsync(Edge, Cancel));

        Assert.Contains("401", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("another-secret", refusal.ToString(), StringComparison.Ordinal);
        Assert.False(refusal.IsCredentialRetired);
    }

    [Fact]
    public async Task Request_WithRetiredSecret_ReportsThatEvenIfTheNextAddressIsDown()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        server.IsSecretRetired = true;
        using var feed = FeedServer.Client(_folder, server.Address, DeadAddress());

        var refusal = await Assert.ThrowsAsync<IdentityFeedException>(
            async () => await feed.GetDigestAsync(Edge, Cancel));

        Assert.True(refusal.IsCredentialRetired);
    }

    [Fact]
    public async Task Request_WhenCallerCancels_IsCanceled()
    {
        await using var server = await FeedServer.StartAsync(CreateFeed(1));
        server.IsSilent = true;
        using var feed = FeedServer.Client(_folder, server.Address);
        using var gone = new CancellationTokenSource();

        var asking = feed.GetDigestAsync(Edge, gone.Token).AsTask();
        await gone.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking);
    }

    private static async Task<List<IdentityPage>> PagesAsync(HttpIdentityFeed feed)
    {
        var pages = new List<IdentityPage>();
        await foreach (var page in feed.ReadSnapshotAsync(Edge, Cancel)) pages.Add(page);
        return pages;
    }

    private static MemoryFeed CreateFeed(int keys)
    {
        var feed = new MemoryFeed();
        feed.Put(Accounts.Plan, Accounts.Tenant("t"));
        feed.Put(Enumerable.Range(0, keys).Select(key => Accounts.Key(key, "t")));
        return feed;
    }

    private static string DeadAddress()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return $"http://{listener.LocalEndpoint}";
    }
}
