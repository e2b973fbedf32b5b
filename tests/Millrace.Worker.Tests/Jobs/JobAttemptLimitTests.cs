using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Testing;
using Millrace.Worker.Jobs;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Jobs;

/// <summary>Tests which failures count toward a job's attempt limit. Failures caused by the service do not.</summary>
[Trait("Suite", "engines")]
public sealed class JobAttemptLimitTests
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(100);

    // The kernel exceeds the elapsed time limit but not the stall limit, which is how CPU starvation appears.
    [Fact]
    public async Task Job_WhenKernelIsStarvedOfCpu_DoesNotCountAttempt()
    {
        await using var worker = await JobWorker.StartAsync(
            new JobOptions { StartsMax = 1 }, RunningWorker.Faulty with { ConversionElapsedMax = ShortTimeout });
        var record = worker.Accept(BadImage.Faulty("hang"), ["width=100"]);

        for (var deliveries = 1; deliveries <= 3; deliveries++)
            Assert.InRange((await worker.LeaseAsync(record, deliveries))!.Value, ShortTimeout, TimeSpan.FromMinutes(1));

        Assert.Null(await worker.OutcomeAsync(record));
        Assert.Equal(0, await StartsAsync(worker, record));
        Assert.Empty(worker.Ledger.Strikes);
    }

    [Fact]
    public async Task Job_WhenResultsCannotBeStored_DoesNotCountAttempt()
    {
        await using var worker = await JobWorker.StartAsync(new JobOptions { StartsMax = 1 });
        var record = worker.Accept(Photo, ["width=100"]);
        worker.Store.OnPut = key => JobObject.Parse(key) is { Part: JobPart.Result }
            ? throw new ObjectStoreException(ObjectStoreFault.Unavailable, "The store is unavailable.")
            : Task.CompletedTask;

        for (var deliveries = 1; deliveries <= 3; deliveries++)
            Assert.NotNull(await worker.LeaseAsync(record, deliveries));
        worker.Store.OnPut = null;
        var outcome = await worker.EndAsync(record);

        Assert.NotNull(outcome.Transforms[0].Result);
        Assert.Equal(1, outcome.Attempts);
    }

    [Fact]
    public async Task Job_WhenWorkerStopsDuringConversion_DoesNotCountAttempt()
    {
        await using var worker = await JobWorker.StartAsync(
            pool: RunningWorker.Faulty with { DrainTimeout = ShortTimeout });
        var record = worker.Accept(BadImage.Faulty("hang"), ["width=100"]);
        var lease = worker.LeaseAsync(record);
        while (await worker.Objects.ClaimAsync(record.Tenant, record.Id, Cancel) is null) await Task.Yield();

        await worker.StopAsync();

        Assert.Equal(TimeSpan.Zero, await lease);
        Assert.Equal(0, await StartsAsync(worker, record));
    }

    // The hold timeout fires just as the outcome is being stored. Only the spinning kernel has used CPU time.
    [Theory]
    [InlineData("spin", 1)]
    [InlineData("babble", 0)]
    public async Task Job_AfterHoldTimeout_CountsAttemptOnlyIfItUsedCpu(string fault, int starts)
    {
        var hold = TimeSpan.FromMilliseconds(501);
        var time = new ManualTimeoutProvider(hold);
        await using var worker = await JobWorker.StartAsync(
            new JobOptions { HoldTimeout = hold }, RunningWorker.Faulty with { ConversionTimeout = 3 * hold }, time);
        var record = worker.Accept(BadImage.Faulty(fault), ["width=100"]);
        worker.Store.OnPut = key =>
        {
            if (JobObject.Parse(key) is not { Part: JobPart.Outcome }) return Task.CompletedTask;
            time.End();
            throw new OperationCanceledException();
        };

        Assert.NotNull(await worker.LeaseAsync(record));

        Assert.Equal(starts, await StartsAsync(worker, record));
    }

    private static async Task<int> StartsAsync(JobWorker worker, JobRecord record) =>
        (await worker.Objects.ClaimAsync(record.Tenant, record.Id, Cancel))!.Starts;

    /// <summary>
    /// Uses the system time, except that the timer with the given due time fires only when the test calls
    /// <see cref="End"/>.
    /// </summary>
    private sealed class ManualTimeoutProvider(TimeSpan held) : TimeProvider
    {
        private Action _end = () => { };

        public void End() => _end();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != held) return base.CreateTimer(callback, state, dueTime, period);
            _end = () => callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
