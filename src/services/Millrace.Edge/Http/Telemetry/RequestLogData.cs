using Microsoft.AspNetCore.Http;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>Facts collected during a request for its log entry.</summary>
internal sealed class RequestLogData
{
    /// <summary>The size of the request body in bytes, set after the body has been read.</summary>
    public long BytesIn { get; private set; }

    /// <summary>The queue and kernel times of the conversion.</summary>
    public ConversionTiming Timing { get; private set; }

    /// <summary>The source as the client named it, or null. <see cref="LoggedSource"/> removes its secrets.</summary>
    public string? Source { get; set; }

    /// <summary>Whether the source failed, so that a fallback image was requested instead.</summary>
    public bool UsesFallback { get; set; }

    /// <summary>Whether the response shows only the readable part of a damaged source.</summary>
    public bool IsPartial { get; set; }

    /// <summary>Records the measurements at the end of an image request.</summary>
    public void Record(long bytesIn, ConversionTiming timing) => (BytesIn, Timing) = (bytesIn, timing);

    /// <summary>Returns the facts of a request, or a throwaway instance if the request is not logged.</summary>
    public static RequestLogData From(HttpContext context) =>
        context.Features.Get<RequestLogData>() ?? new RequestLogData();
}
