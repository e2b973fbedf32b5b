using System.Net;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Serving;
using IPNetwork = System.Net.IPNetwork;

namespace Millrace.Hosting.Roles;

/// <summary>Whose headers about the caller are trusted. Configuration section <c>Proxies</c>, of every role.</summary>
internal sealed record ProxyOptions
{
    /// <summary>
    /// Addresses of proxies, or networks of them: <c>127.0.0.1</c>, <c>10.0.0.0/8</c>. What they say in
    /// <c>X-Forwarded-For</c>, <c>-Proto</c>, <c>-Host</c> and <c>-Prefix</c> counts; from everybody else it is passed
    /// over. Default: none. Wrong keys are then counted against the real caller, and links use the caller's address.
    /// Have the proxy set or remove all four: a caller's own header that it passes on is believed.
    /// </summary>
    public IReadOnlyList<string> Trusted { get; init; } = [];

    /// <summary>
    /// What stands before every path as it comes, for example <c>/images</c>, where a proxy does not take it off; with
    /// <c>Pictures:Url:PathPrefix</c> for URLs of pictures. Default: nothing. A proxy that takes it off sends
    /// <c>X-Forwarded-Prefix</c>.
    /// </summary>
    public string PathBase { get; init; } = "";
}

/// <summary>
/// Has proxies tell the caller's address, which wrong keys are counted against, and the address that the caller used.
/// </summary>
internal static class Proxies
{
    /// <summary>Reads and checks the settings.</summary>
    public static void Add(WebApplicationBuilder builder)
    {
        builder.Services.AddOptions<ProxyOptions>().BindConfiguration("Proxies").ValidateOnStart();
        builder.Services.AddSingleton<IValidateOptions<ProxyOptions>, ProxyAddresses>();
        IdleConnections.OutliveProxies(builder.Services, builder.Configuration);
    }

    /// <summary>Comes before all that looks at the caller.</summary>
    public static void Use(WebApplication app)
    {
        var proxies = app.Services.GetRequiredService<IOptions<ProxyOptions>>().Value;
        if (proxies.Trusted.Count > 0) UseForwarded(app, proxies.Trusted);
        if (proxies.PathBase.Length == 0) return;
        app.UsePathBase(proxies.PathBase);
        // By what is left of the path; else it is done before.
        app.UseRouting();
    }

    private static void UseForwarded(WebApplication app, IReadOnlyList<string> trusted)
    {
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.All, ForwardLimit = null };
        // Loopback is in it from the start: only what the operator names counts.
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var text in trusted) options.KnownIPNetworks.Add(Network(text)!.Value);
        app.UseForwardedHeaders(options);
    }

    /// <summary>A network, or a single address as one; null when it is neither.</summary>
    public static IPNetwork? Network(string text)
    {
        if (IPNetwork.TryParse(text, out var network)) return network;
        return IPAddress.TryParse(text, out var address)
            ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : null;
    }
}

/// <summary>Checks <see cref="ProxyOptions"/> before the host serves.</summary>
internal sealed class ProxyAddresses : IValidateOptions<ProxyOptions>
{
    public ValidateOptionsResult Validate(string? name, ProxyOptions options)
    {
        IReadOnlyList<string> wrong =
        [
            .. options.Trusted.Where(text => Proxies.Network(text) is null)
                .Select(text => $"Trusted: '{text}' is no address or network; write 127.0.0.1 or 10.0.0.0/8."),
            .. options.PathBase is "" or ['/', .., not '/'] ? [] : new[] { "PathBase: it must be like /images." },
        ];
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }
}
