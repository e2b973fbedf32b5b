using Millrace.Core.Jobs;
using Millrace.Testing;

namespace Millrace.Worker.Tests.Jobs;

/// <summary>Tests the ticket that an edge enqueues when it considers the job's first ticket lost.</summary>
[Trait("Suite", "engines")]
public sealed class RecoveredJobTests
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task Ticket_UsesNoAttemptUnlessTheJobNeedsIt()
    {
        var time = new ShiftedTime();
        await using var worker = await JobWorker.StartAsync(time: time);
        var (waiting, running) = (worker.Accept(Photo, ["width=100"]), worker.Accept(Photo, ["width=100"]));
        var claim = await worker.ClaimAsync(running, JobClaimant.Worker, starts: 1);

        await ProcessAsync(worker, waiting);
        await ProcessAsync(worker, waiting);
        await ProcessAsync(worker, running);

        Assert.Equal(1, (await worker.OutcomeAsync(waiting))!.Attempts);
        Assert.Single(worker.Usage.Records.Distinct());
        Assert.Null(await worker.OutcomeAsync(running));
        Assert.Equal(claim, await worker.Objects.ClaimAsync(running.Tenant, running.Id, CancellationToken.None));

        time.Shift(TimeSpan.FromMinutes(11));
        await ProcessAsync(worker, running);

        Assert.NotNull((await worker.OutcomeAsync(running))!.Transforms[0].Result);
    }

    private static async Task ProcessAsync(JobWorker worker, JobRecord record)
    {
        var ticket = JobTickets.CreateBulk(record, 0, record.AcceptedAt) with { Hedge = true };
        Assert.Null(await worker.Queue.Put(ticket, deliveries: 1).End);
    }
}
