using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Callers;

/// <summary>
/// Keeps other websites from using the stored state of a server without API keys. CORS is not enough, because a
/// browser sends some requests without a preflight, and DNS rebinding gives a page the origin of its target.
/// </summary>
/// <param name="listed">The origins whose pages are trusted. The wildcard matches only loopback origins.</param>
internal sealed class BrowserOriginCheck(IReadOnlyList<string> listed)
{
    private static readonly Problem Rejected =
        Problem.Create(ProblemKinds.OriginNotAllowed) with { ClosesConnection = true };

    /// <summary>Returns whether the endpoint of a request can read or change stored state.</summary>
    public static bool UsesState(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<StatelessEndpoint>() is null;

    /// <summary>Returns an error if the host name is not trusted, or an untrusted page asks for a change.</summary>
    public Problem? Check(HttpRequest request)
    {
        if (!IsTrustedHost(request)) return Rejected;
        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) return null;
        var (origin, site) = (request.Headers.Origin.ToString(), request.Headers["Sec-Fetch-Site"].ToString());
        var isBrowser = origin.Length > 0 || site.Length > 0;
        return !isBrowser || IsListed(origin) || IsOwnPage(request, origin, site) ? null : Rejected;
    }

    private bool IsTrustedHost(HttpRequest request)
    {
        var host = request.Host.Host;
        var peer = request.HttpContext.Connection.RemoteIpAddress;
        return LocalClient.Matches(host, peer, request.Headers.ContainsKey) || listed.Any(HasHost);

        bool HasHost(string origin) => Uri.TryCreate(origin, UriKind.Absolute, out var url)
            && url.Host.Equals(host, StringComparison.OrdinalIgnoreCase);
    }

    private bool IsListed(string origin)
    {
        if (!Uri.TryCreate(origin, UriKind.Absolute, out var url)) return false;
        if (listed.Contains(origin, StringComparer.OrdinalIgnoreCase)) return true;
        return listed.Contains("*") && LocalClient.IsLocalName(url.Host);
    }

    // A page's referrer policy can hide its origin.
    private static bool IsOwnPage(HttpRequest request, string origin, string site) =>
        LocalClient.IsLocalName(request.Host.Host) && (origin is "" or "null"
            ? site == "same-origin"
            : origin.Equals($"{request.Scheme}://{request.Host.ToUriComponent()}", StringComparison.OrdinalIgnoreCase));
}

/// <summary>Endpoint metadata for a request that reads no stored data, and changes only usage records.</summary>
internal sealed record StatelessEndpoint;

/// <summary>Extension methods for exempting endpoints from <see cref="BrowserOriginCheck"/>.</summary>
internal static class StatelessEndpoints
{
    public static TBuilder IsStateless<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new StatelessEndpoint());
}
