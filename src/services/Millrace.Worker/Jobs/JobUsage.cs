using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Worker.Jobs;

/// <summary>
/// Derives the usage record of a durable job from the job record and outcome only, so that every worker produces the
/// same usage record for the same job.
/// </summary>
internal static class JobUsage
{
    private const int SuccessStatus = 200;
    private const int NoResultsStatus = 422;

    /// <summary>Creates the usage record of a finished or cancelled job.</summary>
    public static UsageRecord CreateRecord(JobRecord job, JobOutcome outcome)
    {
        var results = outcome.Transforms.Select(each => each.Result).OfType<JobResult>().ToList();
        var worked = GetBilledTransforms(job, outcome);
        var classes = worked.ConvertAll(each => UsageClasses.Classify(job.Source.Header, each));
        return new UsageRecord
        {
            Id = job.Id,
            Tenant = job.Tenant,
            At = TruncateToMilliseconds(outcome.FinishedAt),
            Lane = Lane.Bulk,
            Class = classes.DefaultIfEmpty().Max(),
            Source = job.Source.Header.Format,
            Result = results.Count > 0 ? results[0].Format : null,
            BytesIn = job.Source.Bytes + (job.Watermark?.Bytes ?? 0),
            BytesOut = job.IsPreparation ? 0 : results.Sum(result => result.Bytes),
            Pixels = job.Source.Header.GetPixelCount(GetMaxFrames(job.Source.Header, worked)),
            Results = results.Count,
            Counts = results.Count > 0 ? CountByClass(classes, results.Count) : null,
            Status = results.Count > 0 ? SuccessStatus : NoResultsStatus,
            Duration = GetDuration(job.AcceptedAt, outcome.FinishedAt),
            IsBillable = results.Count > 0,
        };
    }

    // Classify the job by its successful transforms, or by all requested transforms if none succeeded.
    private static List<Transform> GetBilledTransforms(JobRecord job, JobOutcome outcome)
    {
        var made = outcome.Transforms.Where(each => each.Result is not null).Select(each => each.Name).ToHashSet();
        return
        [
            .. job.Transforms.Where(each => made.Count == 0 || made.Contains(each.Name))
                .Select(each => TransformParser.Parse(each.Transform).Value?.Transform)
                .OfType<Transform>()
                .Where(transform => !transform.Format.IsAuto),
        ];
    }

    // Omit the counts if there is only one class, because the class of the record then implies them.
    private static ResultCounts? CountByClass(List<UsageClass> classes, int results)
    {
        if (classes.Distinct().Count() < 2) return null;
        var (avif, animation) = (
            classes.Count(each => each == UsageClass.Avif), classes.Count(each => each == UsageClass.Animation));
        return new ResultCounts(results - avif - animation, avif, animation);
    }

    private static int GetMaxFrames(ImageHeader source, List<Transform> worked) =>
        worked.Select(each => UsageClasses.CountFrames(source, each)).DefaultIfEmpty(1).Max();

    private static TimeSpan GetDuration(DateTimeOffset from, DateTimeOffset until) => until > from
        ? TimeSpan.FromMilliseconds(Math.Floor((until - from).TotalMilliseconds))
        : TimeSpan.Zero;

    private static DateTimeOffset TruncateToMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());
}
