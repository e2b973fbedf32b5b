using Millrace.Core.Availability;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Testing;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Jobs;

/// <summary>Tests jobs that expire before they have a result.</summary>
[Trait("Suite", "engines")]
public sealed class JobExpiryTests
{
    [Fact]
    public async Task Job_WhenExpiredInQueue_IsExpiredAndNotBillable()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(
            TestFiles.Photo("p16-fossa.jpg"), ["width=100", "width=50"], keep: TimeSpan.FromDays(-1));

        var outcome = await worker.EndAsync(record);

        Assert.Equal(JobState.Expired, JobStates.From(record, null, outcome, outcome.FinishedAt));
        Assert.Equal(0, outcome.Attempts);
        Assert.Empty(worker.Results(record));
        Assert.False(Assert.Single(worker.Usage.Records).IsBillable);
        Assert.Equal(Lane.Webhook, Assert.Single(worker.Queue.Enqueued).Lane);
    }

    [Fact]
    public async Task Job_WhenExpiredInQueue_DoesNotCountAsServiceFailure()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(TestFiles.Photo("p16-fossa.jpg"), ["width=100"], keep: TimeSpan.FromDays(-1));

        await worker.EndAsync(record);
        await worker.StopAsync();

        Assert.Null(
            await worker.Objects.GetDeadJobAsync(JobKeys.DeadJob(record.Id), TestContext.Current.CancellationToken));
        Assert.Equal(new ResponseCounts(Good: 0, Bad: 0, Shed: 1, Unheard: 0), worker.Counts);
    }

    // The kernels spin until their deadlines, which end after the job expires.
    [Fact]
    public async Task Job_WhenExpiredDuringConversion_IsExpiredAndNotBillable()
    {
        await using var worker = await JobWorker.StartAsync(
            pool: RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(1) });
        var record = worker.Accept(BadImage.Faulty("spin"), ["width=100"], keep: TimeSpan.FromSeconds(1.5));

        var outcome = await worker.EndAsync(record);

        Assert.True(outcome.IsExpired);
        Assert.False(Assert.Single(worker.Usage.Records).IsBillable);
    }
}
