using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Millrace.Client.AspNetCore;

/// <summary>Decides how an image may be cached if the site may have served it because of who the visitor is.</summary>
internal static class PrivateCaching
{
    /// <summary>Returns the site's rules for the file if the image is private, and otherwise null.</summary>
    public static CacheControlHeaderValue? GetSiteRules(HttpContext context)
    {
        var rules = context.Response.GetTypedHeaders().CacheControl ?? new();
        var isKnownVisitor = context.User.Identities.Any(identity => identity.IsAuthenticated)
            || context.Request.Headers.Authorization.Count > 0;
        return isKnownVisitor || rules.Private || rules.NoStore ? rules : null;
    }

    /// <summary>Lets only the browser store the image, for as long as both the site and Millrace allow.</summary>
    public static CacheControlHeaderValue Combine(CacheControlHeaderValue site, CacheControlHeaderValue result)
    {
        if (site.NoStore || result.NoStore) return new() { Private = true, NoStore = true };
        if (site.NoCache || site.MaxAge is null || result.NoCache) return new() { Private = true, NoCache = true };
        var combined = new CacheControlHeaderValue
        {
            Private = true,
            MaxAge = result.MaxAge < site.MaxAge ? result.MaxAge : site.MaxAge,
            MustRevalidate = site.MustRevalidate,
        };
        foreach (var extension in site.Extensions) combined.Extensions.Add(extension);
        return combined;
    }
}
