using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Uploads;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Handles <c>POST /v1/jobs</c>, and <c>POST /v1/images:convert</c> with <c>Prefer: respond-async</c>. Validates and
/// admits the request, reads and checks the image, and then accepts the job. Nothing is stored for a request that fails
/// these checks.
/// </summary>
internal sealed class SubmitEndpoint(
    ApiErrorHandler errors, JobRequestReader reader, OpenJobLimiter open, AdmissionGate gate, JobDraftFactory drafts,
    JobAcceptance acceptance, JobViewReader views)
{
    private static readonly TimeSpan FirstPoll = TimeSpan.FromSeconds(1);

    public Task HandleAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Submit, SubmitAsync);

    private async Task<Problem?> SubmitAsync(HttpContext context)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var problem = IdempotencyKey.Read(context.Request, out var key)
            ?? await acceptance.CheckBudgetAsync(caller, key, context.RequestAborted);
        if (problem is not null) return problem;
        (var request, problem) = reader.ReadHead(context);
        problem ??= await CheckOpenJobsAsync(caller, key, context.RequestAborted);
        if (problem is not null) return problem;

        // The slot and the image are released before the response, which may wait for the job to finish.
        var accepted = await AcceptAsync(context, caller, request, key);
        return accepted.IsSuccess ? await RespondAsync(context, accepted.Value) : accepted.Error;
    }

    // A retry is exempt, because its own job may be the one that reached the limit.
    private async Task<Problem?> CheckOpenJobsAsync(Caller caller, string? key, CancellationToken cancellationToken)
    {
        if (await open.CheckAsync(caller, cancellationToken) is not { } problem) return null;
        var stage = await acceptance.FindStageAsync(caller, key, cancellationToken);
        return stage is null or IdempotencyStage.Refused ? problem : null;
    }

    private async Task<Result<AcceptedJob, Problem>> AcceptAsync(
        HttpContext context, Caller caller, JobRequest? head, string? key)
    {
        var bytes = context.Request.ContentLength ?? HashedBuffer.InitialBytes;
        using var permit = gate.Enter(caller, Lane.Bulk, bytes, AdmissionGate.UnlimitedWait, out var problem);
        if (permit is null) return problem!;
        var (request, reading) = await reader.ReadBodyAsync(context, head, permit);
        if (!reading.IsSuccess) return reading.Error;
        using var upload = reading.Value;

        // Once storing begins, the request can no longer be shed.
        if (permit.Pin() is { } shed) return shed;
        (var draft, problem) = await drafts.CreateAsync(context, request!, upload);
        if (draft is null) return problem!;
        var accepted = await acceptance.AcceptAsync(draft with { Key = key });
        if (accepted.Value is { IsDuplicate: false } job) open.Add(caller, job.Record.Id);
        return accepted;
    }

    private async Task<Problem?> RespondAsync(HttpContext context, AcceptedJob accepted)
    {
        var prefer = PreferHeader.Read(context.Request);
        var record = accepted.Record;
        var view = accepted.IsDuplicate || prefer.Wait is not null
            ? await views.WaitAsync(record, prefer.Wait, context.RequestAborted)
            : new JobView(record, null, JobState.Accepted);
        var headers = context.Response.Headers;
        headers.Location = JobResponse.GetUrl(context.Request.PathBase, record.Id);
        headers[ProblemWriter.JobHeader] = record.Id.ToString();
        if (prefer.Wait is { } wait) headers[PreferHeader.Applied] = "wait=" + JobResponse.FormatSeconds(wait);
        else if (prefer.RespondAsync) headers[PreferHeader.Applied] = "respond-async";
        if (!view.State.IsFinal()) RateHeaders.SetRetryAfter(headers, FirstPoll);
        var status = view.State.IsFinal() ? StatusCodes.Status200OK : StatusCodes.Status202Accepted;
        await JobResponse.WriteAsync(context, view, status);
        return null;
    }
}
