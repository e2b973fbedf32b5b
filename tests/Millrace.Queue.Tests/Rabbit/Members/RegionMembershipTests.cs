using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Membership;
using Millrace.Core.Objects;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Members;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit.Members;

public sealed class RegionMembershipTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider _time = new();
    private readonly List<RegionMembership> _running = [];
    private readonly Dictionary<string, MemoryObjectStore> _buckets = [];

    [Theory]
    [InlineData(Member.Worker)]
    [InlineData(Member.Sender)]
    [InlineData(Member.Edge)]
    public async Task StoreMismatch_OfNewProcessesWithAnotherBucket_NamesSettingAndSparesRegion(string role)
    {
        RegionMembership[] region = [await StartAsync(Member.Edge), await StartAsync(Member.Worker)];
        Run(seconds: 5);

        RegionMembership[] rollout =
            [await StartAsync(role, "typo"), await StartAsync(role, "typo"), await StartAsync(Member.Worker, "typo")];
        Run(seconds: 5);

        Assert.All(region, member => Assert.True(member is { TakesJobs: true, HasBelonged: true }));
        Assert.All(rollout, member => Assert.True(member is { TakesJobs: false, HasBelonged: false }));
        Assert.Contains(
            "Storage:S3:Bucket is 'typo' here, but 'images'", rollout[0].StoreMismatch, StringComparison.Ordinal);
        Assert.DoesNotContain("Storage:Kind", rollout[0].StoreMismatch, StringComparison.Ordinal);
    }

    [Fact]
    public async Task StoreMismatch_WhenWrongEdgeStartedFirst_FollowsTheWorkers()
    {
        var wrong = await StartAsync(Member.Edge, "typo");
        Run(seconds: 1);
        var (edge, worker) = (await StartAsync(Member.Edge), await StartAsync(Member.Worker));
        Run(seconds: 5);

        Assert.Equal((false, true, true), (wrong.TakesJobs, edge.TakesJobs, worker.TakesJobs));
    }

    [Fact]
    public async Task StoreMismatch_WhenWrongEdgeOutlivesAllOthers_Remains()
    {
        var old = await StartAsync(Member.Edge);
        Run(seconds: 5);
        var wrong = await StartAsync(Member.Edge, "typo");
        Run(seconds: 5);
        var replacement = await StartAsync(Member.Edge);
        Run(seconds: 5);

        _running.Remove(old);
        Run(seconds: 60);

        Assert.Equal((false, true), (wrong.TakesJobs, replacement.TakesJobs));
    }

    [Fact]
    public async Task StoreMismatch_AfterBrokerOutage_Remains()
    {
        await StartAsync(Member.Edge);
        Run(seconds: 5);
        var wrong = await StartAsync(Member.Edge, "typo");
        Run(seconds: 5);

        _time.Advance(TimeSpan.FromHours(1));
        wrong.Receive(wrong.TakeAnnouncement()!);

        Assert.False(wrong.TakesJobs);
    }

    [Fact]
    public async Task TakesJobs_WhenNoEdgeAnnouncesAStore_IsTrueAfterTimeout()
    {
        var worker = await StartAsync(Member.Worker);
        await StartAsync(Member.Worker, "typo");
        Start(Member.Edge, "typo", new StoreIdentity(StoreIdentity.Key));
        Run(seconds: 1);
        Assert.False(worker.TakesJobs);

        Run(seconds: 5);

        Assert.True(worker.TakesJobs);
    }

    [Theory]
    [InlineData("images", true)]
    [InlineData("typo", false)]
    public async Task Store_WhileAnAlarmBlocksAnnouncements_IsNotConfirmed(string bucket, bool isRight)
    {
        await StartAsync(Member.Edge);
        Run(seconds: 5);
        var late = await StartAsync(Member.Edge, bucket);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal((true, false), (late.TakesJobs, late.IsStoreConfirmed));

        // When the alarm ends, the process hears itself before the others can answer.
        var announcement = late.TakeAnnouncement()!;
        _running.ForEach(member => member.Receive(announcement));
        Assert.Equal((false, false), (late.IsStoreConfirmed, late.HasBelonged));
        Run(seconds: 5);

        Assert.Equal(isRight, late.IsStoreConfirmed);
    }

    [Fact]
    public async Task Store_OfAProcessThatHearsOnlyItself_IsConfirmedAfterTimeout()
    {
        var worker = await StartAsync(Member.Worker);

        Run(seconds: 5);

        Assert.True(worker.IsStoreConfirmed);
    }

    [Fact]
    public async Task TakesJobs_WithUnreadStoreOrWithoutStore_IsTrueOnlyForUnread()
    {
        await StartAsync(Member.Edge);
        var unread = Start(Member.Worker, "images", new StoreIdentity(StoreIdentity.Key));
        var none = Start(Member.Worker, "", StoreIdentity.CreateNone());
        Run(seconds: 5);

        Assert.Equal((true, false), (unread.TakesJobs, none.TakesJobs));
    }

    [Theory]
    [InlineData("images", true)]
    [InlineData("typo", false)]
    public async Task StoreMismatch_WithARecordedId_FollowsTheRecordAndNotTheOlderProcesses(string bucket, bool isRight)
    {
        RegionMembership[] older = [await StartAsync(Member.Edge, bucket), await StartAsync(Member.Worker, bucket)];
        Run(seconds: 5);
        var identity = await ReadIdentityAsync("images");
        identity.Record(identity.Found!);

        var recorded = Start(Member.Edge, "images", identity);
        Run(seconds: 5);

        Assert.True(recorded.TakesJobs);
        Assert.All(older, member => Assert.Equal(isRight, member.TakesJobs));
    }

    [Fact]
    public async Task StoreMismatch_OfANewWorkerOnAnEmptiedBucket_LastsUntilTheIdIsRestored()
    {
        var (edge, worker) = (await ReadIdentityAsync("images"), new StoreIdentity(StoreIdentity.Key));
        var (bucket, id) = (_buckets["images"], edge.Found!);
        edge.Record(id);
        await bucket.DeleteAsync(StoreIdentity.Key, CancellationToken.None);
        RegionMembership[] region = [Start(Member.Edge, "images", edge), Start(Member.Worker, "images", worker)];
        await RefreshAsync();
        Assert.All(region, member => Assert.False(member.TakesJobs));

        bucket.Set(StoreIdentity.Key, Encoding.ASCII.GetBytes(id));
        await RefreshAsync();

        Assert.All(region, member => Assert.True(member.TakesJobs));

        async Task RefreshAsync()
        {
            Run(seconds: 5);
            await edge.ReadAsync(bucket, CancellationToken.None);
            await worker.ReadAsync(bucket, CancellationToken.None);
            Run(seconds: 5);
        }
    }

    [Theory]
    [InlineData(WorkerStores.None)]
    [InlineData(WorkerStores.Same, "images", "images")]
    [InlineData(WorkerStores.Unverified, "images", "unread")]
    [InlineData(WorkerStores.SomeDiffer, "images", "typo")]
    [InlineData(WorkerStores.SomeDiffer, "unread", "")]
    [InlineData(WorkerStores.AllDiffer, "typo", "")]
    public async Task WorkerStores_OfAnEdge_SummarizesTheWorkers(WorkerStores expected, params string[] buckets)
    {
        var edge = await StartAsync(Member.Edge);
        await StartAsync(Member.Sender, "other");
        foreach (var bucket in buckets)
        {
            Start(Member.Worker, bucket, bucket switch
            {
                "" => StoreIdentity.CreateNone(),
                "unread" => new StoreIdentity(StoreIdentity.Key),
                _ => await ReadIdentityAsync(bucket),
            });
        }

        Run(seconds: 5);

        Assert.Equal(expected, edge.WorkerStores);
    }

    [Fact]
    public async Task CellsMismatch_WhileSenderHasOldValue_IsReportedByAll()
    {
        var edge = Start(Member.Edge, "images", await ReadIdentityAsync("images"), cells: 11);
        var sender = await StartAsync(Member.Sender);
        Run(seconds: 5);
        Assert.Contains("11 here, but 4 in 'millrace webhooks'", edge.CellsMismatch, StringComparison.Ordinal);
        Assert.Contains("4 here, but 11 in 'millrace edge'", sender.CellsMismatch, StringComparison.Ordinal);

        _running.Remove(sender);
        Start(Member.Sender, "images", await ReadIdentityAsync("images"), cells: 11);
        Run(seconds: 30);

        Assert.All(_running, member => Assert.Null(member.CellsMismatch));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"instance":"0af76519-16cd-43dd-8448-eb211c80319c","role":"","host":"","storageSettings":null}""")]
    public void Parse_WithInvalidAnnouncement_ReturnsNull(string json) =>
        Assert.Null(Member.Parse(Encoding.UTF8.GetBytes(json)));

    public void Dispose() => _services.Dispose();

    private async Task<RegionMembership> StartAsync(string role, string bucket = "images") =>
        Start(role, bucket, await ReadIdentityAsync(bucket));

    private async Task<StoreIdentity> ReadIdentityAsync(string bucket)
    {
        _buckets.TryAdd(bucket, new MemoryObjectStore());
        var identity = new StoreIdentity(StoreIdentity.Key);
        await StoreIdentity.FindOrCreateAsync(_buckets[bucket], StoreIdentity.Key, CancellationToken.None);
        await identity.ReadAsync(_buckets[bucket], CancellationToken.None);
        return identity;
    }

    private RegionMembership Start(string role, string bucket, StoreIdentity identity, int cells = 4)
    {
        var kind = bucket.Length > 0 ? "s3" : "";
        var settings = new Dictionary<string, string> { ["Storage:Kind"] = kind, ["Storage:S3:Bucket"] = bucket };
        var member = new RegionMembership(
            new Member(NewId(), role, "host", settings), identity,
            Options.Create(new RabbitQueueOptions { Cells = cells }), _services.GetRequiredService<IMeterFactory>(),
            _time, NullLogger<RegionMembership>.Instance);
        member.MarkConnected();
        _running.Add(member);
        return member;
    }

    private void Run(int seconds)
    {
        for (var step = 0; step < seconds * 4; step++)
        {
            foreach (var announcement in _running.Select(member => member.TakeAnnouncement()).OfType<Member>())
                _running.ForEach(member => member.Receive(Member.Parse(announcement.Serialize())!));
            _time.Advance(TimeSpan.FromSeconds(0.25));
        }
    }

    private Guid NewId() => Guid.CreateVersion7(_time.GetUtcNow());
}
