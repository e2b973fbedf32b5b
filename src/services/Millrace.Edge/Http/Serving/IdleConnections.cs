using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// Keeps idle connections open longer than common proxies do (10 minutes for Google load balancers, one hour for
/// Envoy). If the server closed a connection first, a request that the proxy was sending at that moment would be lost.
/// </summary>
public static class IdleConnections
{
    private static readonly TimeSpan ProxyKeepAliveTimeout = TimeSpan.FromMinutes(65);

    private static readonly string[] TimeoutSettings =
        ["Edge:Serving:KeepAliveTimeout", "Management:Serving:KeepAliveTimeout"];

    /// <summary>
    /// Extends the keep-alive timeout if trusted proxies are configured and no timeout is set explicitly.
    /// </summary>
    public static void ExtendKeepAliveForProxies(IServiceCollection services, IConfiguration settings)
    {
        if (Array.Exists(TimeoutSettings, setting => settings[setting] is not null)) return;
        if (settings.GetSection("Proxies:Trusted").GetChildren().Any())
        {
            services.PostConfigure<KestrelServerOptions>(
                server => server.Limits.KeepAliveTimeout = ProxyKeepAliveTimeout);
        }
    }
}
