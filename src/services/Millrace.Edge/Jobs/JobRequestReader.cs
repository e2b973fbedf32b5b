using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Outbound;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Reads the parameters and the image of a job submission. The body is either the image, with the parameters in the
/// query string, or a JSON document that names the image.
/// </summary>
internal sealed class JobRequestReader(
    RequestHead head, BodyReader body, JsonBody json, NamedSourceReader sources, WebhookDestinations destinations,
    IOptions<ConvertOptions> convert, IOptions<JobsOptions> options, TimeProvider time)
{
    /// <summary>Validates the headers and the query string.</summary>
    /// <returns>The function that reads the rest of the request once it is admitted.</returns>
    public Result<JobBodyReader, Problem> ReadHead(HttpContext context)
    {
        var http = context.Request;
        if (IsJson(http))
        {
            if (JobRequest.CheckNoQuery(http) is { } misplaced) return misplaced;
            return new JobBodyReader(permit => ReadJsonAsync(context, permit));
        }
        var query = JobRequest.ReadQuery(http.Query);
        if (!query.IsSuccess) return query.Error;
        if (Check(context, query.Value) is { } invalid) return invalid;
        var call = head.Read(http, head.CreateContext(context), JobRequest.GetTransformQuery(http));
        if (!call.IsSuccess) return call.Error;
        RequestedTransform transform = new(JobTransform.DefaultName, call.Value.Transform, call.Value.NamesPosition);
        var request = query.Value with { Transforms = [transform] };
        return new JobBodyReader(
            async permit => Combine(context, request, await body.ReadAsync(context, MediaKinds.From(http), permit)));
    }

    private async Task<Result<ReceivedJob, Problem>> ReadJsonAsync(HttpContext context, AdmissionPermit permit)
    {
        var text = await json.ReadAsync(context, permit.Shed);
        if (!text.IsSuccess) return permit.GetEffectiveError(text.Error);
        var parsed = JobRequestDto.Parse(text.Value, head.GetPresets(context));
        if (!parsed.IsSuccess) return head.AddPresetHint(context, parsed.Error);
        var request = parsed.Value;
        if (Check(context, request) is { } invalid) return invalid;
        RequestLogData.From(context).Source = request.Source;
        using var deadline = new RequestDeadline(convert.Value.BodyTimeout, time, context.RequestAborted, permit.Shed);
        var image = await sources.ReadForJobAsync(
            context, request.Source!, request.WatermarkSource, permit, deadline,
            [.. request.Transforms.Select(one => one.Transform.Still)]);
        return Combine(context, request, image);
    }

    private Result<ReceivedJob, Problem> Combine(
        HttpContext context, JobRequest request, Result<Upload, Problem> image) =>
        image.IsSuccess ? new ReceivedJob(WithRetention(context, request), image.Value) : image.Error;

    private Problem? Check(HttpContext context, JobRequest request) =>
        JobRequest.Check(request.Webhook)
        ?? (request.Webhook is null ? null : CheckDestination(GetCaller(context).Tenant, request.Webhook))
        ?? JobRequest.Check(request.Keep, options.Value.KeepMin, GetKeepMax(context));

    // Rejects a job whose webhook could not be delivered.
    private Problem? CheckDestination(string tenant, string webhook)
    {
        var found = destinations.Find(tenant, webhook).Refusal.TrimEnd('.');
        const string allowed = "the name of a webhook endpoint, or a URL equal to or under an endpoint's URL";
        return found.Length == 0 ? null : JobRequest.InvalidField(JobRequest.WebhookField, found, allowed);
    }

    private JobRequest WithRetention(HttpContext context, JobRequest request) =>
        request with { Keep = request.Keep ?? new[] { options.Value.KeepDefault, GetKeepMax(context) }.Min() };

    // The lower of the plan's and the service's maximum, but not less than the service's minimum.
    private TimeSpan GetKeepMax(HttpContext context)
    {
        var (min, max) = (options.Value.KeepMin, options.Value.KeepMax);
        if (GetCaller(context).Limits is { } plan && plan.Retention < max) max = plan.Retention;
        return max < min ? min : max;
    }

    private static Caller GetCaller(HttpContext context) => AuthenticatedCaller.From(context).Caller;

    private static bool IsJson(HttpRequest request) => string.Equals(
        request.ContentType?.Split(';')[0].Trim(), "application/json", StringComparison.OrdinalIgnoreCase);
}

/// <summary>Reads the body of a submission, and the image that a JSON body names.</summary>
internal delegate Task<Result<ReceivedJob, Problem>> JobBodyReader(AdmissionPermit permit);

/// <param name="Image">The source image, which the caller must dispose.</param>
internal sealed record ReceivedJob(JobRequest Request, Upload Image);
