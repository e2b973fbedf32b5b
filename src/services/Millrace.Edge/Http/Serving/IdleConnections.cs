using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// Keeps idle connections of proxies for longer than these do (Google's balancers 10 min, Envoy an hour): a request
/// that is on its way to a connection that closes is lost.
/// </summary>
public static class IdleConnections
{
    private static readonly TimeSpan Time = TimeSpan.FromMinutes(65);

    private static readonly string[] Own =
        ["Edge:Serving:KeepAliveTimeout", "Management:Serving:KeepAliveTimeout"];

    /// <summary>Has them kept so where the settings name proxies, and no time of their own.</summary>
    public static void OutliveProxies(IServiceCollection services, IConfiguration settings)
    {
        if (Array.Exists(Own, setting => settings[setting] is not null)) return;
        if (settings.GetSection("Proxies:Trusted").GetChildren().Any())
            services.PostConfigure<KestrelServerOptions>(server => server.Limits.KeepAliveTimeout = Time);
    }
}
