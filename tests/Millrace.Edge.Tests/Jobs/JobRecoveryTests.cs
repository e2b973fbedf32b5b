using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Edge.Jobs.Recovery;

namespace Millrace.Edge.Tests.Jobs;

/// <summary>A test loses a ticket by taking it from the queue.</summary>
public sealed class JobRecoveryTests : IAsyncLifetime
{
    private const string WithWebhook = "?width=20&webhook=here";
    private static readonly (string, string) Key = ("Idempotency-Key", "\"k\"");

    private JobServer _server = null!;
    private JobRecovery _recovery = null!;

    private DateTimeOffset Now => _server.Parts.Time.GetUtcNow();

    private bool HasOpenJobs => _server.Store.Keys.Any(key => key.StartsWith(JobKeys.Open, StringComparison.Ordinal));

    public async ValueTask InitializeAsync()
    {
        _server = await JobServer.StartAsync();
        _recovery = _server.App.Services.GetRequiredService<JobRecovery>();
        await _recovery.StopAsync(Cancel);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Job_WhenItsTicketIsLost_GetsOneNewTicket()
    {
        var lost = await SubmitAndLoseAsync();

        var ticket = Assert.Single(await RecoverAsync());

        Assert.Equal(lost with { Hedge = true, Remaining = ticket.Remaining }, ticket);
        Assert.Null(await _server.Objects.ClaimAsync(lost.Tenant, lost.Id, Cancel));
        await _server.EndAsync(ticket);
        Assert.Empty(await RecoverAsync());
        Assert.False(HasOpenJobs);
    }

    [Fact]
    public async Task Job_WhileItsTicketWaits_GetsNoOther()
    {
        await _server.SubmitAsync();

        Assert.False(Assert.Single(await RecoverAsync(passes: 25)).Hedge);
    }

    [Fact]
    public async Task Job_WhileTheQueueHasNoLeader_IsNotConsideredLost()
    {
        await SubmitAndLoseAsync();
        _server.Queue.HasLeader = false;
        Assert.Empty(await RecoverAsync());

        _server.Queue.HasLeader = true;

        Assert.Single(await RecoverAsync());
    }

    [Fact]
    public async Task Job_WhenTheQueueIsFull_IsEnqueuedByALaterPass()
    {
        await SubmitAndLoseAsync();
        _server.Queue.IsFull = true;
        await Assert.ThrowsAsync<IOException>(() => RecoverAsync());

        _server.Queue.IsFull = false;

        Assert.Single(await RecoverAsync());
    }

    [Fact]
    public async Task Job_ThatAWorkerHasStarted_IsEnqueuedOnlyAfterItsClaimIsOld()
    {
        await _server.ClaimAsync(await SubmitAndLoseAsync());
        Assert.Empty(await RecoverAsync());

        _server.Parts.Time.Shift(RecoveryPass.ClaimLifetime);

        Assert.Single(await RecoverAsync());
    }

    [Fact]
    public async Task Job_WhoseTicketIsADeadLetter_IsNotRevived()
    {
        await _server.Objects.MarkDeadLetterAsync(await SubmitAndLoseAsync(), Cancel);
        var lost = await SubmitAndLoseAsync();

        Assert.Equal(lost.Id, Assert.Single(await RecoverAsync()).Id);
    }

    [Fact]
    public async Task Job_WhoseSubmissionFailed_IsRevivedOnlyAfterASuccessfulRetry()
    {
        _server.Queue.IsFull = true;
        var rejected = await _server.SubmitAsync(headers: Key);
        _server.Queue.IsFull = false;
        Assert.False(rejected.IsSuccessStatusCode);
        Assert.Contains(_server.Keys, key => key.EndsWith(".job", StringComparison.Ordinal));
        Assert.Empty(await RecoverAsync());

        Assert.Equal(HttpStatusCode.Accepted, (await _server.SubmitAsync(headers: Key)).StatusCode);
        await _server.Queue.TakeAsync();

        Assert.Single(await RecoverAsync());
    }

    [Fact]
    public async Task Job_AcceptedByARetryBecauseItHasStarted_IsRecovered()
    {
        // The fourth step marks the job as open.
        _server.Store.Failure = new(4, Happens: false, Lasts: false);
        Assert.False((await _server.SubmitAsync(headers: Key)).IsSuccessStatusCode);
        await _server.ClaimAsync(await _server.Queue.TakeAsync());
        Assert.True((await _server.SubmitAsync(headers: Key)).IsSuccessStatusCode);

        _server.Parts.Time.Shift(RecoveryPass.ClaimLifetime);

        Assert.Single(await RecoverAsync());
    }

    [Fact]
    public async Task Job_ThatNoTicketHelps_GetsFewTickets()
    {
        await SubmitAndLoseAsync();
        var tickets = 0;

        for (var minute = 0; minute < 600; minute++) tickets += (await RecoverAsync(passes: 1)).Count;

        Assert.InRange(tickets, 5, 20);
    }

    [Fact]
    public async Task Job_AfterAnUnreadableOne_IsRecovered()
    {
        var (lost, broken) = (await SubmitAndLoseAsync(), await SubmitAndLoseAsync());
        _server.Store.Set(JobKeys.Record(broken.Tenant, broken.Id), [1]);
        _server.Store.Set(ObjectKey.Parse(JobKeys.Open + "a/b"), []);

        Assert.Equal(lost.Id, Assert.Single(await RecoverAsync()).Id);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(DeliveryState.Pending, 1)]
    [InlineData(DeliveryState.Delivered, 0)]
    [InlineData(DeliveryState.Failed, 0)]
    public async Task Webhook_WhenItsTicketIsLost_IsEnqueuedIfPending(DeliveryState? state, int expected)
    {
        var job = await SubmitAndLoseAsync(WithWebhook);
        await _server.EndAsync(job);
        if (state is not null) await StoreDeliveryAsync(job, state.Value, Now);

        var tickets = await RecoverAsync();

        Assert.Equal(Enumerable.Repeat((job.Id, Lane.Webhook), expected), tickets.Select(one => (one.Id, one.Lane)));
        Assert.Equal(expected == 1, HasOpenJobs);
    }

    [Fact]
    public async Task Webhook_WithALaterRetry_IsEnqueuedOnlyAfterThatTime()
    {
        var job = await SubmitAndLoseAsync(WithWebhook);
        await _server.EndAsync(job);
        await StoreDeliveryAsync(job, DeliveryState.Pending, Now + TimeSpan.FromHours(2));
        Assert.Empty(await RecoverAsync());

        _server.Parts.Time.Shift(TimeSpan.FromHours(2));

        Assert.Single(await RecoverAsync());
    }

    [Fact]
    public async Task Webhook_ThatIsDeferredOrADeadLetter_IsNotEnqueued()
    {
        var (deferred, dead) = (await SubmitAndLoseAsync(WithWebhook), await SubmitAndLoseAsync(WithWebhook));
        var lost = await SubmitAndLoseAsync(WithWebhook);
        foreach (var job in new[] { deferred, dead, lost }) await _server.EndAsync(job);
        var due = new WebhookDue(deferred.Tenant, deferred.Id, Now, IsReplay: false);
        await new WebhookObjects(_server.Store).PutAsync(due, Cancel);
        await _server.Objects.MarkDeadLetterAsync(dead with { Lane = Lane.Webhook }, Cancel);

        Assert.Equal(lost.Id, Assert.Single(await RecoverAsync()).Id);
    }

    [Fact]
    public async Task Entry_OfFinishedJob_IsDeletedAlthoughNoQueueDrains()
    {
        await _server.EndAsync(await SubmitAndLoseAsync());
        Assert.True(HasOpenJobs);
        _server.Queue.HasLeader = false;

        await RecoverAsync(passes: 10);

        Assert.False(HasOpenJobs);
    }

    private async Task<Ticket> SubmitAndLoseAsync(string query = "?width=20")
    {
        Assert.Equal(HttpStatusCode.Accepted, (await _server.SubmitAsync(query)).StatusCode);
        return await _server.Queue.TakeAsync();
    }

    private Task StoreDeliveryAsync(Ticket job, DeliveryState state, DateTimeOffset nextAt)
    {
        var delivery = new WebhookDelivery
        {
            Id = job.Id,
            Tenant = job.Tenant,
            MessageId = "msg_1",
            Type = "job.succeeded",
            Endpoint = "here",
            State = state,
            BegunAt = Now,
            NextAt = nextAt,
        };
        return new WebhookObjects(_server.Store).PutAsync(delivery, Cancel);
    }

    // Runs one pass per simulated minute, and then takes all tickets from the queue.
    private async Task<List<Ticket>> RecoverAsync(int passes = 5)
    {
        for (var pass = 0; pass < passes; pass++)
        {
            _server.Parts.Time.Shift(TimeSpan.FromMinutes(1));
            _recovery.Drains.Observe();
            await _recovery.RecoverAsync(Cancel);
        }
        var tickets = new List<Ticket>();
        while (!_server.Queue.IsEmpty) tickets.Add(await _server.Queue.TakeAsync());
        return tickets;
    }
}
