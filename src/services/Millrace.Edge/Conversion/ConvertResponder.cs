using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Conversion;

/// <summary>Meters the result of an upload and sends it. Usage is recorded before the first byte.</summary>
internal sealed class ConvertResponder(RequestMetering metering, EdgeMetrics metrics, IResponseBodyWriter writer)
{
    /// <summary>Sends 304, or returns the error to send instead.</summary>
    public Problem? SendNotModified(ConvertResponse response)
    {
        if (metering.RecordWithoutImage(response.Usage, StatusCodes.Status304NotModified) is { } unrecorded)
            return unrecorded;
        response.Context.Response.StatusCode = StatusCodes.Status304NotModified;
        SetHeaders(response);
        metrics.Unchanged();
        return null;
    }

    /// <summary>Sends the image or its metadata, or returns the error to send instead.</summary>
    /// <param name="image">The result. It is disposed early if the client reads slowly.</param>
    /// <param name="hashes">The checksums of the source that an info request has asked for.</param>
    public async Task<Problem?> SendAsync(
        ConvertResponse response, ConvertedImage image, IReadOnlyDictionary<string, string> hashes)
    {
        var (http, call, timing) = (response.Context.Response, response.Usage.Call, response.Usage.Timing);

        // The caller uploaded the image, so the location data discloses nothing new.
        var bytes = call.Info is { } info
            ? InfoResponse.Write(info, call.Header!, call.BytesIn, hashes, image, includeLocation: true)
            : image.Bytes;
        if (metering.RecordConversion(response.Usage, image.Format, bytes.Length) is { } unrecorded) return unrecorded;
        http.ContentType = call.Info is null ? image.Format.MediaType() : InfoResponse.MediaType;
        http.ContentLength = bytes.Length;
        if (image.IsDamaged) http.Headers[ConvertEndpoint.DamagedHeader] = "true";
        if (image.Warnings.ToText() is { } warnings) http.Headers[ConvertEndpoint.WarningHeader] = warnings;
        if (call.Info is null) response = response with { Tag = ResultETag.WithContent(response.Tag, bytes.Span) };
        SetHeaders(response);
        await writer.WriteAsync(response.Context, call.Tenant, bytes, image);
        metrics.Converted(image.Source.Format, image.Format, timing.Queued, timing.Converted, bytes.Length);
        return null;
    }

    private static void SetHeaders(ConvertResponse response)
    {
        var (headers, timing) = (response.Context.Response.Headers, response.Usage.Timing);
        headers.ETag = response.Tag;
        // Clients can cache the result but must revalidate it. Proxies must not re-encode the image.
        headers.CacheControl = "private, no-cache, no-transform";
        if (response.IsNegotiated) headers.Vary = "Accept";

        // The part of the total that is not itemized is the edge's own processing time.
        var authenticated = AuthenticatedCaller.From(response.Context).Took;
        headers["Server-Timing"] = string.Create(CultureInfo.InvariantCulture,
            $"auth;dur={authenticated.TotalMilliseconds:0.###}, "
            + $"admit;dur={response.Admitted.TotalMilliseconds:0.###}, "
            + $"read;dur={response.Read.TotalMilliseconds:0.###}, "
            + $"queue;dur={timing.Queued.TotalMilliseconds:0.###}, "
            + $"convert;dur={timing.Converted.TotalMilliseconds:0.###}, "
            + $"total;dur={(authenticated + response.Usage.Elapsed).TotalMilliseconds:0.###}");
    }
}

/// <summary>The values that the headers of a response to an upload need.</summary>
/// <param name="Admitted">The time until the request was admitted.</param>
/// <param name="Read">The time spent reading the body.</param>
/// <param name="IsNegotiated">Whether the output format is selected from the Accept header.</param>
internal readonly record struct ConvertResponse(
    HttpContext Context, RequestUsage Usage, TimeSpan Admitted, TimeSpan Read, bool IsNegotiated, string Tag = "");
