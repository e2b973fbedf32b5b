using Millrace.Core.Availability;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Jobs;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Jobs;

[Trait("Suite", "engines")]
public sealed class JobHandlerTests
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private static readonly string[] Three = ["width=100&format=webp", "width=200", "width=50&format=png"];

    [Fact]
    public async Task Job_WithManyTransforms_MatchesInteractiveResults()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);

        var outcome = await worker.EndAsync(record);

        Assert.Equal(["t0", "t1", "t2"], outcome.Transforms.Select(transform => transform.Name));
        foreach (var (transform, text) in outcome.Transforms.Zip(Three))
        {
            using var image = (await worker.InteractiveAsync(Photo, text)).Image!;
            Assert.Equal(image.Bytes.ToArray(), worker.Store.Bytes(transform.Result!.Key));
            var result = transform.Result;
            Assert.Equal((image.Format, image.Width, image.Height), (result.Format, result.Width, result.Height));
            Assert.Equal(image.Bytes.Length, result.Bytes);
        }
        Assert.Equal(1, outcome.Attempts);
        var told = Assert.Single(worker.Queue.Enqueued);
        Assert.Equal((Lane.Webhook, record.Id), (told.Lane, told.Id));
    }

    [Fact]
    public async Task Job_WhenRedelivered_RecordsIdenticalUsage()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);

        var outcome = await worker.EndAsync(record);
        await worker.EndAsync(record);

        var expected = JobUsage.CreateRecord(record, outcome);
        Assert.Equal((true, 3), (expected.IsBillable, expected.Results));
        Assert.Equal([expected, expected], worker.Usage.Records);
    }

    [Fact]
    public async Task Job_WhenUsageCannotBeRecorded_IsRequeuedAndKeepsOutcome()
    {
        await using var worker = await JobWorker.StartAsync();
        worker.Usage.IsAccepting = false;
        var record = worker.Accept(Photo, ["width=100"]);

        Assert.NotNull(await worker.LeaseAsync(record));
        worker.Usage.IsAccepting = true;
        var outcome = await worker.EndAsync(record);

        Assert.Equal(JobUsage.CreateRecord(record, outcome), Assert.Single(worker.Usage.Records));
    }

    [Fact]
    public async Task Job_WithWatermark_AppliesWatermark()
    {
        await using var worker = await JobWorker.StartAsync();
        var logo = TestFiles.Photo("other/kodak23.png");
        const string transform = "width=100&format=png&watermark=upload";

        var outcome = await worker.EndAsync(worker.Accept(Photo, [transform], logo));

        using var image = (await worker.Pool.ConvertAsync(TestKernel.Request(Photo, transform, logo), Cancel)).Image!;
        Assert.Equal(image.Bytes.ToArray(), worker.Store.Bytes(outcome.Transforms[0].Result!.Key));
    }

    [Fact]
    public async Task Job_WithDamagedImage_FailsLikeInteractiveRequest()
    {
        await using var worker = await JobWorker.StartAsync();
        var cut = BadImage.Named("cut-jpeg");

        var outcome = await worker.EndAsync(worker.Accept(cut, ["width=100"]));

        var told = await worker.InteractiveAsync(cut, "width=100");
        Assert.Equal(new JobFailure(told.Failure!.Value, told.Reason), outcome.Transforms[0].Failure);
    }

    [Fact]
    public async Task Job_WhenOneTransformIsImpossible_KeepsOtherResults()
    {
        await using var worker = await JobWorker.StartAsync();

        var outcome = await worker.EndAsync(worker.Accept(Photo, ["crop=9000,9000,10,10", "width=100"]));

        Assert.Equal(ConversionFailure.TransformImpossible, outcome.Transforms[0].Failure?.Failure);
        Assert.NotNull(outcome.Transforms[1].Result);
    }

    [Fact]
    public async Task Job_WithPoisonImage_CrashesExactlyTwoKernels()
    {
        await using var worker = await JobWorker.StartAsync();
        var pill = BadImage.Faulty("crash");

        var first = await worker.EndAsync(worker.Accept(pill, ["width=100", "width=50"]));
        var second = await worker.EndAsync(worker.Accept(pill, ["width=100"]));
        var bystander = await worker.EndAsync(worker.Accept(Photo, ["width=100"]));

        Assert.Equal(2, worker.Ledger.Strikes.Count);
        Assert.Equal(
            [ConversionFailure.KernelCrashed, ConversionFailure.Quarantined],
            first.Transforms.Select(transform => transform.Failure?.Failure));
        Assert.Equal(ConversionFailure.Quarantined, second.Transforms[0].Failure?.Failure);
        Assert.NotNull(bystander.Transforms[0].Result);
    }

    [Fact]
    public async Task Job_WhenCanceled_IsNotStarted()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        await worker.ClaimAsync(record, JobClaimant.Caller, 0);

        var outcome = await worker.EndAsync(record);

        Assert.True(outcome.IsCancelled);
        Assert.Empty(worker.Results(record));
    }

    [Fact]
    public async Task Job_WithoutRecord_IsDroppedWithoutSideEffects_OnceTheStoreIsConfirmed()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        await worker.Store.DeleteAsync(JobKeys.Record(record.Tenant, record.Id), Cancel);

        worker.IsStoreConfirmed = false;
        Assert.NotNull(await worker.LeaseAsync(record));
        worker.IsStoreConfirmed = true;
        Assert.Null(await worker.LeaseAsync(record));

        Assert.EndsWith(".source", Assert.Single(worker.Store.Keys), StringComparison.Ordinal);
        Assert.Empty(worker.Queue.Enqueued);
    }

    [Fact]
    public async Task Job_WhenAlreadyFinished_OnlyEnqueuesWebhookAgain()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        var outcome = await worker.EndAsync(record);
        var keys = worker.Store.Keys;

        Assert.Null(await worker.LeaseAsync(record, deliveries: 2));

        Assert.Equal(keys, worker.Store.Keys);
        Assert.Equal(outcome.Attempt, (await worker.OutcomeAsync(record))!.Attempt);
        Assert.Equal(2, worker.Queue.Enqueued.Count);
    }

    [Fact]
    public async Task Job_WhenProcessedConcurrently_KeepsOneOutcomeAndItsResults()
    {
        await using var worker = await JobWorker.StartAsync();
        for (var round = 0; round < 5; round++)
        {
            var record = worker.Accept(Photo, Three);

            var ends = await Task.WhenAll(worker.LeaseAsync(record), worker.LeaseAsync(record, deliveries: 2));

            var outcome = (await worker.OutcomeAsync(record))!;
            Assert.All(ends, end => Assert.Null(end));
            Assert.Equal(
                outcome.Transforms.Select(transform => transform.Result!.Key.ToString()).Order(StringComparer.Ordinal),
                worker.Results(record));
        }
    }

    [Fact]
    public async Task Job_AtAttemptLimit_FailsPermanently()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        await worker.ClaimAsync(record, JobClaimant.Worker, 5);

        var outcome = await worker.EndAsync(record);

        Assert.All(outcome.Transforms, transform =>
            Assert.Equal(ConversionFailure.NotWorkedOn, transform.Failure?.Failure), throwIfEmpty: true);
        Assert.Equal(5, outcome.Attempts);
        Assert.NotNull(await worker.Objects.GetDeadJobAsync(JobKeys.DeadJob(record.Id), Cancel));
        Assert.Single(worker.Queue.Enqueued);
    }

    [Fact]
    public async Task Job_WhenStartedBefore_CountsAllAttempts()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        await worker.ClaimAsync(record, JobClaimant.Worker, 2);

        var outcome = await worker.EndAsync(record);

        Assert.Equal(3, outcome.Attempts);
        Assert.Equal(3, (await worker.Objects.ClaimAsync(record.Tenant, record.Id, Cancel))!.Starts);
    }

    [Fact]
    public async Task Job_WhenInterruptedBeforeReachingKernel_DoesNotCountAttempt()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        await worker.ClaimAsync(record, JobClaimant.Worker, 4);
        worker.Store.Heal();
        worker.Store.Failure = new(2, Happens: false, Lasts: true);

        // The first store operation finds the existing claim. The second would count a new attempt.
        for (var lost = 0; lost < 6; lost++)
        {
            Assert.NotNull(await worker.LeaseAsync(record, deliveries: 2));
            worker.Store.Heal();
            worker.Store.Failure = new(2, Happens: false, Lasts: true);
        }
        worker.Store.Heal();

        var outcome = await worker.EndAsync(record);
        Assert.All(outcome.Transforms, transform => Assert.NotNull(transform.Result), throwIfEmpty: true);
        Assert.Equal(5, outcome.Attempts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Job_WhenSourceIsMissingOrModified_FailsWithSourceGone(bool isThere)
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        await worker.Store.DeleteAsync(record.Source.Key, Cancel);
        if (isThere) worker.Store.Set(record.Source.Key, [.. Photo[..^1], 7]);

        var outcome = await worker.EndAsync(record);

        Assert.All(outcome.Transforms, transform =>
            Assert.Equal(ConversionFailure.SourceGone, transform.Failure?.Failure), throwIfEmpty: true);
    }

    [Fact]
    public async Task Job_WhenWebhookCannotBeEnqueued_IsRequeued()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        worker.Queue.IsFull = true;

        var first = await worker.LeaseAsync(record);
        var outcome = await worker.OutcomeAsync(record);
        worker.Queue.IsFull = false;
        var second = await worker.LeaseAsync(record, deliveries: 2);

        Assert.NotNull(first);
        Assert.NotNull(outcome);
        Assert.Null(second);
        Assert.Equal(Lane.Webhook, Assert.Single(worker.Queue.Enqueued).Lane);
    }

    [Fact]
    public async Task Job_WhileStoreIsUnavailable_RetriesWithBackoff()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        worker.Store.Failure = new(0, false, Lasts: true);

        var first = await worker.LeaseAsync(record);
        var fifth = await worker.LeaseAsync(record, deliveries: 5);
        var tenth = await worker.LeaseAsync(record, deliveries: 10);

        Assert.InRange(first!.Value, TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(1.5));
        Assert.InRange(fifth!.Value, TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(24));
        Assert.Null(tenth);
        var renewed = Assert.Single(worker.Queue.Enqueued);
        Assert.Equal((Lane.Bulk, 2), (renewed.Lane, renewed.Attempt));
        worker.Store.Heal();
        Assert.Null(await worker.Queue.Put(renewed, 1).End);
        Assert.NotNull(await worker.OutcomeAsync(record));
        await worker.StopAsync();
        Assert.Equal(new ResponseCounts(1, 3, 0, 0), worker.Counts);
    }

    [Fact]
    public async Task Job_WithUnreadableRecord_GetsNoReplacementTicket()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        worker.Store.Set(JobKeys.Record(record.Tenant, record.Id), "{\"v\":2}"u8.ToArray());

        Assert.NotNull(await worker.LeaseAsync(record, deliveries: 12));

        Assert.Empty(worker.Queue.Enqueued);
    }

    [Fact]
    public async Task Stop_WhileJobsWait_RequeuesThemWithoutCountingAttempt()
    {
        var pool = RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(2) };
        var worker = await JobWorker.StartAsync(new JobOptions { HeldMax = 1 }, pool);
        var hanging = worker.Accept(BadImage.Faulty("hang"), ["width=100"]);
        var waiting = worker.Accept(Photo, Three);
        var first = worker.LeaseAsync(hanging);
        while (await worker.Objects.ClaimAsync(hanging.Tenant, hanging.Id, Cancel) is null) await Task.Yield();
        var second = worker.LeaseAsync(waiting);

        await worker.StopAsync();

        Assert.Equal(TimeSpan.Zero, await second);
        Assert.Null(await worker.Objects.ClaimAsync(waiting.Tenant, waiting.Id, Cancel));
        await first;
        await worker.DisposeAsync();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Job_WhenAnyStoreStepFails_HasOneOutcomeAndWebhook(bool happens, bool lasts)
    {
        await using var worker = await JobWorker.StartAsync();
        var steps = 0;
        for (var step = 1; step <= 12; step++)
        {
            var record = worker.Accept(Photo, ["width=100", "width=50"]);
            worker.Queue.Enqueued.Clear();
            worker.Store.Heal();
            worker.Store.Failure = new(step, happens, lasts);
            var lease = await worker.LeaseAsync(record);
            var failed = worker.Store.Steps >= step;
            worker.Store.Heal();

            // A completed ticket implies a finished job with an enqueued webhook, regardless of earlier failures.
            for (var deliveries = 2; lease is not null && deliveries < 8; deliveries++)
                lease = await worker.LeaseAsync(record, deliveries);
            Assert.Null(lease);
            await CheckAsync(worker, record, step);
            if (!failed) break;
            steps++;
        }
        Assert.InRange(steps, 4, 11);
    }

    private static async Task CheckAsync(JobWorker worker, JobRecord record, int step)
    {
        var outcome = await worker.OutcomeAsync(record);
        Assert.True(outcome is not null, $"The job has no outcome after a failure at step {step}.");
        Assert.All(outcome.Transforms, transform => Assert.NotNull(transform.Result), throwIfEmpty: true);
        Assert.All(outcome.Transforms, transform =>
            Assert.Equal(transform.Result!.Bytes, worker.Store.Bytes(transform.Result.Key)!.Length));
        Assert.Contains(worker.Queue.Enqueued, ticket => ticket.Lane == Lane.Webhook && ticket.Id == record.Id);

        // A late duplicate of the ticket changes nothing.
        Assert.Null(await worker.LeaseAsync(record, deliveries: 9));
        Assert.Equal(outcome.Attempt, (await worker.OutcomeAsync(record))!.Attempt);
    }

    [Fact]
    public async Task Job_EnqueuesWebhookOnlyAfterOutcomeIsStored()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(Photo, Three);
        var (wasStored, key) = (false, JobKeys.Outcome(record.Tenant, record.Id));
        worker.Queue.OnEnqueue = _ => wasStored = worker.Store.Bytes(key) is not null;

        await worker.EndAsync(record);

        Assert.True(wasStored);
    }
}
