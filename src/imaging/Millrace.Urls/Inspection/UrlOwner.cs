using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Inspection;

/// <summary>The settings with which the server or one tenant serves image URLs.</summary>
/// <param name="PathPrefix">The server's path prefix.</param>
/// <param name="Signing">The accepted signatures. The first pair signs new URLs.</param>
/// <param name="Dialects">The dialects in the order in which requests are matched.</param>
public sealed record UrlOwner(string PathPrefix, SigningPolicy Signing, IReadOnlyList<OwnerDialect> Dialects)
{
    /// <summary>
    /// Whether the server can have keys that <see cref="Signing"/> lacks. If so, a URL is not reported as rejected
    /// just because it has no signature or because there is no key.
    /// </summary>
    public bool MayLackKeys { get; init; }

    /// <summary>The model that errors refer to.</summary>
    public UrlModel Model { get; init; }

    /// <summary>Selects the dialect of a URL as the server would. Returns null if no dialect matches.</summary>
    internal UrlContext? Find(UrlLocation location) =>
        Dialects.FirstOrDefault(each => each.Mount.Matches(location.Host, location.Target)) is { } found
            ? new(location with { Target = location.Target[found.Mount.PathPrefix.Length..] }, this, found)
            : null;

    /// <summary>Returns the error message for a URL that matches no dialect.</summary>
    public string DescribeMismatch() => "The URL does not match the host name and path of any dialect. Expected: "
        + string.Join(", ", Dialects.Select(each => Describe(each.Mount))) + ".";

    private static string Describe(DialectMount mount) => $"{mount.Settings}{mount.Dialect.FixedPath.TrimStart('/')}";
}

/// <summary>One dialect of a <see cref="UrlOwner"/>.</summary>
/// <param name="Rules">The owner's rules with the mount's settings applied.</param>
/// <param name="AllowsSource">Returns whether the dialect's URLs may use a source.</param>
public sealed record OwnerDialect(DialectMount Mount, ImageUrlRules Rules, Func<string, bool> AllowsSource)
{
    /// <summary>
    /// Returns whether the server's own list allows a source. Signing ignores this list, as in earlier releases.
    /// </summary>
    public Func<string, bool> ServerAllowsSource { get; init; } = _ => true;
}
