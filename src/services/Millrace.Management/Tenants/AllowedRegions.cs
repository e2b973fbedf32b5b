using Millrace.Core.Identity;
using Millrace.Management.Regions;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Validates and stores the list of regions that may serve a tenant.</summary>
internal static class AllowedRegions
{
    /// <summary>Replaces the list of a tenant. Returns an error if a name is not that of an active region.</summary>
    /// <param name="names">The region names. An empty list allows every region.</param>
    public static async Task<ManagementError?> SetAsync(Change change, TenantRow row, IReadOnlyList<string> names)
    {
        if (!names.All(RegionNames.IsValid))
            return ManagementError.Invalid("A region name must be 1 to 32 characters from a-z, 0-9 and '-'.");
        var text = names.Count == 0 ? null : string.Join(',', names.Distinct().Order(StringComparer.Ordinal));
        if (text == row.Regions) return null;
        var map = await RegionMap.ReadAsync(change.Db, change.CancellationToken);
        List<string> active = [.. map.Active.Select(region => region.Name)];
        if (names.Except(active).FirstOrDefault() is { } unknown)
        {
            var advice = active.Count == 0
                ? "Create it with 'millrace regions create'."
                : $"The regions are: {string.Join(", ", active)}.";
            return ManagementError.Invalid($"The region '{unknown}' does not exist or has been removed. {advice}");
        }
        row.Regions = text;
        return null;
    }

    /// <summary>Formats the list as a suffix of a tenant's audit text.</summary>
    public static string FormatForAudit(TenantRow row) => row.Regions is null ? "" : $", regions {row.Regions}";
}
