using Millrace.Core.Jobs;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Leases;
using Millrace.Worker.Poison;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Jobs;

/// <summary>
/// Runs the transforms of one job sequentially, using the same kernels and crash handling as synchronous requests.
/// Transforms that can use the same decoded image are converted together. Each group is stored before the next starts,
/// so at most <see cref="SharedDecode.ResultsMax"/> results are in memory.
/// </summary>
internal sealed class JobConversion(
    KernelScheduler scheduler, PoisonDetector detector, KernelSlots slots, LocalWorker worker, JobImageStore bytes,
    LeaseHealth health, TimeProvider time)
{
    /// <summary>
    /// The longest hold that a job waits for. Holds grow, so a transform whose image keeps hanging eventually fails.
    /// </summary>
    private static readonly TimeSpan HoldWaitMax = TimeSpan.FromMinutes(5);

    private static readonly ConversionOutcome InvalidTransform =
        ConversionOutcome.From(ConversionFailure.TransformImpossible, "The job's transform could not be parsed.");

    /// <summary>Runs all transforms of a job.</summary>
    /// <param name="permit">
    /// The slot held while the job's source image is in memory. It is released if the job needs a quarantine kernel.
    /// </param>
    /// <param name="wait">Cancels waits. A conversion that is already running in a kernel is finished.</param>
    /// <exception cref="IOException">The object store cannot be read or written.</exception>
    /// <exception cref="OperationCanceledException">A wait was cancelled.</exception>
    public async Task<JobAttemptResult> ConvertAsync(JobAttempt job, LanePermit permit, CancellationToken wait)
    {
        using var first = new KernelSlot(slots, job.Ticket.Lane, time, wait, lent: permit);
        if (GetVerdict(job, 0) == PoisonVerdict.Suspect && !await first.TryEnterQuarantineAsync())
            return JobAttemptResult.FromFailure(ConversionFailure.QueueFull);
        using var source = await bytes.ReadAsync(job.Record.Source, wait);
        using var watermark = job.Record.Watermark is { } mark ? await bytes.ReadAsync(mark, wait) : null;
        var isWatermarkGone = watermark is null && job.Record.Watermark is not null;
        if (source is null || isWatermarkGone) return CreateSourceGoneResult(job);
        return await ConvertAsync(job, new Sources(source, job.Record.Source.Header, watermark), first, permit, wait);
    }

    private async Task<JobAttemptResult> ConvertAsync(
        JobAttempt job, Sources sources, KernelSlot first, LanePermit permit, CancellationToken wait)
    {
        var transforms = job.Record.Transforms;
        var made = new TransformOutcome?[transforms.Count];
        Transform?[] left = [.. transforms.Select(each => ParseTransform(each.Transform))];
        for (var number = 0; number < made.Length; number++)
        {
            if (made[number] is not null) continue;

            // Dispose each slot before the next one is used, because there may be only one quarantine slot.
            using var slot = number == 0 ? first : new KernelSlot(slots, job.Ticket.Lane, time, wait, lent: permit);
            var shared = FindSharedTransforms(job, sources.Header, left, number);
            using var result = left[number] is { Format.IsAuto: false }
                ? await scheduler.ConvertAsync(CreateWork(job, sources, left, number, shared), slot, wait)
                : new KernelWorkResult(InvalidTransform);
            job.Add(result);
            if (result.Outcome is not { } outcome) return JobAttemptResult.FromFailure(ConversionFailure.Stopping);
            if (outcome.RetryAfter > HoldWaitMax) outcome = outcome with { Failure = ConversionFailure.NotWorkedOn };
            else if (outcome.Failure?.Kind() == FailureKind.Service)
                return JobAttemptResult.FromFailure(outcome.Failure.Value, outcome.Reason);
            made[number] = await StoreAsync(job, transforms[number], number, outcome);
            foreach (var (other, next) in shared.Zip(result.Further).Where(pair => pair.Second.Image is not null))
            {
                made[other] = await StoreAsync(job, transforms[other], other, next);
                left[other] = null;
            }
        }
        return new JobAttemptResult(made!, null, "");
    }

    private static Transform? ParseTransform(string text) => TransformParser.Parse(text).Value?.Transform;

    /// <summary>
    /// Returns the indexes of the other transforms that can use the same decoded image as this transform and do not
    /// have to run in isolation.
    /// </summary>
    private int[] FindSharedTransforms(JobAttempt job, ImageHeader source, Transform?[] left, int number) =>
        left[number] is null
        ? []
        : [.. SharedDecode.FindCompatible(source, left, number)
            .Where(other => GetVerdict(job, other) == PoisonVerdict.Clear)];

    private KernelWork CreateWork(JobAttempt job, Sources sources, Transform?[] left, int number, int[] shared)
    {
        var (transform, further) = (left[number]!, shared.Select(other => left[other]!).ToList());
        var watermark = transform.HasImageWatermark() ? sources.Watermark?.Bytes ?? default : default;
        var request = new ConversionRequest(sources.Source.Bytes, transform, watermark) { Further = further };
        return new KernelWork(request, CreateSuspect(job, number), job.StartAsync)
        {
            FurtherSuspects = [.. shared.Select(other => CreateSuspect(job, other))],
            IsBrief = further.Prepend(transform).All(each => LaneSelector.IsBrief(sources.Header, each)),
            IsJobStarted = job.ReachedKernel,
            IsConfirming = job.IsConfirming,
        };
    }

    private async Task<TransformOutcome> StoreAsync(
        JobAttempt job, JobTransform transform, int number, ConversionOutcome outcome)
    {
        outcome = outcome.LimitBytes(ParseTransform(transform.Transform)?.BytesMax);
        if (outcome.Image is not { } image)
            return new(transform.Name, null, new JobFailure(outcome.Failure!.Value, outcome.Reason));
        var key = JobKeys.Result(job.Record.Tenant, job.Record.Id, job.Attempt, number);
        var result = await bytes.WriteAsync(key, image, job.Hold);
        health.RecordProgress();
        return new(transform.Name, result, null);
    }

    private PoisonVerdict GetVerdict(JobAttempt job, int number) =>
        detector.GetStatus(CreateSuspect(job, number)).Verdict;

    private PoisonSuspect CreateSuspect(JobAttempt job, int number) => PoisonSuspect.Create(
        job.Ticket with { Transform = job.Record.Transforms[number].Transform }, job.Claim.Starts, worker.Build,
        job.Record.Source.Header.Format);

    private static JobAttemptResult CreateSourceGoneResult(JobAttempt job)
    {
        var failure = new JobFailure(
            ConversionFailure.SourceGone, "The stored source image is missing or has been modified.");
        return new([.. job.Record.Transforms.Select(each => new TransformOutcome(each.Name, null, failure))], null, "");
    }

    /// <summary>The job's source image and optional watermark, loaded into memory.</summary>
    private readonly record struct Sources(RentedBytes Source, ImageHeader Header, RentedBytes? Watermark);
}
