using System.Collections.Frozen;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Problems;

/// <summary>
/// The catalogue of the edge's error types, each with an HTTP status, a stable code, a title and advice. The error
/// reference for API clients lists these entries.
/// </summary>
public static class ProblemKinds
{
    public static ProblemKind BadParameter { get; } = new(400, "bad-parameter",
        "A parameter is invalid", "Correct the parameter. The response's 'allowed' field lists the valid values.");

    public static ProblemKind BadRequest { get; } = new(400, "bad-request",
        "The request is malformed", "Send a well-formed HTTP request.");

    /// <summary>
    /// The request has both Content-Length and Transfer-Encoding, which could enable request smuggling.
    /// </summary>
    public static ProblemKind AmbiguousLength { get; } = new(400, "ambiguous-length",
        "The request body length is ambiguous", "Send either Content-Length or Transfer-Encoding, not both.");

    public static ProblemKind EmptyBody { get; } = new(400, "empty-body",
        "The request contains no image", "Send the image as the request body, or in a multipart field named file.");

    /// <summary>A multipart form has unexpected fields or invalid framing.</summary>
    public static ProblemKind BadMultipart { get; } = new(400, "bad-multipart",
        "The multipart form is invalid",
        "Send one field named file and, if the transform uses a watermark image, one field named watermark.");

    public static ProblemKind WatermarkMismatch { get; } = new(400, "watermark-mismatch",
        "The uploaded watermark does not match the transform",
        "Send the watermark image in a multipart field named watermark, and set watermark=upload in the query string.");

    public static ProblemKind BadJob { get; } = new(400, "bad-job",
        "The job definition is invalid",
        "Correct the field. The response's 'allowed' field lists the valid values.");

    public static ProblemKind BadIdempotencyKey { get; } = IdempotencyKey.Invalid;

    public static ProblemKind KeyMissing { get; } = new(401, "key-missing",
        "The API key is missing", "Send your API key in the Authorization header, as in Authorization: Bearer mr_KEY.");

    public static ProblemKind KeyUnknown { get; } = new(401, "key-unknown",
        "The API key is invalid", "Check that the key is correct and has not expired or been revoked.");

    public static ProblemKind ScopeMissing { get; } = new(403, "scope-missing",
        "The API key lacks the required scope", "Use an API key that has the required scope.");

    public static ProblemKind OriginNotAllowed { get; } = new(403, "origin-not-allowed",
        "A server without API keys does not trust this page or host name",
        "Call localhost without a proxy, or add the origin of the page and of the host name to Pictures:AllowOrigins "
        + "(* admits only loopback origins).");

    public static ProblemKind TenantSuspended { get; } = new(403, "tenant-suspended",
        "The tenant is suspended", "Contact the service operator. The tenant's data has not been deleted.");

    public static ProblemKind BudgetExceeded { get; } = new(403, "budget-exceeded",
        "The monthly budget is used up", "Cached images still work, and conversions resume next month.");

    public static ProblemKind RegionNotAllowed { get; } = new(403, "region-not-allowed",
        "The tenant is restricted to other regions", "Send the request to one of the tenant's regions.");

    public static ProblemKind JobInOtherRegion { get; } = new(307, "job-in-other-region",
        "The job belongs to another region", "Repeat the request at the URL in 'location', with your API key.");

    public static ProblemKind LaneNotAllowed { get; } = new(403, "lane-not-allowed",
        "The tenant's plan does not include this type of request",
        "Use one of the request types (lanes) in the response's 'allowed' field, or change the plan.");

    public static ProblemKind SourceRefused { get; } = new(403, "source-refused",
        "The source is not allowed",
        "Send the image as the request body, or upload it first and use upload:ID as the source.");

    public static ProblemKind NotFound { get; } = new(404, "not-found",
        "The endpoint was not found", "See /docs for the available endpoints.");

    public static ProblemKind JobNotFound { get; } = new(404, "job-not-found",
        "The job was not found",
        "Check the job ID and the tenant. Job records are deleted some time after the job expires.");

    public static ProblemKind DeliveryNotFound { get; } = new(404, "delivery-not-found",
        "The webhook delivery was not found",
        "Check the delivery ID, which is the same as the job ID. A delivery exists only after its first attempt.");

    public static ProblemKind ResultNotFound { get; } = new(404, "result-not-found",
        "The job result was not found", "Request one of the results listed in the job.");

