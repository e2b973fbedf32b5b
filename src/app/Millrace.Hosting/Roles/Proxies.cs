using System.ComponentModel.DataAnnotations;
using System.Net;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Edge.Http.Serving;
using IPNetwork = System.Net.IPNetwork;

namespace Millrace.Hosting.Roles;

/// <summary>Reverse proxy options for all roles. Configuration section: <c>Proxies</c>.</summary>
internal sealed record ProxyOptions : IValidatableObject
{
    public const string Section = "Proxies";

    /// <summary>
    /// IP addresses or networks of trusted reverse proxies, for example <c>127.0.0.1</c> or <c>10.0.0.0/8</c>. The
    /// <c>X-Forwarded-For</c>, <c>-Proto</c>, <c>-Host</c> and <c>-Prefix</c> headers are honored only from these
    /// addresses. Invalid API keys are then counted against the real client, and links use the URL that the client
    /// requested. Configure the proxy to set or remove all four headers, because a client's header that the proxy
    /// passes through is trusted. Default: none.
    /// </summary>
    public IReadOnlyList<string> Trusted { get; init; } = [];

    /// <summary>
    /// Path prefix of all requests, for example <c>/images</c>, for a proxy that does not strip the prefix. For image
    /// URLs, use it together with <c>Pictures:Url:PathPrefix</c>. A proxy that strips the prefix should send
    /// <c>X-Forwarded-Prefix</c> instead. Default: none.
    /// </summary>
    public string PathBase { get; init; } = "";

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var text in Trusted.Where(text => Proxies.ParseNetwork(text) is null))
            yield return new($"Trusted: '{text}' is not an IP address or network, such as 127.0.0.1 or 10.0.0.0/8.");
        if (PathBase is not ("" or ['/', .., not '/']))
            yield return new("PathBase: The value must start with a slash and not end with one, for example /images.");
    }
}

/// <summary>
/// Applies forwarded headers from trusted proxies to obtain the client's IP address and the original request URL. The
/// IP address is used to rate-limit requests with invalid API keys.
/// </summary>
internal static class Proxies
{
    /// <summary>Registers and validates the proxy options.</summary>
    public static void Add(WebApplicationBuilder builder)
    {
        builder.Services.AddSettings<ProxyOptions>();
        IdleConnections.ExtendKeepAliveForProxies(builder.Services, builder.Configuration);
    }

    /// <summary>Adds the proxy middleware. It must precede all middleware that inspects the client.</summary>
    public static void Use(WebApplication app)
    {
        var proxies = app.Services.GetRequiredService<IOptions<ProxyOptions>>().Value;
        if (proxies.Trusted.Count > 0) UseForwarded(app, proxies.Trusted);
        if (proxies.PathBase.Length == 0) return;
        app.UsePathBase(proxies.PathBase);
        // Routing must run after the path base is removed. Without this call, it would run first.
        app.UseRouting();
    }

    private static void UseForwarded(WebApplication app, IReadOnlyList<string> trusted)
    {
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.All, ForwardLimit = null };
        // Loopback is trusted by default. Clear the lists so that only configured proxies are trusted.
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var text in trusted) options.KnownIPNetworks.Add(ParseNetwork(text)!.Value);
        app.UseForwardedHeaders(options);
    }

    /// <summary>
    /// Parses a network in CIDR notation or a single IP address. Returns null if the text is neither.
    /// </summary>
    public static IPNetwork? ParseNetwork(string text)
    {
        if (IPNetwork.TryParse(text, out var network)) return network;
        return IPAddress.TryParse(text, out var address)
            ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : null;
    }
}
