using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Millrace.Web.Listening;

/// <summary>Opens a server's sockets, whichever option or setting named their addresses.</summary>
public sealed class ListenerFactory(SocketTransportFactory sockets, bool isOpen, ILogger log)
    : IConnectionListenerFactory
{
    /// <summary>Replaces Kestrel's transport. Call this after adding Kestrel.</summary>
    /// <param name="isOpen">Whether the server runs without API keys, and must listen only on loopback.</param>
    public static void AddTo(IServiceCollection services, bool isOpen = false)
    {
        // A request runs on the pool thread that received it, and sends its response itself. This saves two thread
        // switches. The runtime's socket threads still run no handlers, so a slow handler delays no other connection.
        services.Configure<SocketTransportOptions>(options => options.UnsafePreferInlineScheduling = true);
        services.AddSingleton<IConnectionListenerFactory>(provider => new ListenerFactory(
            ActivatorUtilities.CreateInstance<SocketTransportFactory>(provider), isOpen,
            provider.GetRequiredService<ILogger<ListenerFactory>>()));
    }

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        if (isOpen && endpoint is IPEndPoint ip && !IPAddress.IsLoopback(ip.Address))
        {
            throw new IOException(
                $"--open disables API keys and requires a loopback address, but the settings name {endpoint}. Use "
                + "--urls, or remove Kestrel:Endpoints from appsettings.json and the other settings.");
        }
        try
        {
            if (endpoint is UnixDomainSocketEndPoint unix) await StaleSocket.RemoveAsync(unix, cancellationToken);
            return new LimitedListener(await sockets.BindAsync(endpoint, cancellationToken), log);
        }
        catch (SocketException exception)
        {
            // The type must not change, because Kestrel relies on it to fall back from IPv6 to IPv4.
            throw new SocketException(
                (int)exception.SocketErrorCode, $"Cannot listen on {endpoint}: {exception.Message}.");
        }
    }
}
