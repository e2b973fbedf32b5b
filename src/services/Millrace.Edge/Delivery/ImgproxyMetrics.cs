using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Telemetry;
using Millrace.Edge.Admission;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The metrics of the <c>imgproxy</c> command that have the names, labels and buckets of imgproxy 4, so that existing
/// dashboards and alerts keep working. Thread-safe.
/// </summary>
internal sealed class ImgproxyMetrics
{
    private const string DownloadError = "download";
    private const string ProcessingError = "processing";

    private static readonly InstrumentAdvice<double> Buckets =
        new() { HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] };

    // Any other error is a processing error.
    private static readonly Dictionary<string, string> ErrorTypes = new (string Type, ProblemKind[] Kinds)[]
    {
        ("security", [ImageUrlProblems.SignatureInvalid, ImageUrlProblems.SecretInvalid, ProblemKinds.SourceRefused]),
        ("path_parsing", [ProblemKinds.NotFound, ProblemKinds.MethodNotAllowed, ProblemKinds.UriTooLong]),
        (DownloadError,
        [
            ProblemKinds.SourceNotFound, ProblemKinds.SourceFailed, ProblemKinds.TooManyBytes, ProblemKinds.EmptyBody,
            ProblemKinds.UnsupportedFormat,
        ]),
        ("timeout",
        [
            ProblemKinds.SourceTimedOut, ProblemKinds.WaitTooLong, ProblemKinds.QueueDeadline, ProblemKinds.NotWorkedOn,
            ProblemKinds.KernelDeadline,
        ]),
        ("queue", [.. ProblemKinds.Overload.Except([ProblemKinds.WaitTooLong])]),
        ("unexpected", [ProblemKinds.InternalError]),
    }.SelectMany(each => each.Kinds.Select(kind => (kind.Code, each.Type))).ToDictionary();

    private readonly TimeProvider _time;
    private readonly Counter<long> _requests;
    private readonly Counter<long> _statuses;
    private readonly Counter<long> _errors;
    private readonly Histogram<double> _duration;
    private readonly Histogram<double> _spans;
    private int _inProgress;

    /// <param name="workers">The number of images that can be converted at a time.</param>
    public ImgproxyMetrics(
        int workers, IMeterFactory meters, AdmissionGate gate, IOptions<TelemetryOptions> options, TimeProvider time)
    {
        _time = time;
        var meter = meters.Create("Millrace.Imgproxy");
        var prefix = options.Value.ImgproxyNamespace is { Length: > 0 } name ? name + "_" : "";
        _requests = meter.CreateCounter<long>(prefix + "requests_total", null, "Image requests.").InitializeToZero();
        _statuses = meter.CreateCounter<long>(prefix + "status_codes_total", null, "Responses, by status.");
        _errors = meter.CreateCounter<long>(prefix + "errors_total", null, "Errors, by type.")
            .InitializeToZero("type", ErrorTypes.Values.Append(ProcessingError).Distinct());
        _duration = meter.CreateHistogram(prefix + "request_duration_seconds", null, "Response time.", null, Buckets);
        _spans = meter.CreateHistogram(
            prefix + "request_span_duration_seconds", null, "Time spent in each stage of a request.", null, Buckets);
        meter.CreateObservableGauge(prefix + "workers", () => workers, null, "Maximum concurrent conversions.");
        meter.CreateObservableGauge(prefix + "requests_in_progress", () => InProgress, null, "Unfinished requests.");
        // The gate also admits conversions that wait for a kernel.
        meter.CreateObservableGauge(
            prefix + "images_in_progress", () => Math.Min(gate.State.InFlight, workers), null, "Running conversions.");
        meter.CreateObservableGauge(
            prefix + "workers_utilization", () => 100.0 * InProgress / workers, null,
            "Unfinished requests as a percentage of the workers.");
    }

    private int InProgress => Volatile.Read(ref _inProgress);

    /// <summary>Middleware that measures every request except the health checks, which are the only routes.</summary>
    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint() is not null)
        {
            await next(context);
            return;
        }
        var began = _time.GetTimestamp();
        _requests.Add(1);
        Interlocked.Increment(ref _inProgress);
        try
        {
            await next(context);
        }
        finally
        {
            Interlocked.Decrement(ref _inProgress);
            _duration.Record(_time.GetElapsedTime(began).TotalSeconds);
            RecordSpans(context.Features.Get<StageTimes>());
            RecordOutcome(context);
        }
    }

    private void RecordSpans(StageTimes? times)
    {
        if (times?.Downloading is { } downloading) RecordSpan("downloading_source_image", downloading);
        if (times?.Waiting is { } waiting) RecordSpan("queue", waiting);
        if (times?.Converting is { } converting) RecordSpan("processing_image", converting);
    }

    private void RecordSpan(string span, TimeSpan took) =>
        _spans.Record(Math.Max(0, took.TotalSeconds), new KeyValuePair<string, object?>("span", span));

    // As in imgproxy, a client that disconnects is not an error, and a fallback image stands for a failed download.
    private void RecordOutcome(HttpContext context)
    {
        var problem = context.Features.Get<Problem>();
        var isAbandoned = problem is { IsClientDisconnected: true }
            || (context.RequestAborted.IsCancellationRequested && !context.Response.HasStarted);
        var status = isAbandoned ? StatusCodes.Status499ClientClosedRequest : context.Response.StatusCode;
        _statuses.Add(1, new KeyValuePair<string, object?>("status", status));
        if (isAbandoned) return;
        if (problem is not null) RecordError(ErrorTypes.GetValueOrDefault(problem.Kind.Code, ProcessingError));
        else if (RequestLogData.From(context).UsesFallback) RecordError(DownloadError);
    }

    private void RecordError(string type) => _errors.Add(1, new KeyValuePair<string, object?>("type", type));
}
