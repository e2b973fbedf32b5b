using Millrace.Core.Identity;
using Millrace.Edge.Delivery;

namespace Millrace.Url;

/// <summary>A URL entered on the command line, split where the part that its dialect defines begins.</summary>
/// <param name="Origin">The scheme, host and port. Empty if only a path was entered.</param>
/// <param name="Tenant">The name in a <c>/t/TENANT/</c> prefix, or null if there is none.</param>
/// <param name="Target">The rest of the URL.</param>
internal sealed record UrlLocation(string Origin, string? Tenant, string Target)
{
    /// <summary>The lowercase host name, or an empty string if only a path was entered.</summary>
    public string Host => Uri.TryCreate(Origin, UriKind.Absolute, out var url) ? url.IdnHost : "";

    /// <summary>Splits a URL. The server's path prefix is optional.</summary>
    public static UrlLocation Split(string text, string pathPrefix)
    {
        var (origin, target) = SplitOrigin(text);
        if (target.StartsWith(pathPrefix + "/", StringComparison.Ordinal)) target = target[pathPrefix.Length..];
        return target.Split('/', 4) is ["", "t", var tenant, var rest] && IdentityNames.IsValid(tenant)
            ? new(origin, tenant, "/" + rest)
            : new(origin, null, target);
    }

    /// <summary>Returns the complete URL for a target.</summary>
    public string Join(string pathPrefix, MountedDialect dialect, string target) =>
        $"{Origin}{pathPrefix}{(Tenant is null ? "" : "/t/" + Tenant)}{dialect.Mount.PathPrefix}{target}";

    private static (string Origin, string Target) SplitOrigin(string text)
    {
        if (text.StartsWith('/')) return ("", text);
        // A path without its leading slash can contain a source URL, which is not the origin.
        var scheme = text.IndexOf("://", StringComparison.Ordinal);
        if (scheme < 0 || text.IndexOf('/', StringComparison.Ordinal) < scheme) return ("", "/" + text);
        var slash = text.IndexOf('/', scheme + 3);
        return slash < 0 ? (text, "/") : (text[..slash], text[slash..]);
    }
}
