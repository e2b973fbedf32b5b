using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;
using Millrace.Outbound;
using Millrace.Urls;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Handles <c>POST /v1/jobs</c>, and <c>POST /v1/images:convert</c> with <c>Prefer: respond-async</c>. Validates and
/// admits the request, reads and checks the image, and then accepts the job. Nothing is stored for a request that fails
/// these checks.
/// </summary>
internal sealed class SubmitEndpoint(
    JobErrorHandler errors, BodyReader body, JobSourceReader sources, JobDraftFactory drafts, TruncationCheck cut,
    JobAcceptance acceptance, JobViewReader views, WebhookDestinations destinations, AdmissionGate gate,
    OpenJobLimiter open, ImageUrlRules rules,
    ImageLimits limits, IOptions<ConvertOptions> convert, IOptions<JobsOptions> options, TimeProvider time)
{
    private const string Json = "application/json";

    // A job submission does not wait for a conversion, so only the request and byte limits apply to its admission.
    internal static readonly TimeSpan UnlimitedWait = TimeSpan.FromDays(1);
    private static readonly TimeSpan FirstPoll = TimeSpan.FromSeconds(1);

    public Task HandleAsync(HttpContext context) => errors.HandleAsync(context, JobCall.Submit, RespondAsync);

    private async Task<Problem?> RespondAsync(HttpContext context)
    {
        var request = context.Request;
        if (IdempotencyKey.Read(request, out var key) is { } badKey) return badKey;
        var caller = AuthenticatedCaller.From(context).Caller;
        if (await acceptance.CheckBudgetAsync(caller, key, context.RequestAborted) is { } exceeded) return exceeded;
        var asked = SubmitContext.From(caller, key, IsJson(request), options.Value);
        var (accepted, problem) = await AcceptAsync(context, asked);
        if (problem is not null) return problem;
        return await RespondAsync(context, accepted);
    }

    private async Task<(AcceptanceResult Accepted, Problem? Problem)> AcceptAsync(
        HttpContext context, SubmitContext asked)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var call = new ConversionContext(time)
        {
            Tenant = asked.Tenant,
            Limits = PlanErrors.GetEffectiveLimits(limits, caller.Limits),
            Presets = CallerPresets.Get(caller, rules),
        };
        if (ParseHead(context.Request, call, asked, out var requested) is { } bad) return (default, bad);
        if (await open.CheckAsync(caller, context.RequestAborted) is { } tooMany) return (default, tooMany);
        using var admitted = gate.Enter(
            caller, Lane.Bulk, context.Request.ContentLength ?? HashedBuffer.InitialBytes, UnlimitedWait,
            out var refusal);
        if (admitted is null) return (default, refusal);
        using var deadline = new RequestDeadline(
            convert.Value.BodyTimeout, time, context.RequestAborted, admitted.Shed);
        var (reading, named) = asked.IsJson
            ? await ReadNamedAsync(context, asked, admitted, deadline)
            : (await body.ReadAsync(context, call.Media, admitted, deadline.Token), requested);
        if (reading.Upload is not { } upload) return (default, reading.Problem);
        using (upload)
        {
            // Once storing begins, the request can no longer be shed.
            if (admitted.Pin() is { } shed) return (default, shed);
            return await AcceptAsync(context, asked, call, upload, named!);
        }
    }

    private async Task<(AcceptanceResult Accepted, Problem? Problem)> AcceptAsync(
        HttpContext context, SubmitContext asked, ConversionContext call, Upload upload, JobRequest requested)
    {
        var problem = drafts.Create(
            context, call, upload, requested with { Keep = requested.Keep ?? asked.KeepDefault }, out var draft);
        problem ??= await cut.CheckAsync(draft!);
        if (problem is not null) return (default, problem);
        var accepted = await acceptance.AcceptAsync(
            draft! with
            {
                Key = asked.Key,
                SourceUrl = JobSourceReader.IsUrl(requested.Source) ? requested.Source : null,
            });
        if (accepted is { Record: { } record, IsDuplicate: false })
            open.Add(AuthenticatedCaller.From(context).Caller, record.Id);
        return (accepted, accepted.Problem);
    }

    // Validates the headers and query string. For a JSON request, the job parameters are read from the body later.
    private Problem? ParseHead(
        HttpRequest request, ConversionContext call, SubmitContext asked, out JobRequest? requested)
    {
        requested = null;
        if (asked.IsJson) return JobRequest.CheckNoQuery(request);
        var problem = JobRequest.Split(request, out var query, out var webhook, out var keep)
            ?? CheckWebhook(asked, webhook)
            ?? JobRequest.Check(keep, options.Value.KeepMin, asked.KeepMax)
            ?? RequestHead.Read(request, call, call.Limits, query);
        if (problem is null) requested = new([(JobTransform.DefaultName, call.Transform)], null, webhook, keep);
        return problem;
    }

    private async Task<(UploadReadResult Reading, JobRequest? Requested)> ReadNamedAsync(
        HttpContext context, SubmitContext asked, AdmissionPermit admitted, RequestDeadline deadline)
    {
        var (text, problem) = await JsonBody.ReadAsync(context, body, deadline.Token);
        if (problem is not null) return (new(null, admitted.GetEffectiveError(problem)), null);
        var presets = CallerPresets.Get(AuthenticatedCaller.From(context).Caller, rules);
        var requested = JobRequestParser.Read(text, presets, out problem);
        problem ??= CheckWebhook(asked, requested!.Webhook) ?? JobRequest.Check(
            requested.Keep, options.Value.KeepMin, asked.KeepMax);
        if (problem is not null) return (new(null, problem), null);
        problem = sources.Resolve(AuthenticatedCaller.From(context).Caller, requested!.Source!, out var named);
        if (problem is not null) return (new(null, problem), null);
        deadline.Restart(sources.GetTimeout(named) ?? options.Value.AcceptTimeout);
        return (await ReadNamedAsync(context, named, requested, admitted, deadline.Token), requested);
    }

    private async Task<UploadReadResult> ReadNamedAsync(
        HttpContext context, JobSourceReference named, JobRequest requested, AdmissionPermit admitted,
        CancellationToken cancellationToken)
    {
        try
        {
            var reading = await sources.ReadAsync(named, admitted, cancellationToken);
            if (reading.Upload is not { } image || requested.WatermarkSource is not { } watermark) return reading;
            var caller = AuthenticatedCaller.From(context).Caller;
            var problem = await sources.AttachWatermarkAsync(caller, watermark, image, admitted, cancellationToken);
            if (problem is null) return reading;
            image.Dispose();
            return new(null, problem);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            if (admitted.Pin() is { } shed) return new(null, shed);
            if (named.Url is not null) return new(null, Problem.Create(ProblemKinds.SourceTimedOut));
            throw new TimeoutException("Timed out reading the source image from the object store.");
        }
    }

    private async Task<Problem?> RespondAsync(HttpContext context, AcceptanceResult accepted)
    {
        var prefer = PreferHeader.Read(context.Request);
        var record = accepted.Record!;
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

    // Rejects a job whose webhook could not be delivered.
    private Problem? CheckWebhook(SubmitContext asked, string? webhook)
    {
        if (JobRequest.Check(webhook) is { } odd) return odd;
        if (webhook is null) return null;
        var found = destinations.Find(asked.Tenant, webhook).Refusal.TrimEnd('.');
        const string allowed = "the name of a webhook endpoint, or a URL equal to or under an endpoint's URL";
        return found.Length == 0 ? null : JobRequest.InvalidField(JobRequest.WebhookField, found, allowed);
    }

    private static bool IsJson(HttpRequest request) =>
        request.ContentType?.Split(';')[0].Trim().Equals(Json, StringComparison.OrdinalIgnoreCase) ?? false;

    /// <summary>The tenant, idempotency key, body type and retention limits of a submission.</summary>
    private sealed record SubmitContext(string Tenant, string? Key, bool IsJson, TimeSpan KeepDefault, TimeSpan KeepMax)
    {
        /// <summary>
        /// Uses the lower of the plan's and the service's maximum retention, but not less than the service's minimum.
        /// </summary>
        public static SubmitContext From(in Caller caller, string? key, bool isJson, JobsOptions options)
        {
            var most = caller.Limits is { } plan && plan.Retention < options.KeepMax ? plan.Retention : options.KeepMax;
            if (most < options.KeepMin) most = options.KeepMin;
            return new(
                caller.Tenant, key, isJson, most < options.KeepDefault ? most : options.KeepDefault, most);
        }
    }
}