    public static ProblemKind SourceNotFound { get; } = new(404, "source-not-found",
        "The source image was not found", "Check the source name, or upload the image again.");

    public static ProblemKind SourceFailed { get; } = new(502, "source-failed",
        "The source image could not be fetched", "Check that the source server can serve the image, then retry.");

    public static ProblemKind SourceTimedOut { get; } = new(504, "source-timed-out",
        "The source server timed out", "Retry the request, or upload the image and use upload:ID as the source.");

    public static ProblemKind MethodNotAllowed { get; } = new(405, "method-not-allowed",
        "The endpoint does not support this HTTP method", "Use a method listed in the Allow header.");

    /// <summary>The request body fell below the minimum data rate or exceeded the body timeout.</summary>
    public static ProblemKind BodyTooSlow { get; } = new(408, "body-too-slow",
        "The request body was received too slowly", "Retry over a faster connection.");

    public static ProblemKind JobBegun { get; } = new(409, "job-begun",
        "The job has already started and cannot be cancelled", "Download the results, or let them expire.");

    public static ProblemKind NotReplayable { get; } = new(409, "not-replayable",
        "The message cannot be sent again", "Nothing was sent.");

    public static ProblemKind JobNotFinished { get; } = new(409, "job-not-finished",
        "The job has not finished", "Retry after the delay in the Retry-After header.");

    public static ProblemKind JobCancelled { get; } = new(409, "job-cancelled",
        "The job was cancelled", "Submit the job again if you still need the results.");

    public static ProblemKind IdempotencyPending { get; } = new(409, "idempotency-pending",
        "A request with this idempotency key is still in progress", "Retry after the delay in the Retry-After header.");

    /// <summary>The retention period for the job's source image and results has ended.</summary>
    public static ProblemKind JobExpired { get; } = new(410, "job-expired",
        "The job's results have expired",
        "Submit the job again, with a new idempotency key if it had one. Unless the job was erased, keepSeconds "
        + "retains the results for longer.");

    public static ProblemKind LengthRequired { get; } = new(411, "length-required",
        "The Content-Length header is missing", "Send the request with a Content-Length header.");

    public static ProblemKind TooManyBytes { get; } = new(413, "too-many-bytes",
        "The image file is too large", "Send a smaller file.");

    public static ProblemKind UriTooLong { get; } = new(414, "uri-too-long",
        "The request URL is too long", "Shorten the path or query string.");

    public static ProblemKind UnsupportedMediaType { get; } = new(415, "unsupported-media-type",
        "The content type or content encoding is not supported",
        "Send image/*, application/octet-stream or multipart/form-data, without a Content-Encoding.");

    /// <summary>The file signature does not match a supported input format.</summary>
    public static ProblemKind UnsupportedFormat { get; } = new(415, "unsupported-format",
        "The image format is not supported", $"The supported formats are {ImageFormats.Titles}.");

    public static ProblemKind RangeNotSatisfiable { get; } = new(416, "range-not-satisfiable",
        "The requested byte range is outside the result",
        "Request a range within the length given in the Content-Range header.");

    public static ProblemKind IdempotencyMismatch { get; } = IdempotencyKey.Mismatch;

    /// <summary>The stored source image of a job was deleted or modified.</summary>
    public static ProblemKind SourceGone { get; } = new(422, "source-gone",
        "The stored source image is no longer available", "Submit the job again.");

    public static ProblemKind TooManyPixels { get; } = new(422, "too-many-pixels",
        "The image has too many pixels", "Send an image with smaller dimensions.");

    public static ProblemKind TooManyFrames { get; } = new(422, "too-many-frames",
        "The source has too many frames",
        "Send an animation with fewer frames, or limit the output with the frames parameter.");

    public static ProblemKind TooManyScans { get; } = new(422, "too-many-scans",
        "The JPEG has too many scans", "Re-encode the image as a baseline JPEG or a standard progressive JPEG.");

    public static ProblemKind OutputTooLarge { get; } = new(422, "output-too-large",
        "The output image would be too large", "Request smaller dimensions, less padding or fewer frames.");

    public static ProblemKind Damaged { get; } = new(422, "damaged",
        "The image is damaged", "Check that the file is complete and opens in another program, then send it again.");

