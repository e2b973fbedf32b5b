using System.Net.Sockets;

namespace Millrace.Core.Http;

/// <summary>Handles the connection errors that <see cref="SocketsHttpHandler"/> leaves to its caller.</summary>
/// <param name="unpooled">
/// The handler for a retry, or null for no retries. A server that has reset one idle connection has probably lost the
/// others too, so this handler must open a new connection.
/// </param>
internal sealed class ConnectionErrorHandler(HttpMessageHandler pooled, HttpMessageHandler? unpooled)
    : HttpMessageHandler
{
    private readonly HttpMessageInvoker _first = new(pooled);
    private readonly HttpMessageInvoker? _retry = unpooled is null ? null : new(unpooled);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await SendOnceAsync(_first, request, cancellationToken);
        }
        catch (HttpRequestException exception) when (_retry is not null && IsReset(exception)
            && (request.Method == HttpMethod.Get || request.Method == HttpMethod.Head))
        {
            return await SendOnceAsync(_retry, request, cancellationToken);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _first.Dispose();
            _retry?.Dispose();
        }
        base.Dispose(disposing);
    }

    private static bool IsReset(HttpRequestException exception) =>
        exception.GetBaseException() is SocketException
        {
            SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown or SocketError.NotConnected,
        };

    private static async Task<HttpResponseMessage> SendOnceAsync(
        HttpMessageInvoker invoker, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await invoker.SendAsync(request, cancellationToken);
        }
        catch (SocketException exception)
        {
            // .NET does not wrap this exception if the server resets a connection directly after accepting it.
            throw new HttpRequestException(HttpRequestError.ConnectionError, exception.Message, exception);
        }
    }
}
