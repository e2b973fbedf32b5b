using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Handles <c>GET /v1/jobs</c>, <c>GET /v1/jobs/{id}</c>, <c>GET /v1/jobs/{id}/status</c> and
/// <c>DELETE /v1/jobs/{id}</c>. Jobs of other tenants are reported as not found.
/// </summary>
internal sealed partial class JobEndpoint(
    JobViewReader views, JobList list, JobRepository objects, ITicketQueue queue, IOptions<JobsOptions> options,
    TimeProvider time, ILogger<JobEndpoint> log)
{
    private static readonly TimeSpan NextPoll = TimeSpan.FromSeconds(1);

    public static Paging Pages { get; } =
        ApiPages.Create(limitDefault: 20, limitMax: 100, cursor => JobKeys.ParseId(cursor) is not null);

    /// <summary>
    /// Returns a job. If the job succeeded with a single result and the client does not request JSON, redirects to that
    /// result.
    /// </summary>
    public Task<ApiResponse> GetAsync(ApiRequest call) => GetAsync(call, mayRedirect: true);

    /// <summary>Returns a job as JSON, whatever its state and the Accept header.</summary>
    public Task<ApiResponse> GetStatusAsync(ApiRequest call) => GetAsync(call, mayRedirect: false);

    private async Task<ApiResponse> GetAsync(ApiRequest call, bool mayRedirect)
    {
        var found = await views.FindAsync(call);
        if (!found.IsSuccess) return found.Error;
        var view = found.Value;
        var prefer = PreferHeader.Read(call.Http);
        if (prefer.Wait is { } wait)
        {
            if (!view.State.IsFinal()) view = await views.WaitAsync(view.Record, wait, call.RequestAborted);
            call.Context.Response.Headers[PreferHeader.Applied] = "wait=" + JobResponse.FormatSeconds(wait);
        }
        return ToResponse(call, view, mayRedirect);
    }

    private static ApiResponse ToResponse(ApiRequest call, JobView view, bool mayRedirect)
    {
        var headers = call.Context.Response.Headers;
        if (mayRedirect) headers.Vary = "Accept";
        if (!view.State.IsFinal()) RateHeaders.SetRetryAfter(headers, NextPoll);
        var hasOneResult = view is { State: JobState.Succeeded, Record.Transforms.Count: 1 };
        if (!mayRedirect || !hasOneResult || WantsJson(call.Http)) return JobResponse.From(call, view);
        var result = JobResponse.GetUrl(root: default, view.Record, view.Record.Transforms[0].Name);
        return JobResponse.From(call, view, StatusCodes.Status303SeeOther) with { Location = result };
    }

    /// <summary>Returns the tenant's jobs, newest first.</summary>
    public async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var period = TimeRange.Read(call);
        if (!period.IsSuccess) return period.Error;
        return JobResponse.From(call, await list.ReadAsync(call.Tenant, page.Value, period.Value, call.RequestAborted));
    }

    /// <summary>Cancels a job that no worker has started.</summary>
    public async Task<ApiResponse> CancelAsync(ApiRequest call)
    {
        var found = await views.FindAsync(call);
        if (!found.IsSuccess) return found.Error;
        var view = found.Value;
        if (view.State != JobState.Cancelled && view.State.IsFinal())
            return Problem.Create(ProblemKinds.JobBegun, "The job has already finished.");
        var record = view.Record;
        var mine = new JobClaim(record.Id, JobClaimant.Caller, "caller", time.GetUtcNow(), 0);
        var held = await objects.ClaimAsync(record.Tenant, mine, call.RequestAborted);
        if (held.By == JobClaimant.Worker)
            return Problem.Create(ProblemKinds.JobBegun, "A worker has already started the job.");

        // The cancellation is already final, because the claim prevents workers from starting the job. If writing the
        // outcome fails here, the worker that leases the ticket writes it instead.
        var now = time.GetUtcNow();
        var outcome = JobOutcome.Cancelled(record.Tenant, record.Id, Guid.CreateVersion7(now), now);
        await objects.FinishAsync(outcome, CancellationToken.None);
        await EnqueueWebhookAsync(record);
        return JobResponse.From(call, await views.GetAsync(record, call.RequestAborted));
    }

    // A failure here is harmless. The job's ticket is still in the queue, and the worker that leases it also enqueues
    // the webhook.
    private async Task EnqueueWebhookAsync(JobRecord record)
    {
        if (record.Webhook is null) return;
        using var timeout = new CancellationTokenSource(options.Value.AcceptTimeout, time);
        try
        {
            var cell = JobTickets.SelectCell(record.Tenant, queue.Health);
            await queue.EnqueueAsync(JobTickets.CreateWebhook(record, cell, time.GetUtcNow()), timeout.Token);
        }
        catch (Exception exception) when (exception is IOException or TimeoutException or OperationCanceledException)
        {
            LogToldLater(record.Id, exception.Message);
        }
    }

    private static bool WantsJson(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("application/json", StringComparison.OrdinalIgnoreCase);

    [LoggerMessage(3055, LogLevel.Information,
        "Could not enqueue the webhook for canceled job {Job}; a worker will enqueue it later: {Reason}")]
    private partial void LogToldLater(Guid job, string reason);
}
