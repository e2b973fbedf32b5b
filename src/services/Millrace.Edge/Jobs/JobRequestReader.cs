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
    /// <returns>The parameters, which are null if they are in a JSON body, or an error.</returns>
    public (JobRequest? Request, Problem? Problem) ReadHead(HttpContext context)
    {
        var http = context.Request;
        if (IsJson(http)) return (null, JobRequest.CheckNoQuery(http));
        var problem = JobRequest.Split(http, out var query, out var webhook, out var keep)
            ?? Check(context, webhook, keep);
        if (problem is not null) return (null, problem);
        var reading = head.Read(http, head.CreateContext(context), query);
        if (reading.Value is not { } call) return (null, reading.Error);
        return (new([new(JobTransform.DefaultName, call.Transform, call.NamesPosition)], null, webhook, keep), null);
    }

    /// <summary>Reads the body, and the image that a JSON body names. The caller must dispose the upload.</summary>
    /// <param name="request">The parameters from <see cref="ReadHead"/>.</param>
    public async Task<(JobRequest? Request, Result<Upload, Problem> Image)> ReadBodyAsync(
        HttpContext context, JobRequest? request, AdmissionPermit permit)
    {
        if (request is not null)
        {
            var media = MediaKinds.From(context.Request);
            return (WithRetention(context, request), await body.ReadAsync(context, media, permit));
        }
        var text = await json.ReadAsync(context, permit.Shed);
        if (!text.IsSuccess) return (null, permit.GetEffectiveError(text.Error));
        request = JobRequestParser.Read(text.Value, head.GetPresets(context), out var problem);
        problem ??= Check(context, request!.Webhook, request.Keep);
        if (problem is not null) return (null, head.AddPresetHint(context, problem));
        RequestLogData.From(context).Source = request!.Source;
        using var deadline = new RequestDeadline(convert.Value.BodyTimeout, time, context.RequestAborted, permit.Shed);
        var image = await sources.ReadForJobAsync(
            context, request.Source!, request.WatermarkSource, permit, deadline,
            [.. request.Transforms.Select(one => one.Transform.Still)]);
        return (WithRetention(context, request), image);
    }

    private Problem? Check(HttpContext context, string? webhook, TimeSpan? keep) =>
        JobRequest.Check(webhook)
        ?? (webhook is null ? null : CheckDestination(GetCaller(context).Tenant, webhook))
        ?? JobRequest.Check(keep, options.Value.KeepMin, GetKeepMax(context));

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
