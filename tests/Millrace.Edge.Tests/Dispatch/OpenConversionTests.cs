using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Tests.Dispatch;

public sealed class OpenConversionTests
{
    private static readonly DispatchOptions Defaults = new();
    private static readonly Guid Ann = new(1, 1, 0, new byte[8]);
    private static readonly Guid Bob = new(1, 2, 0, new byte[8]);

    [Fact]
    public async Task OnTimer_AfterDeadline_DoesNotRearmImmediately()
    {
        var time = new ManualTimeProvider();
        var all = CreateDispatcher(time, new MemoryQueue());
        var gate = new FirstSightGate(Options.Create(Defaults));
        var permit = await gate.EnterAsync(new string('a', 64), Guid.Empty, TestContext.Current.CancellationToken);
        var conversion = all.Open(Order(), permit!);
        var running = conversion.RunAsync(0, TestContext.Current.CancellationToken);

        time.Now = TimeSpan.FromSeconds(11).Ticks;
        time.Fire();

        Assert.NotNull((await running).Failure);
        Assert.DoesNotContain(TimeSpan.Zero, time.DueTimes);
    }

    [Fact]
    public async Task Deadline_WhileClaimed_ReportsTimeSinceClaimAsConverting()
    {
        var time = new ManualTimeProvider();
        var dispatcher = CreateDispatcher(time, new MemoryQueue());
        var running = dispatcher.ConvertAsync(Order(), TestContext.Current.CancellationToken);
        time.Now = TimeSpan.FromSeconds(2).Ticks;
        dispatcher.Fetch(Order().Id, Ann, isHedge: false).Dispose();

        time.Now = TimeSpan.FromSeconds(11).Ticks;
        time.Fire();

        Assert.Equal(new(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(9), 0), (await running).Timing);
    }

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(true, 1, false)]
    [InlineData(false, 0, false)]
    public async Task OnTimer_WhenUnclaimed_HedgesOnlyIfOvertakenInSameCell(
        bool isClaimed, int cell, bool isRepeated)
    {
        var time = new ManualTimeProvider();
        var queue = new CellQueue();
        var all = CreateDispatcher(time, queue);
        var first = await RunAsync(all, 1);
        var ring = time.Fire;
        time.Now = TimeSpan.FromMilliseconds(100).Ticks;
        queue.Cell = cell;
        var later = await RunAsync(all, 2);
        if (isClaimed) Assert.Equal(ClaimStatus.Granted, later.Fetch(Ann, isHedge: false).Status);

        time.Now += Defaults.HedgeMin.Ticks;
        ring();

        var tickets = queue.Tickets.Skip(2).Select(ticket => (ticket.Id, ticket.Hedge));
        Assert.Equal(isRepeated ? [(Order(1).Id, true)] : [], tickets);
        if (!isRepeated) return;
        Assert.Equal(ClaimStatus.Granted, first.Fetch(Ann, isHedge: true).Status);
        Assert.Equal(ClaimStatus.Taken, first.Fetch(Bob, isHedge: false).Status);
    }

    [Fact]
    public async Task OnTimer_WhenOvertakenLater_HedgesAtNextCheck()
    {
        var time = new ManualTimeProvider();
        var queue = new CellQueue();
        var all = CreateDispatcher(time, queue);
        await RunAsync(all, 1);
        var ring = time.Fire;
        time.Now = Defaults.HedgeMin.Ticks;
        ring();
        Assert.Equal(Defaults.HedgeMin, time.DueTimes[^1]);
        var later = await RunAsync(all, 2);
        later.Fetch(Ann, isHedge: false);

        time.Now += Defaults.HedgeMin.Ticks;
        ring();
        time.Now += Defaults.HedgeMin.Ticks;
        ring();

        Assert.Single(queue.Tickets, ticket => ticket.Hedge);
    }

    [Fact]
    public async Task OnTimer_WhenHedgeBudgetIsExhausted_StopsHedging()
    {
        var time = new ManualTimeProvider();
        var queue = new CellQueue();
        var all = CreateDispatcher(time, queue);
        var rings = new List<Action>();
        for (var number = 1; number <= 20; number++)
        {
            await RunAsync(all, number);
            rings.Add(time.Fire);
        }
        time.Now = 1;
        (await RunAsync(all, 21)).Fetch(Ann, isHedge: false);

        time.Now += Defaults.HedgeMin.Ticks;
        rings.ForEach(ring => ring());

        // The hedge budget is capped at ten, and these tickets add nothing beyond the cap.
        Assert.Equal(10, queue.Tickets.Count(ticket => ticket.Hedge));
    }

    [Theory]
    [InlineData(FirstSightDecision.Free, 1)]
    [InlineData(FirstSightDecision.First, 0)]
    public async Task OnTimer_WhenSlow_HedgesOnlyKnownImages(FirstSightDecision sight, int hedges)
    {
        var (time, queue) = (new ManualTimeProvider(), new CellQueue());
        var all = CreateDispatcher(time, queue);
        for (var number = 2; number <= 101; number++) await CompleteConversionAsync(all, number, Ann, Order().Header);
        var permit = new FirstSightPermit(new FirstSightGate(Options.Create(Defaults)), Order().ContentHash, sight);
        var conversion = all.Open(Order(), permit);
        _ = conversion.RunAsync(0, TestContext.Current.CancellationToken);
        conversion.Fetch(Ann, isHedge: false);

        time.Now = Defaults.HedgeMin.Ticks;
        time.Fire();

        Assert.Equal(hedges, queue.Tickets.Count(ticket => ticket.Hedge));
    }

    [Fact]
    public async Task Deliver_AnimationsAndStills_RatesWorkersByTotalPixels()
    {
        var all = CreateDispatcher(new ManualTimeProvider(), new CellQueue());
        all.Fleet.Join(new WorkerIdentity("ann", Ann, "build", 1), () => { });
        all.Fleet.Join(new WorkerIdentity("bob", Bob, "build", 1), () => { });
        var still = new ImageHeader(ImageFormat.Jpeg, 1000, 1000);
        var animation = new ImageHeader(ImageFormat.Gif, 1000, 100, Frames: 10);

        for (var number = 1; number <= 100; number += 2)
        {
            await CompleteConversionAsync(all, number, Ann, still);
            await CompleteConversionAsync(all, number + 1, Bob, animation);
        }

        Assert.Equal(1, all.Fleet.GetReportedRatio(Ann)!.Value, tolerance: 0.001);
        Assert.Equal(1, all.Fleet.GetReportedRatio(Bob)!.Value, tolerance: 0.001);
    }

    private static async Task CompleteConversionAsync(Dispatcher all, int number, Guid worker, ImageHeader header)
    {
        var conversion = await RunAsync(all, number, header);
        conversion.Fetch(worker, isHedge: false);
        var image = new ConvertedImage(new byte[1], ImageFormat.Webp, 1, 1, 1, header, null);
        conversion.Deliver(
            worker, ConversionOutcome.From(image, new(TimeSpan.Zero, TimeSpan.FromMilliseconds(50), Attempts: 1)));
    }

    private static async Task<OpenConversion> RunAsync(Dispatcher all, int number, ImageHeader? header = null)
    {
        var order = Order(number);
        if (header is not null) order = order with { Header = header };
        var gate = new FirstSightGate(Options.Create(Defaults));
        var permit = await gate.EnterAsync(order.ContentHash, order.Id, TestContext.Current.CancellationToken);
        var conversion = all.Open(order, permit!);
        _ = conversion.RunAsync(0, TestContext.Current.CancellationToken);
        return conversion;
    }

    private static ConversionOrder Order(int number = 1) => new()
    {
        Id = new Guid(number, 0, 0, new byte[8]),
        Tenant = "tenant",
        Request = new ConversionRequest(new byte[1], TransformParser.Parse("width=1&format=webp").Value!.Transform),
        ContentHash = new string('a', 64),
        Header = new ImageHeader(ImageFormat.Jpeg, 1, 1),
        Remaining = TimeSpan.FromSeconds(10),
    };

    private static Dispatcher CreateDispatcher(TimeProvider time, ITicketQueue queue)
    {
        var services = new ServiceCollection();
        services.AddEdgeDispatch();
        services.AddSingleton(time);
        services.AddSingleton(queue);
        services.AddSingleton<IPoisonLedger>(new MemoryLedger());
        services.AddLogging();
        services.AddSingleton<Microsoft.Extensions.Configuration.IConfiguration>(
            new Microsoft.Extensions.Configuration.ConfigurationBuilder().Build());
        return services.BuildServiceProvider().GetRequiredService<Dispatcher>();
    }

    /// <summary>A queue that stores tickets immediately. Only one of its two cells is healthy.</summary>
    private sealed class CellQueue : ITicketQueue
    {
        public int Cell { get; set; }

        public List<Ticket> Tickets { get; } = [];

        public IReadOnlyList<CellHealth> Health =>
            [.. Enumerable.Range(0, 2).Select(cell => new CellHealth(cell, cell == Cell, "", []))];

        public Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
        {
            Tickets.Add(ticket);
            return Task.FromResult(EnqueueOutcome.Stored);
        }

        public IAsyncEnumerable<ILease> LeaseAsync(
            IReadOnlyList<Lane> lanes, LeaseCredit credit, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }

    /// <summary>A time provider whose clock is set and whose timers are fired by the test.</summary>
    private sealed class ManualTimeProvider : TimeProvider
    {
        private TimerCallback? _ring;
        private object? _state;

        public long Now { get; set; }

        public List<TimeSpan> DueTimes { get; } = [];

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now;

        /// <summary>An action that fires the most recently created timer.</summary>
        public Action Fire
        {
            get
            {
                var (ring, state) = (_ring!, _state);
                return () => ring(state);
            }
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            (_ring, _state) = (callback, state);
            return new ManualTimer(this);
        }

        private sealed class ManualTimer(ManualTimeProvider time) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                lock (time.DueTimes) time.DueTimes.Add(dueTime);
                return true;
            }

            public void Dispose()
            {
                // There is nothing to stop, because the test fires the timer.
            }

            public ValueTask DisposeAsync() => default;
        }
    }
}
