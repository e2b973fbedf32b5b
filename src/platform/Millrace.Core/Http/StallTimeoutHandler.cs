using System.Net;
using Millrace.Core.Retries;
using Millrace.Primitives;

namespace Millrace.Core.Http;

/// <summary>
/// Fails a request when no data has been sent or received for the given time, however long the whole transfer takes.
/// The response is buffered, and the exception is the same as for <see cref="HttpClient.Timeout"/>.
/// </summary>
public sealed class StallTimeoutHandler(HttpMessageHandler inner, TimeSpan timeout, TimeProvider time)
    : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var stall = new InactivityTimeout(timeout, time, cancellationToken);
        HttpResponseMessage? unfinished = null;
        try
        {
            if (request.Content is { } body) request.Content = new ProgressContent(body, _ => stall.Restart());
            var response = unfinished = await base.SendAsync(request, stall.Token);
            stall.Restart();
            response.Content = new ProgressContent(response.Content, _ => stall.Restart());
            if (request.Method != HttpMethod.Head) await response.Content.LoadIntoBufferAsync(stall.Token);
            unfinished = null;
            return response;
        }
        catch (OperationCanceledException) when (stall.IsTimedOut)
        {
            var message = $"No data was sent or received for {timeout.TotalSeconds:0} s.";
            throw new TaskCanceledException(message, new TimeoutException(message));
        }
        finally
        {
            unfinished?.Dispose();
        }
    }

    private sealed class ProgressContent : HttpContent
    {
        private readonly HttpContent _inner;
        private readonly Action<int> _transferred;

        public ProgressContent(HttpContent inner, Action<int> transferred)
        {
            (_inner, _transferred) = (inner, transferred);
            foreach (var (name, values) in inner.Headers.NonValidated) Headers.TryAddWithoutValidation(name, values);
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            await using var observed = new ProgressStream(stream, _transferred);
            await _inner.CopyToAsync(observed, context, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _inner.Headers.ContentLength ?? 0;
            return _inner.Headers.ContentLength is not null;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) _inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
