using Millrace.Core.Jobs;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Leases;

namespace Millrace.Worker.Jobs;

/// <summary>
/// Runs the transforms of one job sequentially, using the same kernels and crash handling as synchronous requests.
/// Transforms that can use the same decoded image are converted together. Each group is stored before the next starts,
/// so at most <see cref="SharedDecode.ResultsMax"/> results are in memory.
/// </summary>
internal sealed class JobConversion(
    KernelScheduler scheduler, PoisonDetector detector, KernelSlots places, LocalWorker worker, JobImageStore bytes,
    LeaseHealth health)
{
    /// <summary>Runs all transforms of a job.</summary>
    /// <param name="place">
    /// The slot held while the job's source image is in memory. It is released if the job needs a quarantine kernel.
    /// </param>
    /// <param name="wait">Cancels waits. A conversion that is already running in a kernel is finished.</param>
    /// <exception cref="IOException">The object store cannot be read or written.</exception>
    /// <exception cref="OperationCanceledException">A wait was cancelled.</exception>
    public async Task<JobAttemptResult> ConvertAsync(JobAttempt job, LanePermit place, CancellationToken wait)
    {
        using var first = CreateLeasedImage(job, job.Record.Transforms[0], place, wait);
        if (detector.GetVerdict(first.Suspect) == PoisonVerdict.Suspect && !await first.Slot.TryEnterQuarantineAsync())
            return JobAttemptResult.FromFailure(ConversionFailure.QueueFull);
        using var source = await bytes.ReadAsync(job.Record.Source, wait);
        using var watermark = job.Record.Watermark is { } mark ? await bytes.ReadAsync(mark, wait) : null;
        if (source is null || watermark is null != job.Record.Watermark is null) return CreateSourceGoneResult(job);
        return await ConvertAsync(job, new Sources(source, job.Record.Source.Header, watermark), first, place, wait);
    }

    private async Task<JobAttemptResult> ConvertAsync(
        JobAttempt job, Sources sources, LeasedImage first, LanePermit place, CancellationToken wait)
    {
        var transforms = job.Record.Transforms;
        var made = new TransformOutcome?[transforms.Count];
        Transform?[] left = [.. transforms.Select(each => TransformParser.Parse(each.Transform).Transform)];
        for (var number = 0; number < made.Length; number++)
        {
            if (made[number] is not null) continue;

            // Dispose each image before the next one starts, because there may be only one quarantine slot.
            using var image = number == 0 ? first : CreateLeasedImage(job, transforms[number], place, wait);
            var with = FindSharedTransforms(job, sources.Header, left, number);
            image.AdditionalSuspects = [.. with.Select(other => CreateSuspect(job, transforms[other]))];
            var further = with.Select(other => left[other]!).ToList();
            var outcome = await ConvertAsync(job, image, sources, left[number], further, wait);
            if (outcome is null) return JobAttemptResult.FromFailure(ConversionFailure.Stopping);
            using var result = outcome.Image;
            job.ReachedKernel |= outcome.Timing.Attempts > 0;
            if (IsServiceFailure(outcome.Failure))
                return JobAttemptResult.FromFailure(outcome.Failure!.Value, outcome.Reason);
            made[number] = await StoreAsync(job, transforms[number], number, outcome);
            foreach (var (other, next) in with.Zip(image.Further))
            {
                if (next is null) continue;
                made[other] = await StoreAsync(job, transforms[other], other, next);
                left[other] = null;
            }
        }
        return new JobAttemptResult(made!, null, "");
    }

    /// <summary>
    /// Returns the indexes of the other transforms that can use the same decoded image as this transform and do not
    /// have to run in isolation.
    /// </summary>
    private int[] FindSharedTransforms(JobAttempt job, ImageHeader source, Transform?[] left, int number) =>
        left[number] is null
        ? []
        : [.. SharedDecode.FindCompatible(source, left, number)
            .Where(
                other => detector.GetVerdict(CreateSuspect(job, job.Record.Transforms[other])) == PoisonVerdict.Clear)];

    /// <summary>
    /// Returns whether a failure was caused by the service rather than the image, so that a retry may succeed.
    /// </summary>
    private static bool IsServiceFailure(ConversionFailure? failure) => failure?.Kind() == FailureKind.Service;

    private async Task<ConversionOutcome?> ConvertAsync(
        JobAttempt job, LeasedImage image, Sources sources, Transform? transform, IReadOnlyList<Transform> further,
        CancellationToken wait)
    {
        if (transform is not { Format: not OutputFormat.Auto })
        {
            return ConversionOutcome.From(
                ConversionFailure.TransformImpossible, "The job's transform could not be parsed.");
        }
        var mark = transform.Watermark is { IsText: false } ? sources.Watermark?.Bytes ?? default : default;
        image.Request = new ConversionRequest(sources.Source.Bytes, transform, mark) { Further = further };
        image.IsBrief = further.Prepend(transform).All(each => LaneSelector.IsBrief(sources.Header, each));
        image.IsJobStarted = job.ReachedKernel;
        try
        {
            return await scheduler.ConvertAsync(image, wait);
        }
        finally
        {
            job.CpuTime += image.CpuTime;
        }
    }

    private async Task<TransformOutcome> StoreAsync(
        JobAttempt job, JobTransform transform, int number, ConversionOutcome outcome)
    {
        if (outcome.Image is not { } image)
            return new(transform.Name, null, new JobFailure(outcome.Failure!.Value, outcome.Reason));
        var key = JobKeys.Result(job.Record.Tenant, job.Record.Id, job.Attempt, number);
        var result = await bytes.WriteAsync(key, image, job.Hold);
        health.RecordProgress();
        return new(transform.Name, result, null);
    }

    private LeasedImage CreateLeasedImage(
        JobAttempt job, JobTransform transform, LanePermit place, CancellationToken wait) =>
        new(job.Ticket with { Transform = transform.Transform }, CreateSuspect(job, transform),
            new KernelSlot(places, job.Ticket.Lane, wait, lent: place))
        {
            Starting = job.StartAsync,
        };

    private PoisonSuspect CreateSuspect(JobAttempt job, JobTransform transform) => PoisonSuspect.Create(
        job.Ticket with { Transform = transform.Transform }, job.Claim.Starts, worker.Build,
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

/// <summary>The state of one attempt to process a job.</summary>
/// <param name="Attempt">The ID of the attempt.</param>
/// <param name="Claim">The claim, whose start count includes this attempt.</param>
/// <param name="Hold">
/// Cancelled when the job's time limit elapses. It is not cancelled on worker shutdown, so that finished results are
/// still stored.
/// </param>
internal sealed record JobAttempt(
    JobRecord Record, Ticket Ticket, Guid Attempt, JobClaim Claim, CancellationToken Hold)
{
    /// <summary>Stores the claim with its updated start count.</summary>
    public required Func<JobClaim, Task> SaveClaim { get; init; }

    /// <summary>Whether the stored claim's start count includes this attempt.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether a kernel has received the job's image during this attempt.</summary>
    public bool ReachedKernel { get; set; }

    /// <summary>The CPU time that kernels have spent on this attempt.</summary>
    public TimeSpan CpuTime { get; set; }

    /// <summary>
    /// Counts the attempt just before a kernel receives the image. Only from this point on can the image be the cause
    /// of a worker crash, so jobs that were merely waiting on a crashed worker do not lose an attempt.
    /// </summary>
    /// <exception cref="IOException">The object store request failed.</exception>
    public async Task StartAsync()
    {
        if (IsCounted) return;
        await SaveClaim(Claim);
        IsCounted = true;
    }
}

/// <summary>The result of a job attempt: either an outcome for each transform, or a service failure.</summary>
/// <param name="Transforms">The outcome of each transform. Empty after a service failure.</param>
/// <param name="Failure">The service failure, or null if there was none.</param>
/// <param name="Reason">An error message for the client.</param>
internal sealed record JobAttemptResult(
    IReadOnlyList<TransformOutcome> Transforms, ConversionFailure? Failure, string Reason)
{
    public static JobAttemptResult FromFailure(ConversionFailure failure, string reason = "") =>
        new([], failure, reason);
}
