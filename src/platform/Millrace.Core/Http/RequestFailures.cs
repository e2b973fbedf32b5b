namespace Millrace.Core.Http;

public static class RequestFailures
{
    /// <summary>Returns why a request has failed. A TLS error has its cause only in its inner exception.</summary>
    public static string Describe(this Exception exception) =>
        exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? $"The TLS handshake failed. {exception.GetBaseException().Message}"
            : exception.Message;
}
