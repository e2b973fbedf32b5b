using System.Net;
using System.Net.Http.Headers;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>
/// The result of a request to an untrusted URL: either a response or a fault. The caller must dispose the result.
/// </summary>
public sealed class OutboundResult(OutboundResponse? response, OutboundFault? fault) : IDisposable
{
    /// <summary>The response, or null if the request failed.</summary>
    public OutboundResponse? Response => response;

    /// <summary>The reason for the failure, or null if a response was received.</summary>
    public OutboundFault? Fault => fault;

    /// <summary>Whether the response, or the refusal of a URL, concerns the target of a redirect.</summary>
    public bool IsRedirected { get; internal init; }

    /// <summary>The redirects that led to the response. Only their status and headers can be read.</summary>
    public IReadOnlyList<OutboundResponse> Redirects { get; internal init; } = [];

    internal static OutboundResult Failure(OutboundFaultKind kind, string reason) => new(null, new(kind, reason));

    internal static OutboundResult Failure(OutboundUrlError error, bool isRedirected)
    {
        var fault = new OutboundFault(OutboundFaultKind.Refused, error.GetMessage())
        {
            IsAddressForbidden = error == OutboundUrlError.AddressForbidden,
        };
        return new(null, fault) { IsRedirected = isRedirected };
    }

    public void Dispose() => Response?.Dispose();
}

/// <summary>An HTTP response whose headers have been read.</summary>
public sealed class OutboundResponse : IDisposable
{
    private readonly IDisposable _slot;

    internal OutboundResponse(HttpResponseMessage message, Stream content, IDisposable slot)
    {
        _slot = slot;
        Message = message;
        Content = content;
    }

    /// <summary>The URL that has responded, as <see cref="OutboundCall.CreateRequest"/> received it.</summary>
    public Uri Url => Message.RequestMessage!.RequestUri!;

    public HttpStatusCode Status => Message.StatusCode;

    public HttpResponseHeaders Headers => Message.Headers;

    public HttpContentHeaders ContentHeaders => Message.Content.Headers;

    /// <summary>
    /// The streamed response body. Reading beyond the size limit throws <see cref="TooManyBytesException"/>.
    /// </summary>
    public Stream Content { get; }

    internal HttpResponseMessage Message { get; }

    /// <summary>Releases the response. The connection is closed if the body was not fully read.</summary>
    public void Dispose()
    {
        Message.Dispose();
        _slot.Dispose();
    }
}

/// <summary>Describes why an outbound request received no response.</summary>
/// <param name="Reason">
/// A one-sentence message for the client that supplied the URL. Contains no internal details.
/// </param>
public sealed record OutboundFault(OutboundFaultKind Kind, string Reason)
{
    /// <summary>Whether the request was rejected because the host has no allowed IP address.</summary>
    public bool IsAddressForbidden { get; init; }
}

/// <summary>The ways in which an outbound request can fail.</summary>
public enum OutboundFaultKind
{
    /// <summary>The URL or a redirect target is not allowed, or the host has no allowed IP address.</summary>
    Refused,

    /// <summary>The host name could not be resolved, or the connection could not be established.</summary>
    Unreachable,

    /// <summary>
    /// The TLS handshake failed because the certificate is untrusted or the server does not support TLS.
    /// </summary>
    Tls,

    /// <summary>The response headers were not received before the timeout.</summary>
    TimedOut,

    /// <summary>The request exceeded the redirect limit.</summary>
    TooManyRedirects,

    /// <summary>
    /// The connection was interrupted, the response was not valid HTTP, or the response headers were too large.
    /// </summary>
    Broken,
}
