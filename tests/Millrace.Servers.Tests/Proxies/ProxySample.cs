namespace Millrace.Servers.Tests.Proxies;

/// <summary>The sample configurations in packaging/proxy and in the CDN guide.</summary>
public enum ProxySample
{
    PackagedNginx,
    PackagedHaProxy,
    PackagedCaddy,
    CachingNginx,
    CachingVarnish,
}
