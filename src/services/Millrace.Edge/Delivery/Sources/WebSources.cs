using System.Net;
using System.Text;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Uploads;
using Millrace.Outbound;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Fetches pictures over HTTP, from public addresses alone. Once: who asks again is the caller.</summary>
internal sealed class WebSources(
    GuardedClient client, HostGate hosts, IOptions<SourceOptions> options, TimeProvider time)
{
    private static readonly string Rests =
        $"Requests to the source server are temporarily suspended after {HostGate.FailuresMax} consecutive failures.";

    /// <summary>Asks for a picture.</summary>
    /// <param name="requested">Which.</param>
    /// <param name="known">What was known of it: if it is still so, its bytes are not sent again.</param>
    /// <param name="held">Room for its bytes.</param>
    /// <param name="gone">Nobody waits any more: no fault of the host's.</param>
    /// <param name="cancellationToken">That, or the time is over.</param>
    public async Task<SourceReply> AskAsync(
        SourceRequest requested, SourceVersion known, HeldBytes held, CancellationToken gone,
        CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(requested.Source, UriKind.Absolute, out var url))
            return SourceReply.Of(SourceProblems.Refused("The source is not a valid URL."));
        using var turn = await hosts.EnterAsync(requested.Tenant, url.Authority, cancellationToken);
        if (turn is null) return SourceReply.Of(SourceProblems.Failed(Rests));
        try
        {
            using var answer = await client.SendAsync(CallOf(requested, known, held), cancellationToken);
            turn.IsWell = IsWell(answer);
            return answer.Fault is { } fault
                ? SourceReply.Of(Explain(fault))
                : await ReadAsync(answer.Response!, turn, known, held, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            turn.IsWell = turn.WaitsForUs || gone.IsCancellationRequested ? null : false;
            throw;
        }
    }

    private OutboundCall CallOf(SourceRequest requested, SourceVersion known, HeldBytes held) => new()
    {
        Url = requested.Source,
        Write = url => Ask(url, known),
        Timeout = options.Value.Timeout,
        BodyBytesMax = held.Limits.BytesMax,
        RedirectsMax = OutboundCall.RedirectsLimit,
        Allows = requested.Allows,
    };

    private static HttpRequestMessage Ask(Uri url, SourceVersion known)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Accept.ParseAdd("image/*, */*;q=0.1");
        request.Headers.UserAgent.ParseAdd("Millrace");
        if (known.Tag is not null) request.Headers.TryAddWithoutValidation("If-None-Match", known.Tag);
        request.Headers.IfModifiedSince = known.ModifiedAt;
        return request;
    }

    private async Task<SourceReply> ReadAsync(
        OutboundResponse response, HostPermit turn, SourceVersion known, HeldBytes held,
        CancellationToken cancellationToken)
    {
        var version = VersionOf(response);
        if (response.Status == HttpStatusCode.NotModified && known.CanBeAskedFor)
        {
            return SourceReply.Unchanged(known with
            {
                CacheControl = version.CacheControl ?? known.CacheControl,
                SaidAt = version.SaidAt,
            });
        }
        if (Explain(response.Status) is { } refused)
            return SourceReply.Of(refused) with { IsFinal = response.Status < HttpStatusCode.InternalServerError };
        var (length, bytesMax) = (response.ContentHeaders.ContentLength, held.Limits.BytesMax);
        if (length > bytesMax) return SourceReply.Of(HashedBuffer.TooManyBytes(bytesMax));
        turn.WaitsForUs = true;
        await held.WaitAsync(length ?? HashedBuffer.FirstBytes, cancellationToken);
        turn.WaitsForUs = false;
        try
        {
            var reading = await StreamReading.ReadAsync(response.Content, length, held, cancellationToken);
            return new(reading.Upload, version, reading.Problem);
        }
        catch (TooManyBytesException)
        {
            return SourceReply.Of(HashedBuffer.TooManyBytes(bytesMax));
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException)
        {
            turn.IsWell = false;
            return SourceReply.Of(SourceProblems.Failed(
                "The connection was interrupted while downloading the source image."));
        }
    }

    private SourceVersion VersionOf(OutboundResponse response) => new()
    {
        Tag = Plain(response.Headers.ETag?.ToString()),
        ModifiedAt = response.ContentHeaders.LastModified,
        CacheControl = Plain(response.Headers.CacheControl?.ToString()),
        // A cache on the way says how long ago it was told itself.
        SaidAt = time.GetUtcNow() - (response.Headers.Age ?? TimeSpan.Zero),
        MediaType = Plain(response.ContentHeaders.ContentType?.MediaType),
    };

    // Anything else could not be passed on in a header.
    private static string? Plain(string? text) => text is not null && Ascii.IsValid(text) ? text : null;

    private static bool? IsWell(OutboundAnswer answer) => answer.Fault?.Kind switch
    {
        null => answer.Response!.Status < HttpStatusCode.InternalServerError,
        OutboundFaultKind.Refused => null,
        _ => false,
    };

    private static Problem? Explain(HttpStatusCode status) => status switch
    {
        HttpStatusCode.OK => null,
        HttpStatusCode.NotFound or HttpStatusCode.Gone => SourceProblems.NotFound(),
        _ => SourceProblems.Failed($"The source server returned status {(int)status}."),
    };

    private static Problem Explain(OutboundFault fault) => fault.Kind switch
    {
        OutboundFaultKind.Refused => SourceProblems.Refused(fault.Reason),
        OutboundFaultKind.TimedOut => SourceProblems.TimedOut(fault.Reason),
        _ => SourceProblems.Failed(fault.Reason),
    };
}
