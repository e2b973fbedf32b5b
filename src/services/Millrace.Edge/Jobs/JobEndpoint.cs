using System.Globalization;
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
    ApiErrorHandler errors, JobViewReader views, JobList list, JobRepository objects, ITicketQueue queue,
    IOptions<JobsOptions> options, TimeProvider time, ILogger<JobEndpoint> log)
{
    private const int LimitDefault = 20;
    private const int LimitMax = 100;
    private static readonly TimeSpan NextPoll = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns a job. If the job succeeded with a single result and the client does not request JSON, redirects to that
    /// result.
    /// </summary>
    public Task GetAsync(HttpContext context) =>
        errors.HandleAsync(context, ApiCall.Look, http => HandleGetAsync(http, mayRedirect: true));

    /// <summary>Returns a job as JSON, whatever its state and the Accept header.</summary>
    public Task GetStatusAsync(HttpContext context) =>
        errors.HandleAsync(context, ApiCall.Look, http => HandleGetAsync(http, mayRedirect: false));

    /// <summary>Returns the tenant's jobs, newest first.</summary>
    public Task ListAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Look, HandleListAsync);

    /// <summary>Cancels a job that no worker has started.</summary>
    public Task CancelAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Cancel, HandleCancelAsync);

    private async Task<Problem?> HandleGetAsync(HttpContext context, bool mayRedirect)
    {
        var (view, problem) = await FindAsync(context);
        if (view is null) return problem;
        var prefer = PreferHeader.Read(context.Request);
        if (prefer.Wait is { } wait)
        {
            if (!view.State.IsFinal()) view = await views.WaitAsync(view.Record, wait, context.RequestAborted);
            context.Response.Headers[PreferHeader.Applied] = "wait=" + JobResponse.FormatSeconds(wait);
        }
        await SendAsync(context, view, mayRedirect);
        return null;
    }

    private static Task SendAsync(HttpContext context, JobView view, bool mayRedirect)
    {
        var (headers, root) = (context.Response.Headers, context.Request.PathBase);
        if (mayRedirect) headers.Vary = "Accept";
        if (!view.State.IsFinal()) RateHeaders.SetRetryAfter(headers, NextPoll);
        var leadsOn = mayRedirect && view is { State: JobState.Succeeded, Record.Transforms.Count: 1 }
            && !WantsJson(context.Request);
        if (leadsOn) headers.Location = JobResponse.GetUrl(root, view.Record, view.Record.Transforms[0].Name);
        return JobResponse.WriteAsync(
            context, view, leadsOn ? StatusCodes.Status303SeeOther : StatusCodes.Status200OK);
    }

    private async Task<Problem?> HandleListAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var text = query["limit"].ToString();
        var limit = LimitDefault;
        if (text.Length > 0 && !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit))
            limit = 0;
        if (limit is < 1 or > LimitMax) return InvalidParameter("limit", $"an integer from 1 to {LimitMax}");
        var cursor = query["cursor"].ToString();
        if (cursor.Length > 0 && JobKeys.ParseId(cursor) is null)
            return InvalidParameter("cursor", "the value of 'next' from a previous response");
        var page = await list.ReadAsync(ApiErrorHandler.GetTenant(context), cursor, limit, context.RequestAborted);
        await JobResponse.WriteAsync(context, page.Jobs, page.Next);
        return null;
    }

    private async Task<Problem?> HandleCancelAsync(HttpContext context)
    {
        var (view, problem) = await FindAsync(context);
        if (view is null) return problem;
        if (view.State != JobState.Cancelled && view.State.IsFinal())
            return Problem.Create(ProblemKinds.JobBegun, "The job has already finished.");
        var record = view.Record;
        var mine = new JobClaim(record.Id, JobClaimant.Caller, "caller", time.GetUtcNow(), 0);
        var held = await objects.ClaimAsync(record.Tenant, mine, context.RequestAborted);
        if (held.By == JobClaimant.Worker)
            return Problem.Create(ProblemKinds.JobBegun, "A worker has already started the job.");

        // The cancellation is already final, because the claim prevents workers from starting the job. If writing the
        // outcome fails here, the worker that leases the ticket writes it instead.
        var now = time.GetUtcNow();
        var outcome = JobOutcome.Cancelled(record.Tenant, record.Id, Guid.CreateVersion7(now), now);
        await objects.FinishAsync(outcome, CancellationToken.None);
        await EnqueueWebhookAsync(record);
        await JobResponse.WriteAsync(
            context, await views.GetAsync(record, context.RequestAborted), StatusCodes.Status200OK);
        return null;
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

    private async Task<(JobView? View, Problem? Problem)> FindAsync(HttpContext context)
    {
        var text = context.Request.RouteValues["id"] as string;
        var view = Guid.TryParseExact(text, "D", out var id)
            ? await views.FindAsync(ApiErrorHandler.GetTenant(context), id, context.RequestAborted)
            : null;
        return (view, view is null ? Problem.Create(ProblemKinds.JobNotFound) : null);
    }

    private static bool WantsJson(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("application/json", StringComparison.OrdinalIgnoreCase);

    private static Problem InvalidParameter(string parameter, string allowed) =>
        Problem.Create(ProblemKinds.BadParameter) with { Parameter = parameter, Allowed = allowed };

    [LoggerMessage(3055, LogLevel.Information,
        "Could not enqueue the webhook for canceled job {Job}; a worker will enqueue it later: {Reason}")]
    private partial void LogToldLater(Guid job, string reason);
}
