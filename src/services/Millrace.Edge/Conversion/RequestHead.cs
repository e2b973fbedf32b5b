using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Conversion;

/// <summary>Validates the request headers and query string before the body is read.</summary>
internal sealed class RequestHead(ImageLimits limits, CallerPresets presets)
{
    /// <summary>Kestrel moves Content-Length to this header if the request also has Transfer-Encoding.</summary>
    private const string DisplacedLengthHeader = "X-Content-Length";

    /// <summary>Creates the context of an authenticated request, without a transform.</summary>
    public ConversionContext CreateContext(HttpContext context)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        return new(
            context.TraceIdentifier, context.Request.Headers.TraceParent.ToString(), caller.Tenant,
            PlanErrors.GetEffectiveLimits(limits, caller.Limits));
    }

    /// <summary>Returns the presets that an authenticated request can name.</summary>
    public IReadOnlyDictionary<string, string> GetPresets(HttpContext context) =>
        presets.Get(AuthenticatedCaller.From(context).Caller);

    /// <inheritdoc cref="CallerPresets.AddHint"/>
    public Problem AddPresetHint(HttpContext context, Problem problem) =>
        presets.AddHint(problem, AuthenticatedCaller.From(context).Caller);

    /// <summary>Validates the request, and adds the transform in <paramref name="query"/> to the context.</summary>
    public Result<ConversionContext, Problem> Read(HttpRequest request, ConversionContext call, string query)
    {
        if (CheckBody(request, call.Limits) is { } unusable) return unusable;
        var parsing = PresetParser.Parse(query, GetPresets(request.HttpContext));
        if (!parsing.IsSuccess)
            return WithConnectionClose(AddPresetHint(request.HttpContext, ToProblem(parsing.Error)));
        var (transform, namesPosition) = parsing.Value;
        if (CheckWatermark(transform, MediaKinds.From(request)) is { } mismatch) return mismatch;
        return call with { Transform = transform, NamesPosition = namesPosition };
    }

    /// <summary>Validates an info request, whose query string selects the metadata to return.</summary>
    public static Result<ConversionContext, Problem> ReadInfo(HttpRequest request, ConversionContext call, string query)
    {
        if (CheckBody(request, call.Limits) is { } unusable) return unusable;
        var reading = InfoUrlReader.ReadQuery(query);
        if (reading.Error is not { } error) return call with { Info = reading.Value };
        return WithConnectionClose(new(ProblemKinds.BadParameter, error.ToString())
        {
            Parameter = error.Option,
            Allowed = error.Allowed,
        });
    }

    private static Problem? CheckBody(HttpRequest request, ImageLimits limits)
    {
        if (HttpMethods.IsGet(request.Method)) return null;
        var media = MediaKinds.From(request);
        return CheckMedia(request, media) ?? CheckLength(request, media, limits);
    }

    private static Problem? CheckMedia(HttpRequest request, MediaKind media) => media == MediaKind.Unsupported
        ? WithConnectionClose(Problem.Create(ProblemKinds.UnsupportedMediaType,
            $"The content type '{Shorten(request.ContentType)}' or the content encoding is not supported."))
        : null;

    private static Problem? CheckLength(HttpRequest request, MediaKind media, ImageLimits limits)
    {
        if (request.Headers.ContainsKey(DisplacedLengthHeader) && request.Headers.TransferEncoding.Count > 0)
        {
            return WithConnectionClose(Problem.Create(ProblemKinds.AmbiguousLength));
        }
        if (!CanHaveBody(request)) return Problem.Create(ProblemKinds.EmptyBody);
        return request.ContentLength > UploadLimits.ContentLengthMax(media, limits)
            ? HashedBuffer.TooManyBytes(limits.BytesMax)
            : null;
    }

    private static bool CanHaveBody(HttpRequest request) =>
        request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? true;

    // A raw body cannot contain a watermark image, so the request can be rejected without reading the body.
    private static Problem? CheckWatermark(Transform transform, MediaKind media) =>
        transform.HasImageWatermark() && media == MediaKind.Raw
            ? WithConnectionClose(Problem.Create(ProblemKinds.WatermarkMismatch,
                "An image watermark requires a multipart/form-data request."))
            : null;

    /// <summary>Creates the error response for an invalid transform.</summary>
    public static Problem ToProblem(TransformError refusal) => new(ProblemKinds.BadParameter, refusal.ToString())
    {
        Parameter = refusal.Parameter,
        Allowed = refusal.Allowed,
    };

    private static Problem WithConnectionClose(Problem problem) => problem with { ClosesConnection = true };

    private static string Shorten(string? text) => text is null ? "" : text.Length <= 100 ? text : text[..100];
}
