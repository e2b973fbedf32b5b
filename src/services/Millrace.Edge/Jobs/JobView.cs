using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Jobs;

/// <summary>The current status of a job.</summary>
/// <param name="Outcome">The outcome, or null if the job has not finished.</param>
internal sealed record JobView(JobRecord Record, JobOutcome? Outcome, JobState State);

/// <summary>Reads the status of jobs and waits for them to finish. Thread-safe.</summary>
internal sealed class JobViewReader(
    JobRepository objects, Draining draining, IOptions<JobsOptions> options, TimeProvider time)
{
    private static readonly TimeSpan InitialPollDelay = TimeSpan.FromMilliseconds(50);
    private readonly JobsOptions _options = options.Value;
    private int _waiting;

    /// <summary>Returns the status of a job, or null if the tenant has no job with this ID.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<JobView?> FindAsync(string tenant, Guid id, CancellationToken cancellationToken)
    {
        var record = await objects.GetRecordAsync(tenant, id, cancellationToken);
        return record is null ? null : await GetAsync(record, cancellationToken);
    }

    /// <summary>Returns the status of one of the caller's jobs, whose ID is the route parameter <c>id</c>.</summary>
    public async Task<Result<JobView, Problem>> FindAsync(ApiRequest call)
    {
        var isId = Guid.TryParseExact(call.GetRouteValue("id"), "D", out var id);
        var view = isId ? await FindAsync(call.Tenant, id, call.RequestAborted) : null;
        return view is null ? Problem.Create(ProblemKinds.JobNotFound) : view;
    }

    /// <summary>Returns the status of the job with the given record.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<JobView> GetAsync(JobRecord record, CancellationToken cancellationToken)
    {
        var outcome = await objects.GetOutcomeAsync(record.Tenant, record.Id, cancellationToken);
        var claim = outcome is null ? await objects.ClaimAsync(record.Tenant, record.Id, cancellationToken) : null;
        return new(record, outcome, JobStates.From(record, claim, outcome, time.GetUtcNow()));
    }

    /// <summary>
    /// Waits until a job has finished or the wait time has elapsed, and returns its status. Returns immediately if too
    /// many requests are waiting or the listener is closing.
    /// </summary>
    /// <param name="wait">
    /// The maximum wait time, capped at <see cref="JobsOptions.WaitMax"/>, or null to return immediately.
    /// </param>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<JobView> WaitAsync(JobRecord record, TimeSpan? wait, CancellationToken cancellationToken)
    {
        var limit = wait is null ? TimeSpan.Zero : Shorter(wait.Value, _options.WaitMax);
        var mayWait = Interlocked.Increment(ref _waiting) <= _options.WaitersMax;
        try
        {
            return await PollAsync(record, mayWait ? limit : TimeSpan.Zero, cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    private async Task<JobView> PollAsync(JobRecord record, TimeSpan limit, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        for (var pause = InitialPollDelay; ; pause = Shorter(pause * 2, _options.PollInterval))
        {
            var finished = objects.WatchOutcome(record.Id);
            var view = await GetAsync(record, cancellationToken);
            var left = limit - time.GetElapsedTime(start);
            if (view.State.IsFinal() || left <= TimeSpan.Zero || draining.Closing.IsCancellationRequested) return view;
            await PauseAsync(finished, Shorter(left, pause), cancellationToken);
        }
    }

    // If the listener is closing, the pause ends early, and the caller checks the status one last time.
    private async Task PauseAsync(Task finished, TimeSpan pause, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(draining.Closing, cancellationToken);
        await finished.WaitAsync(pause, time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
