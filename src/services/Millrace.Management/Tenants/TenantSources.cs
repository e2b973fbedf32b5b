using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Imaging.Dialects;

namespace Millrace.Management.Tenants;

internal static class TenantSources
{
    /// <summary>Returns whether a source is an original, or is in the tenant's directories or origins.</summary>
    public static bool AllowsSource(this TenantExtras extras, string source) =>
        OriginalPath.FromSource(source) is not null
        || SourceDirectories.Find(extras.Originals, source) is not null
        || (Uri.TryCreate(WebUrl.Escape(source), UriKind.Absolute, out var url)
            && extras.Sources.Any(allowed => allowed.Matches(url)));
}