    public static ProblemKind TransformImpossible { get; } = new(422, "transform-impossible",
        "The transform cannot be applied to this image",
        "Adjust the parameters to match the image, for example its dimensions.");

    public static ProblemKind WatermarkUnreadable { get; } = new(422, "watermark-unreadable",
        "The watermark cannot be read or drawn",
        "Use a complete watermark image in a supported format, or install a font for the letters of a text.");

    public static ProblemKind KernelCrashed { get; } = new(422, "kernel-crashed",
        "The kernel crashed while processing the image",
        "Do not retry with the same file. Re-encode the image with another program.");

    /// <summary>The kernel was killed after exceeding the time limit for one image.</summary>
    public static ProblemKind KernelDeadline { get; } = new(422, "kernel-deadline",
        "The conversion exceeded the time limit",
        "Request smaller dimensions, a lower effort or a different output format.");

    public static ProblemKind KernelOutOfMemory { get; } = new(422, "kernel-out-of-memory",
        "The conversion exceeded the memory limit", "Send a smaller image, or request smaller dimensions.");

    /// <summary>The kernel violated its protocol while processing the image and was killed.</summary>
    public static ProblemKind KernelProtocol { get; } = new(422, "kernel-protocol",
        "The kernel returned an invalid response for the image",
        "Do not retry with the same file. Re-encode the image with another program.");

    public static ProblemKind Quarantined { get; } = new(422, "quarantined",
        "The image is quarantined because it repeatedly crashed a kernel",
        "Do not retry with the same file. Re-encode the image with another program.");

    public static ProblemKind TooManyWrongKeys { get; } = new(429, "too-many-wrong-keys",
        "Too many invalid API keys were sent from this IP address",
        "Check the API key, then retry after the delay in the Retry-After header.");

    public static ProblemKind RateLimited { get; } = new(429, "rate-limited",
        "The tenant has exceeded its request rate limit", "Retry after the delay in the Retry-After header.");

    public static ProblemKind InFlightLimited { get; } = new(429, "in-flight-limited",
        "The tenant has reached its limit of concurrent conversions",
        "Retry after one of the tenant's conversions has finished.");

    public static ProblemKind JobsOpenLimited { get; } = new(429, "jobs-open-limited",
        "The tenant has reached its limit of unfinished jobs", "Retry after some of the tenant's jobs have finished.");

    public static ProblemKind HeadersTooLarge { get; } = new(431, "headers-too-large",
        "The request headers are too large", "Send fewer or shorter headers.");

    public static ProblemKind InternalError { get; } = new(500, "internal-error",
        "An internal server error occurred",
        "Retry the request. If the error persists, report it with the request ID.");

    public static ProblemKind RequestsFull { get; } = new(503, "requests-full",
        "The server has reached its limit of concurrent requests", "Retry after the delay in the Retry-After header.");

    public static ProblemKind BytesFull { get; } = new(503, "bytes-full",
        "The server has reached its memory limit for buffered images",
        "Retry after the delay in the Retry-After header.");

    public static ProblemKind WaitTooLong { get; } = new(503, "wait-too-long",
        "The estimated queue time exceeds the request timeout", "Retry after the delay in the Retry-After header.");

    /// <summary>
    /// The edge was full and reassigned the request's slot to a tenant with fewer requests in flight.
    /// </summary>
    public static ProblemKind Shed { get; } = new(503, "shed",
        "The request was dropped to free capacity for other tenants",
        "Retry after the delay in the Retry-After header, and send fewer concurrent requests.");

    public static ProblemKind QueueFull { get; } = new(503, "queue-full",
        "The conversion queue is full", "Retry after the delay in the Retry-After header.");

    public static ProblemKind QueueDeadline { get; } = new(503, "queue-deadline",
        "The request timed out while waiting for a kernel", "Retry after the delay in the Retry-After header.");

    public static ProblemKind Stopping { get; } = new(503, "stopping",
        "The server is shutting down", "Retry the request so that another server can handle it.");

    /// <summary>The edge has not loaded the tenants and API keys yet, or its data is too stale.</summary>
    public static ProblemKind IdentityUnavailable { get; } = new(503, "identity-unavailable",
        "The server cannot verify API keys at the moment",
        "Retry the request. Another server may be able to handle it.");

    public static ProblemKind NoKernel { get; } = new(503, "no-kernel",
        "No kernel could be started to convert the image", "Retry after the delay in the Retry-After header.");

