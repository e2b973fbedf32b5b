using Microsoft.AspNetCore.Http;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>What the stages of a request note for its line in the log.</summary>
internal sealed class RequestFacts
{
    /// <summary>Bytes of the body, once it was read.</summary>
    public long BytesIn { get; private set; }

    /// <summary>Where a conversion's time went.</summary>
    public ConversionTiming Timing { get; private set; }

    /// <summary>Notes them, at the end of a request for an image.</summary>
    public void Note(long bytesIn, ConversionTiming timing) => (BytesIn, Timing) = (bytesIn, timing);

    /// <summary>Those of a request; of no use where nobody tells of it.</summary>
    public static RequestFacts Of(HttpContext context) => context.Features.Get<RequestFacts>() ?? new RequestFacts();
}
