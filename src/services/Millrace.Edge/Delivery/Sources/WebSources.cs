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
    private static readonly string SuspendedMessage =
        $"Requests to the source server are temporarily suspended after {HostGate.FailuresMax} consecutive failures.";

    /// <summary>Asks for a picture.</summary>
    /// <param name="requested">Which.</param>
    /// <param name="known">What was known of it: if it is still so, its bytes are not sent again.</param>
    /// <param name="held">Room for its bytes.</param>
    /// <param name="gone">Nobody waits any more: no fault of the host's.</param>
    /// <param name="cancellationToken">That, or the time is over.</param>
    public async Task<SourceFetchResult> FetchAsync(
        SourceRequest requested, Func<Uri, bool> allows, SourceVersion known, ByteReservation held,
        CancellationToken gone, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(requested.Source, UriKind.Absolute, out var url))
            return Reject(SourceProblems.Rejected("The source is not a valid URL."));
        using var turn = await hosts.EnterAsync(requested.Tenant, url.Authority, cancellationToken);
        if (turn is null) return Unavailable(SourceProblems.Failed(SuspendedMessage));
        try
        {
            var call = CreateCall(requested, known, held) with { Allows = allows };
            using var answer = await client.SendAsync(call, cancellationToken);
            turn.IsHealthy = IsHealthy(answer);
            return answer.Fault is { } fault
                ? fault.Kind == OutboundFaultKind.Refused ? Reject(ToProblem(fault)) : Unavailable(ToProblem(fault))
                : await ReadAsync(answer.Response!, turn, known, held, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            turn.IsHealthy = turn.IsWaitingForCapacity || gone.IsCancellationRequested ? null : false;
            throw;
        }
    }

    private OutboundCall CreateCall(SourceRequest requested, SourceVersion known, ByteReservation held) => new()
    {
        Url = requested.Source,
        CreateRequest = url => CreateRequest(url, known),
        Timeout = options.Value.Timeout,
        BodyBytesMax = held.Limits.BytesMax,
        RedirectsMax = OutboundCall.RedirectsLimit,
    };

    private static HttpRequestMessage CreateRequest(Uri url, SourceVersion known)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Accept.ParseAdd("image/*, */*;q=0.1");
        request.Headers.UserAgent.ParseAdd("Millrace");
        if (known.Tag is not null) request.Headers.TryAddWithoutValidation("If-None-Match", known.Tag);
        request.Headers.IfModifiedSince = known.ModifiedAt;
        return request;
    }

    private async Task<SourceFetchResult> ReadAsync(
        OutboundResponse response, HostPermit turn, SourceVersion known, ByteReservation held,
        CancellationToken cancellationToken)
    {
        var version = GetVersion(response);
        if (response.Status == HttpStatusCode.NotModified && known.CanBeAskedFor)
        {
            return new SourceFetchResult.NotModified(known with
            {
                CacheControl = version.CacheControl ?? known.CacheControl,
                SaidAt = version.SaidAt,
            });
        }
        if (ToProblem(response.Status) is { } refused)
        {
            return (int)response.Status is >= 500 or 408 or 429
                ? Unavailable(refused)
                : new SourceFetchResult.Failed(refused, SourceFailure.Gone);
        }
        var (length, bytesMax) = (response.ContentHeaders.ContentLength, held.Limits.BytesMax);
        if (length > bytesMax) return Reject(HashedBuffer.TooManyBytes(bytesMax));
        turn.IsWaitingForCapacity = true;
        await held.WaitAsync(length ?? HashedBuffer.InitialBytes, cancellationToken);
        turn.IsWaitingForCapacity = false;
        try
        {
            var reading = await ImageStreamReader.ReadAsync(response.Content, length, held, cancellationToken);
            return SourceFetchResult.FromBody(reading.Upload, reading.Problem, version);
        }
        catch (TooManyBytesException)
        {
            return Reject(HashedBuffer.TooManyBytes(bytesMax));
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException)
        {
            turn.IsHealthy = false;
            return Unavailable(SourceProblems.Failed(
                "The connection was interrupted while downloading the source image."));
        }
    }

    private static SourceFetchResult.Failed Reject(Problem problem) => new(problem, SourceFailure.Rejected);

    private static SourceFetchResult.Failed Unavailable(Problem problem) => new(problem, SourceFailure.Unavailable);

    private SourceVersion GetVersion(OutboundResponse response) => new()
    {
        Tag = AsciiOrNull(response.Headers.ETag?.ToString()),
        ModifiedAt = response.ContentHeaders.LastModified,
        CacheControl = AsciiOrNull(response.Headers.CacheControl?.ToString()),
        // A cache on the way says how long ago it was told itself.
        SaidAt = time.GetUtcNow() - (response.Headers.Age ?? TimeSpan.Zero),
        MediaType = AsciiOrNull(response.ContentHeaders.ContentType?.MediaType),
    };

    // Anything else could not be passed on in a header.
    private static string? AsciiOrNull(string? text) => text is not null && Ascii.IsValid(text) ? text : null;

    private static bool? IsHealthy(OutboundResult answer) => answer.Fault?.Kind switch
    {
        null => answer.Response!.Status < HttpStatusCode.InternalServerError,
        OutboundFaultKind.Refused => null,
        _ => false,
    };

    private static Problem? ToProblem(HttpStatusCode status) => status switch
    {
        HttpStatusCode.OK => null,
        HttpStatusCode.NotFound or HttpStatusCode.Gone => SourceProblems.NotFound(),
        _ => SourceProblems.Failed($"The source server returned status {(int)status}."),
    };

    private static Problem ToProblem(OutboundFault fault) => fault.Kind switch
    {
        OutboundFaultKind.Refused => SourceProblems.Rejected(fault.Reason),
        OutboundFaultKind.TimedOut => SourceProblems.TimedOut(fault.Reason),
        _ => SourceProblems.Failed(fault.Reason),
    };
}