    /// <summary>Every attempt failed because its worker crashed or became unreachable.</summary>
    public static ProblemKind WorkerLost { get; } = new(503, "worker-lost",
        "The workers processing the image became unavailable", "Retry after the delay in the Retry-After header.");

    public static ProblemKind Held { get; } = new(503, "image-held",
        "The image is on hold because its conversion was interrupted repeatedly",
        "Retry after the delay in the Retry-After header.");

    /// <summary>The queue did not accept the ticket before the timeout.</summary>
    public static ProblemKind QueueUnavailable { get; } = new(503, "queue-unavailable",
        "The conversion queue is unavailable", "Retry after the delay in the Retry-After header.");

    public static ProblemKind NotWorkedOn { get; } = new(503, "not-worked-on",
        "No worker completed the job within its time or attempt limit", "Submit the job again.");

    public static ProblemKind StoreUnavailable { get; } = new(503, "store-unavailable",
        "The object store is unavailable", "Retry after the delay in the Retry-After header.");

    public static ProblemKind LedgerUnavailable { get; } = new(503, "ledger-unavailable",
        "The usage ledger is unavailable",
        "Retry after the delay in the Retry-After header. No usage data is lost.");

    public static ProblemKind StoreFull { get; } = new(503, "store-full",
        "The object store is full", "Retry after the delay in the Retry-After header.");

    /// <summary>
    /// Usage could not be written to the journal, so the request is rejected instead of served unmetered.
    /// </summary>
    public static ProblemKind UsageUnrecorded { get; } = new(503, "usage-unrecorded",
        "The server cannot record usage at the moment", "Retry the request. Another server may be able to handle it.");

    /// <summary>A readiness failure: the poison ledger or the object store is not available yet.</summary>
    public static ProblemKind PartNotReady { get; } = new(503, "part-not-ready",
        "A required dependency is not ready", "Route traffic to other servers until this endpoint returns 200.");

    /// <summary>A readiness failure: conversions are in flight, but none has finished recently.</summary>
    public static ProblemKind NotProgressing { get; } = new(503, "not-progressing",
        "Conversions are stalled", "Route traffic to other servers until this endpoint returns 200.");

    /// <summary>A readiness failure: the conversion of a small test image failed.</summary>
    public static ProblemKind TrialFailed { get; } = new(503, "trial-failed",
        "The test conversion of the readiness check failed",
        "Route traffic to other servers until this endpoint returns 200.");

    /// <summary>
    /// The error types of the durable job and upload endpoints, which the convert endpoint never returns.
    /// </summary>
    public static IReadOnlyList<ProblemKind> JobProblems { get; } =
    [
        BadJob, BadIdempotencyKey, SourceRefused, JobNotFound, DeliveryNotFound, ResultNotFound, SourceNotFound,
        JobBegun, NotReplayable, JobNotFinished, JobsOpenLimited, JobInOtherRegion,
        JobCancelled, IdempotencyPending, JobExpired, LengthRequired, RangeNotSatisfiable, IdempotencyMismatch,
        SourceGone, NotWorkedOn, StoreUnavailable, StoreFull, SourceFailed, SourceTimedOut,
        .. OriginalProblems.All,
    ];

    /// <summary>All error types.</summary>
    public static IReadOnlyList<ProblemKind> All { get; } =
    [
        JobInOtherRegion, BadParameter, BadRequest, AmbiguousLength, EmptyBody, BadMultipart, WatermarkMismatch, BadJob,
        LaneNotAllowed, RegionNotAllowed, OriginNotAllowed, BudgetExceeded,
        BadIdempotencyKey, KeyMissing, KeyUnknown, ScopeMissing, TenantSuspended, SourceRefused, NotFound,
        JobNotFound, DeliveryNotFound, ResultNotFound, SourceNotFound,
        MethodNotAllowed, NotReplayable,
        BodyTooSlow, JobBegun, JobNotFinished, JobCancelled, IdempotencyPending, JobExpired, LengthRequired,
        TooManyBytes, UriTooLong, UnsupportedMediaType, UnsupportedFormat, RangeNotSatisfiable, IdempotencyMismatch,
        SourceGone, TooManyPixels, TooManyFrames, TooManyScans, OutputTooLarge, Damaged, TransformImpossible,
        WatermarkUnreadable, KernelCrashed, KernelDeadline, KernelOutOfMemory, KernelProtocol, Quarantined,
        RateLimited, InFlightLimited, JobsOpenLimited,
        TooManyWrongKeys, HeadersTooLarge, InternalError, SourceFailed,
        RequestsFull, BytesFull, WaitTooLong, Shed, QueueFull,
        QueueDeadline, Stopping, IdentityUnavailable, NoKernel, WorkerLost, Held, QueueUnavailable,
        NotWorkedOn, StoreUnavailable, StoreFull, LedgerUnavailable, UsageUnrecorded, PartNotReady, NotProgressing,
        TrialFailed, SourceTimedOut, .. OriginalProblems.All,
    ];

