using System.IO.Enumeration;
using Millrace.Imaging.Dialects;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Mounting;

/// <summary>Decides which of its owner's sources a mount serves, as an image, a watermark or a fallback.</summary>
public static class MountBoundary
{
    /// <summary>Returns the list for one of the server's mounts, or null if only the server's list applies.</summary>
    public static SourceAllowList? ForServer(DialectMount mount, string baseUrl) =>
        mount is { Settings.Sources: [], IsUnsigned: false } ? null : CreateList(mount.Settings.Sources, baseUrl);

    /// <summary>Returns the list for a tenant's mount, or null if the mount lists no sources.</summary>
    public static SourceAllowList? ForTenant(DialectMount mount) =>
        mount.Settings.Sources is [] ? null : CreateList(mount.Settings.Sources, mount.Settings.BaseUrl ?? "");

    /// <summary>
    /// Returns whether an unsigned mount without a list must reject a source. Such a mount accepts absolute URLs on all
    /// allowed hosts, but neither a path that climbs out of its base URL nor a stored file outside it.
    /// </summary>
    public static bool LeavesBaseUrl(DialectMount mount, SigningPolicy signing, string? source)
    {
        if (source is null || mount.Settings is not { Sources: [], BaseUrl: { Length: > 0 } baseUrl }) return false;
        return (mount.IsUnsigned || signing.AllowsUnsigned) && Leaves(ToDirectory(baseUrl), source);
    }

    private static bool Leaves(string directory, string source) =>
        source.StartsWith(directory, StringComparison.Ordinal)
            ? WebUrl.HasParentSegment(source) && !new SourceAllowList([directory]).AllowsSource(source)
            : !WebUrl.IsWeb(source);

    private static SourceAllowList? CreateList(IReadOnlyList<string> listed, string baseUrl)
    {
        var directory = ToDirectory(baseUrl);
        if (baseUrl.Length > 0 && !listed.Any(source => NamesPart(source, directory))) listed = [.. listed, directory];
        return listed.Count == 0 ? null : new(listed);
    }

    private static string ToDirectory(string url) => url.EndsWith('/') ? url : url + "/";

    // Returns whether a source pattern, whose * matches within one segment, lies inside a directory URL.
    private static bool NamesPart(string source, string directory)
    {
        var (patterns, segments) = (source.Split('/'), directory.Split('/')[..^1]);
        return patterns.Length > segments.Length && segments.Zip(patterns).All(
            pair => FileSystemName.MatchesSimpleExpression(pair.Second, pair.First) || pair.First == pair.Second);
    }
}
