namespace Millrace.Core.Tests.Http;

/// <summary>Passes every request to a delegate instead of a server.</summary>
internal sealed class FakeHandler(Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> respond)
    : HttpMessageHandler
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) => respond(request, cancellationToken);
}