    /// <summary>The error types that indicate overload. Every other 5xx error counts as a service failure.</summary>
    public static IReadOnlyList<ProblemKind> Overload { get; } =
        [RequestsFull, BytesFull, WaitTooLong, Shed, QueueFull];

    private static readonly FrozenDictionary<ConversionFailure, ProblemKind> ByFailure =
        new Dictionary<ConversionFailure, ProblemKind>
        {
            [ConversionFailure.Empty] = EmptyBody,
            [ConversionFailure.UnsupportedFormat] = UnsupportedFormat,
            [ConversionFailure.TooManyBytes] = TooManyBytes,
            [ConversionFailure.TooManyPixels] = TooManyPixels,
            [ConversionFailure.TooManyFrames] = TooManyFrames,
            [ConversionFailure.TooManyScans] = TooManyScans,
            [ConversionFailure.OutputTooLarge] = OutputTooLarge,
            [ConversionFailure.Damaged] = Damaged,
            [ConversionFailure.TransformImpossible] = TransformImpossible,
            [ConversionFailure.WatermarkUnreadable] = WatermarkUnreadable,
            [ConversionFailure.SourceGone] = SourceGone,
            [ConversionFailure.KernelCrashed] = KernelCrashed,
            [ConversionFailure.KernelDeadline] = KernelDeadline,
            [ConversionFailure.KernelOutOfMemory] = KernelOutOfMemory,
            [ConversionFailure.KernelProtocol] = KernelProtocol,
            [ConversionFailure.Quarantined] = Quarantined,
            [ConversionFailure.QueueFull] = QueueFull,
            [ConversionFailure.QueueDeadline] = QueueDeadline,
            [ConversionFailure.Stopping] = Stopping,
            [ConversionFailure.NoKernel] = NoKernel,
            [ConversionFailure.WorkerLost] = WorkerLost,
            [ConversionFailure.ImageHeld] = Held,
            [ConversionFailure.QueueUnavailable] = QueueUnavailable,
            [ConversionFailure.NotWorkedOn] = NotWorkedOn,
        }.ToFrozenDictionary();

    /// <summary>The error types for status codes that ASP.NET Core generates itself.</summary>
    private static readonly FrozenDictionary<int, ProblemKind> ByStatus =
        new[]
        {
            BadRequest, NotFound, MethodNotAllowed, BodyTooSlow, TooManyBytes, UriTooLong,
            UnsupportedMediaType, HeadersTooLarge, InternalError,
        }.ToFrozenDictionary(kind => kind.Status);

    /// <summary>Returns the error type for a conversion failure.</summary>
    public static ProblemKind FromFailure(ConversionFailure failure) => ByFailure[failure];

    /// <summary>
    /// Returns the error type for a stored failure. A value unknown to this build, possibly written by a newer one,
    /// maps to <see cref="InternalError"/>.
    /// </summary>
    public static ProblemKind FromStoredFailure(ConversionFailure failure) =>
        ByFailure.GetValueOrDefault(failure, InternalError);

    /// <summary>Returns the error type for a status code generated by ASP.NET Core, or null if there is none.</summary>
    public static ProblemKind? FromStatus(int status) => ByStatus.GetValueOrDefault(status);

    /// <summary>Returns all errors that have one of the given status codes.</summary>
    public static IEnumerable<ProblemKind> WithStatus(params int[] statuses) =>
        All.Where(kind => statuses.Contains(kind.Status));

    /// <summary>The errors of a request that names its source.</summary>
    public static ProblemKind[] ForNamedSource =>
        [SourceRefused, SourceNotFound, SourceFailed, SourceTimedOut, OriginalProblems.Corrupt];
}
