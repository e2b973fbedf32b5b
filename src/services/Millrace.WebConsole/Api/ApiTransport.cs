using Millrace.Core.Http;

namespace Millrace.WebConsole.Api;

/// <summary>
/// Sends the console's HTTP requests. Only a request to this process's own listeners carries the browser's address.
/// </summary>
internal sealed class ApiTransport(ConsoleEnvironment environment) : HttpMessageHandler
{
    public static readonly HttpRequestOptionsKey<ClientInfo> ClientKey = new(nameof(ClientInfo));

    private readonly HttpMessageInvoker _remote = new(HttpHandlers.CreateExternal(Configure));
    private readonly HttpMessageInvoker _local = new(HttpHandlers.CreateInternal(ConfigureLocal));

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!IsOwnListener(request.RequestUri!)) return _remote.SendAsync(request, cancellationToken);
        if (request.Options.TryGetValue(ClientKey, out var client)) ClientForwarding.Add(request, client);
        return _local.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _remote.Dispose();
            _local.Dispose();
        }
        base.Dispose(disposing);
    }

    private bool IsOwnListener(Uri url) => new[] { environment.Edge, environment.Account, environment.Admin }
        .Any(own => own is not null && own.Scheme == url.Scheme && own.Authority == url.Authority);

    private static void Configure(SocketsHttpHandler handler) => handler.ConnectTimeout = TimeSpan.FromSeconds(5);

    private static void ConfigureLocal(SocketsHttpHandler handler)
    {
        Configure(handler);
#pragma warning disable CA5359 // The peer is this process, and its certificate does not name the listen address.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
#pragma warning restore CA5359
    }
}
