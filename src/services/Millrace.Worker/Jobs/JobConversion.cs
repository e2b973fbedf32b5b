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
/// Has the transforms of one job made, one after the other, through the same kernels and under the same rules against
/// poison as images whose callers wait. Results that need the same pixels of the decoder are made together, and all
/// are stored before the next begin, so that no more than <see cref="SharedDecode.ResultsMax"/> are in memory.
/// </summary>
internal sealed class JobConversion(
    KernelScheduler scheduler, PoisonDetector detector, KernelPlaces places, LocalWorker worker, JobBytes bytes,
    LeaseHealth health)
{
    /// <summary>Makes all of them.</summary>
    /// <param name="job">What to do.</param>
    /// <param name="place">Held while the job's bytes are here; left when it needs a quarantine kernel.</param>
    /// <param name="wait">Ends waits; what a kernel holds is finished.</param>
    /// <exception cref="IOException">The store cannot be read or written.</exception>
    /// <exception cref="OperationCanceledException">Cancelled while it waited.</exception>
    public async Task<Made> ConvertAsync(JobAttempt job, LanePermit place, CancellationToken wait)
    {
        using var first = ImageOf(job, job.Record.Transforms[0], place, wait);
        if (detector.Judge(first.Case) == PoisonVerdict.Suspect && !await first.Place.QuarantineAsync())
            return Made.Fault(ConversionFailure.QueueFull);
        using var source = await bytes.ReadAsync(job.Record.Source, wait);
        using var watermark = job.Record.Watermark is { } mark ? await bytes.ReadAsync(mark, wait) : null;
        if (source is null || watermark is null != job.Record.Watermark is null) return Gone(job);
        return await ConvertAsync(job, new Sources(source, job.Record.Source.Header, watermark), first, place, wait);
    }

    private async Task<Made> ConvertAsync(
        JobAttempt job, Sources sources, LeasedImage first, LanePermit place, CancellationToken wait)
    {
        var transforms = job.Record.Transforms;
        var made = new TransformOutcome?[transforms.Count];
        Transform?[] left = [.. transforms.Select(each => TransformParser.Parse(each.Transform).Transform)];
        for (var number = 0; number < made.Length; number++)
        {
            if (made[number] is not null) continue;

            // Disposed before the next one begins: there may be one quarantine kernel's place for all.
            using var image = number == 0 ? first : ImageOf(job, transforms[number], place, wait);
            var with = Together(job, sources.Header, left, number);
            image.FurtherCases = [.. with.Select(other => CaseOf(job, transforms[other]))];
            var further = with.Select(other => left[other]!).ToList();
            var outcome = await ConvertAsync(job, image, sources, left[number], further, wait);
            if (outcome is null) return Made.Fault(ConversionFailure.Stopping);
            using var result = outcome.Image;
            job.Touched |= outcome.Timing.Attempts > 0;
            if (IsOurs(outcome.Failure)) return Made.Fault(outcome.Failure!.Value, outcome.Reason);
            made[number] = await StoreAsync(job, transforms[number], number, outcome);
            foreach (var (other, next) in with.Zip(image.Further))
            {
                if (next is null) continue;
                made[other] = await StoreAsync(job, transforms[other], other, next);
                left[other] = null;
            }
        }
        return new Made(made!, null, "");
    }

    /// <returns>Numbers of those that are made with one, of the same decode: nothing is held against them.</returns>
    private int[] Together(JobAttempt job, ImageHeader source, Transform?[] left, int number) => left[number] is null
        ? []
        : [.. SharedDecode.With(source, left, number)
            .Where(other => detector.Judge(CaseOf(job, job.Record.Transforms[other])) == PoisonVerdict.Clear)];

    /// <summary>Whether a failure says nothing of the image, so that another attempt may succeed.</summary>
    private static bool IsOurs(ConversionFailure? failure) => failure?.Kind() == FailureKind.Service;

    private async Task<ConversionOutcome?> ConvertAsync(
        JobAttempt job, LeasedImage image, Sources sources, Transform? transform, IReadOnlyList<Transform> further,
        CancellationToken wait)
    {
        if (transform is not { Format: not OutputFormat.Auto })
        {
            return ConversionOutcome.Of(
                ConversionFailure.TransformImpossible, "What is to be done with the image cannot be read.");
        }
        var mark = transform.Watermark is { IsText: false } ? sources.Watermark?.Bytes ?? default : default;
        image.Request = new ConversionRequest(sources.Source.Bytes, transform, mark) { Further = further };
        image.IsBrief = further.Prepend(transform).All(each => LaneChoice.IsBrief(sources.Header, each));
        image.IsBegun = job.Touched;
        try
        {
            return await scheduler.ConvertAsync(image, wait);
        }
        finally
        {
            job.Processor += image.Processor;
        }
    }

    private async Task<TransformOutcome> StoreAsync(
        JobAttempt job, JobTransform transform, int number, ConversionOutcome outcome)
    {
        if (outcome.Image is not { } image)
            return new(transform.Name, null, new JobFailure(outcome.Failure!.Value, outcome.Reason));
        var key = JobKeys.Result(job.Record.Tenant, job.Record.Id, job.Attempt, number);
        var result = await bytes.WriteAsync(key, image, job.Hold);
        health.Moved();
        return new(transform.Name, result, null);
    }

    private LeasedImage ImageOf(JobAttempt job, JobTransform transform, LanePermit place, CancellationToken wait) =>
        new(job.Ticket with { Transform = transform.Transform }, CaseOf(job, transform),
            new KernelPlace(places, job.Ticket.Lane, wait, lent: place))
        {
            Starting = job.StartAsync,
        };

    private PoisonSuspect CaseOf(JobAttempt job, JobTransform transform) => PoisonSuspect.Of(
        job.Ticket with { Transform = transform.Transform }, job.Claim.Starts, worker.Build,
        job.Record.Source.Header.Format);

    private static Made Gone(JobAttempt job)
    {
        var failure = new JobFailure(
            ConversionFailure.SourceGone, "The stored image is not there any more, or is not what was stored.");
        return new([.. job.Record.Transforms.Select(each => new TransformOutcome(each.Name, null, failure))], null, "");
    }

    /// <summary>The job's bytes.</summary>
    private readonly record struct Sources(RentedBytes Source, ImageHeader Header, RentedBytes? Watermark);
}

