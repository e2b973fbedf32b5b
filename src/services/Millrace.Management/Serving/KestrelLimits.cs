using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using Millrace.Management.Routes;

namespace Millrace.Management.Serving;

/// <summary>
/// Configures request size limits. <see cref="WebComposition"/> configures timeouts and connection limits.
/// </summary>
internal sealed class KestrelLimits : IConfigureOptions<KestrelServerOptions>
{
    private const int RequestLineBytesMax = 4 * 1024;
    private const int HeaderBytesMax = 64 * 1024;

    public void Configure(KestrelServerOptions server)
    {
        var limits = server.Limits;
        limits.MaxConcurrentUpgradedConnections = 0;
        limits.MaxRequestHeadersTotalSize = HeaderBytesMax;
        limits.MaxRequestLineSize = RequestLineBytesMax;
        limits.MaxRequestBodySize = JsonBody.BytesMax;
    }
}
