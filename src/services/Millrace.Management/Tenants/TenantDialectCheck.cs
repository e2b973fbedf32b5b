using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Imaging.Dialects;
using Millrace.Urls.Mounting;

namespace Millrace.Management.Tenants;

/// <summary>Validates a tenant's URL dialects. Each method returns the first error, or null.</summary>
internal static class TenantDialectCheck
{
    private const int DialectsMax = 8;
    private const int SizesMax = 200;
    private const int SourcesMax = 20;
    private const int SourceLengthMax = 500;

    /// <summary>Checks the rules that must hold after every change to the tenant's settings.</summary>
    public static string? Check(TenantExtras extras)
    {
        var dialects = extras.Dialects ?? [];
        if (dialects.Count > DialectsMax) return $"At most {DialectsMax} dialects are allowed.";
        if (dialects.Any(each => each.Sizes.Count > SizesMax)) return $"A dialect can have at most {SizesMax} sizes.";
        if (dialects.Any(each => ExceedsLimits(each.Sources)))
            return $"A dialect can have at most {SourcesMax} sources of at most {SourceLengthMax} characters each.";
        return DialectSettingsCheck.Check(dialects) ?? GetUnsigned(extras).Where(NeedsSizes)
            .Select(mount => $"The dialect {mount.Dialect.Name} would accept unsigned URLs of any size at the tenant's "
                + "expense. List the allowed sizes for this dialect.")
            .FirstOrDefault();
    }

    /// <summary>
    /// Checks that unsigned dialects have sources. This applies only when dialects are set, so that access to a source
    /// can always be revoked.
    /// </summary>
    public static string? CheckSources(TenantExtras extras) =>
        extras is { Sources.Count: 0, Originals: null or [] }
        && GetUnsigned(extras).FirstOrDefault(each => !NamesOriginals(each.Settings)) is { } mount
            ? $"The dialect {mount.Dialect.Name} accepts unsigned URLs, so it requires allowed sources. Set the "
                + "tenant's sources first, or set the dialect's base URL to a directory such as original:///public/."
            : null;

    private static bool NamesOriginals(DialectSettings dialect) =>
        OriginalPath.IsSource(dialect.BaseUrl) || dialect.Sources.Any(OriginalPath.IsSource);

    // The switch opens the default mount in any size, and naming all originals needs an entry in its place.
    private static bool NeedsSizes(DialectMount mount) => !mount.RestrictsSizes
        && (mount.IsUnsigned || !mount.Settings.Sources.Contains(MountBoundary.AllOriginals)
            || mount.Dialect != UrlDialects.Default);

    private static bool ExceedsLimits(IReadOnlyList<string> sources) =>
        sources.Count > SourcesMax || sources.Any(source => source is { Length: > SourceLengthMax });

    private static IEnumerable<DialectMount> GetUnsigned(TenantExtras extras) => extras.Dialects is [_, ..] dialects
        ? DialectMount.CreateAll(dialects).Where(mount => mount.IsUnsigned || extras.Pictures?.AllowsUnsigned == true)
        : [];
}
