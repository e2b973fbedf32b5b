using System.Net;
using System.Net.Mime;
using Microsoft.Extensions.Options;
using Millrace.Core.Outbound;
using Millrace.Edge.Http.Uploads;
using Millrace.Outbound;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Fetches HTTP sources for both image URLs and jobs. Thread-safe.</summary>
internal sealed class HttpSourceFetcher(
    GuardedClient client, IOptions<SourceOptions> options, TimeProvider time, PrivateHosts? privateHosts = null)
{
    /// <summary>The allowance for compression framing, in addition to 1/16 of the size limit.</summary>
    private const int EncodingOverheadBytes = 1024;

    private readonly OriginHeaders[] _origins =
    [
        .. options.Value.Origins.Select(origin => new OriginHeaders(origin))
            .OrderByDescending(origin => origin.PathLength),
    ];

    /// <summary>The rules that every source URL must satisfy.</summary>
    public OutboundRules Rules { get; } = client.Rules with { UrlLengthMax = OutboundUrl.SourceLengthMax };

    /// <summary>Requests a source and reads its body.</summary>
    /// <exception cref="OperationCanceledException">The caller canceled the fetch.</exception>
    public async Task<HttpFetchOutcome> FetchAsync(HttpFetch fetch, CancellationToken cancellationToken)
    {
        using var sent = await client.SendAsync(CreateCall(fetch), cancellationToken);
        if (sent.Response is not { } response) return FromFault(AddRemedies(sent.Fault!), sent.IsRedirected);
        var now = time.GetUtcNow();
        var version = SourceVersionReader.Read(response, now);
        foreach (var redirect in sent.Redirects) version = SourceVersionReader.AddRedirect(version, redirect, now);
        var known = fetch.Read.Known;
        if (response.Status == HttpStatusCode.NotModified && known.HasValidatorFor(response.Url))
            return new(new SourceFetchResult.NotModified(SourceVersionReader.Refresh(known, version)), true);
        if (!IsWholeFile(response) && !IsRequestedRange(response, fetch.Read)) return FromStatus((int)response.Status);
        var outcome = await ReadAsync(fetch, response, version, cancellationToken);
        return sent.IsRedirected ? outcome with { Result = NoteRedirect(outcome.Result, response.Url) } : outcome;
    }

    private static SourceFetchResult NoteRedirect(SourceFetchResult result, Uri target) => result switch
    {
        SourceFetchResult.Fetched { Version.MediaType: MediaTypeNames.Text.Html } page =>
            page with { IsRedirectedToPage = true },
        SourceFetchResult.Part part => part with { Target = target },
        _ => result,
    };

    // Some origins answer 206 even to a request without a range.
    private static bool IsWholeFile(OutboundResponse response)
    {
        if (response.Status != HttpStatusCode.PartialContent) return response.Status == HttpStatusCode.OK;
        return response.ContentHeaders.ContentRange is { From: 0, To: { } last, Length: { } length }
            && last == length - 1 && (response.ContentHeaders.ContentLength ?? length) == length;
    }

    private static bool IsRequestedRange(OutboundResponse response, SourceRead read) =>
        response is { Status: HttpStatusCode.PartialContent, ContentHeaders.ContentEncoding.Count: 0 }
        && read.Range is { } range && response.ContentHeaders.ContentRange?.From == range.Offset;

    private OutboundCall CreateCall(HttpFetch fetch)
    {
        // Only the source URL selects the credentials, so another server cannot obtain their use by redirecting.
        var origin = Uri.TryCreate(fetch.Url, UriKind.Absolute, out var source)
            ? Array.Find(_origins, each => each.IsAvailableTo(fetch) && each.Covers(source))
            : null;
        var bytesMax = fetch.Read.Memory.Limits.BytesMax;
        return new()
        {
            Url = fetch.Read.Target?.OriginalString ?? fetch.Url,
            CreateRequest = url => CreateRequest(url, fetch.Read, origin),
            Timeout = fetch.Timeout,
            BodyBytesMax = bytesMax + (bytesMax / 16) + EncodingOverheadBytes,
            RedirectsMax = options.Value.RedirectsMax,
            Rules = Rules,
            Allows = fetch.Allows,
            AllowsPrivate = privateHosts is null ? null : url => fetch.IsTrusted || privateHosts.Contains(url),
            Partition = fetch.Tenant,
        };
    }

    // Accept-Encoding is omitted because images are already compressed. Some origins send an encoded body regardless.
    private HttpRequestMessage CreateRequest(Uri url, SourceRead read, OriginHeaders? origin)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Accept.ParseAdd("image/*, */*;q=0.1");
        request.Headers.TryAddWithoutValidation("User-Agent", options.Value.UserAgent);
        if (read.Known.HasValidatorFor(url))
        {
            if (read.Known.Tag is { } tag) request.Headers.TryAddWithoutValidation("If-None-Match", tag);
            request.Headers.IfModifiedSince = read.Known.ModifiedAt;
        }
        if (read.Range is var (offset, length)) request.Headers.Range = new(offset, offset + length - 1);
        if (origin?.Covers(url) == true) origin.AddTo(request.Headers);
        return request;
    }

    // ImageStreamReader enforces the size limit on the decoded bytes.
    private static async Task<HttpFetchOutcome> ReadAsync(
        HttpFetch fetch, OutboundResponse response, SourceVersion version, CancellationToken cancellationToken)
    {
        await using var decoder = ContentDecoder.Create(response.Content, response.ContentHeaders.ContentEncoding);
        try
        {
            var length = decoder is null ? response.ContentHeaders.ContentLength : null;
            var result = IsRequestedRange(response, fetch.Read)
                ? await fetch.Read.ReadRangeAsync(
                    response.Content, response.ContentHeaders.ContentRange?.Length, version, cancellationToken)
                : await fetch.Read.ReadBodyAsync(decoder ?? response.Content, length, version, cancellationToken);
            return new(result, true);
        }
        catch (TooManyBytesException)
        {
            var problem = HashedBuffer.TooManyBytes(fetch.Read.Memory.Limits.BytesMax);
            return new(new SourceFetchResult.Failed(problem, SourceFailure.Rejected), true);
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException)
        {
            return new(Unavailable("The connection was interrupted while downloading the source image."), false);
        }
        catch (Exception exception)
            when (decoder is not null && ContentDecoder.IsFailure(exception))
        {
            return new(Unavailable("The source server's response does not match its Content-Encoding."), true);
        }
    }

    // S3 returns 403 for a missing key. Of the server errors, only 502 to 504 indicate a problem with the whole host.
    private static HttpFetchOutcome FromStatus(int status)
    {
        var reason = $"The source server returned status {status}.";
        var result = status switch
        {
            408 or 429 or >= 500 => Unavailable(reason),
            >= 400 => new SourceFetchResult.Failed(SourceProblems.NotFound(reason), SourceFailure.Gone),
            _ => new SourceFetchResult.Failed(SourceProblems.Failed(reason), SourceFailure.Gone),
        };
        return new(result, IsHostHealthy: status is not (502 or 503 or 504));
    }

    private OutboundFault AddRemedies(OutboundFault fault) => fault.IsAddressForbidden && privateHosts is not null
        ? fault with { Reason = $"{fault.Reason} {PrivateHosts.Remedies}" }
        : fault;

    private static HttpFetchOutcome FromFault(OutboundFault fault, bool isRedirected) => fault.Kind switch
    {
        OutboundFaultKind.Refused when isRedirected => new(
            new SourceFetchResult.Failed(SourceProblems.RejectedRedirect(fault.Reason), SourceFailure.Rejected), null),
        OutboundFaultKind.Refused => new(
            new SourceFetchResult.Failed(SourceProblems.Rejected(fault.Reason), SourceFailure.Rejected), null),
        OutboundFaultKind.TimedOut => new(
            new SourceFetchResult.Failed(SourceProblems.TimedOut(fault.Reason), SourceFailure.Unavailable), false),
        _ => new(Unavailable(fault.Reason), fault.Kind == OutboundFaultKind.TooManyRedirects),
    };

    private static SourceFetchResult.Failed Unavailable(string reason) =>
        new(SourceProblems.Failed(reason), SourceFailure.Unavailable);
}
