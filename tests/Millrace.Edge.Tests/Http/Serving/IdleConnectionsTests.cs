using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Serving;

namespace Millrace.Edge.Tests.Http.Serving;

public sealed class IdleConnectionsTests
{
    [Theory]
    [InlineData("Proxies:Trusted:0", 3900)]
    [InlineData("Proxies:PathBase", 130)]
    [InlineData("Proxies:Trusted:0 Edge:Serving:KeepAliveTimeout", 130)]
    public void KeepAlive_BehindTrustedProxies_IsExtendedUnlessConfigured(string given, int seconds)
    {
        var settings = new ConfigurationBuilder()
            .AddInMemoryCollection(given.Split(' ').ToDictionary(key => key, _ => (string?)"x")).Build();
        var services = new ServiceCollection();
        services.Configure<KestrelServerOptions>(server => server.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(130));

        IdleConnections.ExtendKeepAliveForProxies(services, settings);

        using var provider = services.BuildServiceProvider();
        var limits = provider.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits;
        Assert.Equal(seconds, limits.KeepAliveTimeout.TotalSeconds);
    }
}