/// <summary>One attempt at a job.</summary>
/// <param name="Record">The job.</param>
/// <param name="Ticket">As leased.</param>
/// <param name="Attempt">Id of the attempt.</param>
/// <param name="Claim">With the number of this start.</param>
/// <param name="Hold">
/// Ends the work with its time; not with the worker's stop, as what a kernel has made is stored.
/// </param>
internal sealed record JobAttempt(
    JobRecord Record, Ticket Ticket, Guid Attempt, JobClaim Claim, CancellationToken Hold)
{
    /// <summary>Stores the claim with its number.</summary>
    public required Func<JobClaim, Task> Count { get; init; }

    /// <summary>Whether the claim that is stored has this start's number.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether a kernel has held its image in this attempt.</summary>
    public bool Touched { get; set; }

    /// <summary>Processor time that kernels have spent on it in this attempt.</summary>
    public TimeSpan Processor { get; set; }

    /// <summary>
    /// A kernel gets the image now: if this worker is lost from here on, the image may be why. What a lost worker had
    /// merely in progress is to be blamed for nothing.
    /// </summary>
    /// <exception cref="IOException">The store cannot.</exception>
    public async Task StartAsync()
    {
        if (IsCounted) return;
        await Count(Claim);
        IsCounted = true;
    }
}

/// <summary>What came of an attempt: an outcome for each transform, or a fault of ours.</summary>
/// <param name="Transforms">Of no use when there was a fault.</param>
/// <param name="Failure">The fault; null when there was none.</param>
/// <param name="Reason">One sentence for the caller.</param>
internal sealed record Made(IReadOnlyList<TransformOutcome> Transforms, ConversionFailure? Failure, string Reason)
{
    public static Made Fault(ConversionFailure failure, string reason = "") => new([], failure, reason);
}
