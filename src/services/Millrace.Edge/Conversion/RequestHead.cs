using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Conversion;

/// <summary>Validates the request headers and query string before the body is read.</summary>
internal static class RequestHead
{
    /// <summary>Kestrel moves Content-Length to this header if the request also has Transfer-Encoding.</summary>
    private const string DisplacedLengthHeader = "X-Content-Length";

    /// <summary>
    /// Sets the media kind and transform of <paramref name="call"/>. Returns an error if the request is invalid.
    /// </summary>
    public static Problem? Read(HttpRequest request, ConversionContext call, ImageLimits limits) =>
        Read(request, call, limits, request.QueryString.Value ?? "");

    /// <summary>
    /// Validates the request, parsing the transform from <paramref name="query"/> instead of the full query string.
    /// </summary>
    public static Problem? Read(HttpRequest request, ConversionContext call, ImageLimits limits, string query)
    {
        call.Media = MediaKinds.From(request);
        return CheckMedia(request, call.Media)
            ?? CheckLength(request, call.Media, limits)
            ?? ReadTransform(query, call);
    }

    /// <summary>Validates an info request, whose query string selects the metadata to return.</summary>
    public static Problem? ReadInfo(HttpRequest request, ConversionContext call, ImageLimits limits)
    {
        if (Read(request, call, limits, query: "") is { } problem) return problem;
        var reading = InfoUrlReader.ReadQuery(request.QueryString.Value ?? "");
        if (reading.Refusal is { } refusal)
        {
            return WithConnectionClose(new(ProblemKinds.BadParameter, refusal.ToString())
            {
                Parameter = refusal.Option,
                Allowed = refusal.Allowed,
            });
        }
        call.Info = reading.Url!;
        return null;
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

    private static Problem? ReadTransform(string query, ConversionContext call)
    {
        var parsing = PresetParser.Parse(query, call.Presets);
        if (parsing.Transform is null) return WithConnectionClose(ToProblem(parsing.Refusal!));
        call.Transform = parsing.Transform;
        // A raw body cannot contain a watermark image, so the request can be rejected without reading the body.
        return parsing.Transform.Watermark is { IsText: false } && call.Media == MediaKind.Raw
            ? WithConnectionClose(Problem.Create(ProblemKinds.WatermarkMismatch,
                "An image watermark requires a multipart/form-data request."))
            : null;
    }

    /// <summary>Creates the error response for an invalid transform.</summary>
    public static Problem ToProblem(TransformError refusal) => new(ProblemKinds.BadParameter, refusal.ToString())
    {
        Parameter = refusal.Parameter,
        Allowed = refusal.Allowed,
    };

    private static Problem WithConnectionClose(Problem problem) => problem with { ClosesConnection = true };

    private static string Shorten(string? text) => text is null ? "" : text.Length <= 100 ? text : text[..100];
}
