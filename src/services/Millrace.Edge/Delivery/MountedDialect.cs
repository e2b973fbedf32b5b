using Millrace.Core.Originals;
using Millrace.Urls;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery;

/// <summary>A dialect as it is mounted for one owner, which is either a tenant or the server.</summary>
/// <param name="Rules">The owner's rules with the mount's settings applied.</param>
/// <param name="Sources">The mount's allowed sources, or null if only the owner's list applies.</param>
public sealed record MountedDialect(DialectMount Mount, ImageUrlRules Rules, SourceAllowList? Sources = null)
{
    public IUrlDialect Dialect => Mount.Dialect;

    /// <summary>The server's allowed sources, or null if the owner is a tenant.</summary>
    public SourceAllowList? ServerSources { get; init; }

    /// <summary>Returns this dialect in the form that signing and explaining a URL require.</summary>
    public OwnerDialect ToOwnerDialect() => new(Mount, Rules, source => Sources?.AllowsSource(source) ?? true)
    {
        ServerAllowsSource = source => OriginalPath.IsSource(source) || (ServerSources?.AllowsSource(source) ?? true),
    };

    /// <summary>Returns the first dialect that matches a request, or null if there is none.</summary>
    /// <param name="target">The raw request target. The mount's path prefix is removed from it.</param>
    public static MountedDialect? Find(IReadOnlyList<MountedDialect> all, string host, ref string target)
    {
        for (var i = 0; i < all.Count; i++)
        {
            if (!all[i].Mount.Matches(host, target)) continue;
            target = target[all[i].Mount.PathPrefix.Length..];
            return all[i];
        }
        return null;
    }
}
