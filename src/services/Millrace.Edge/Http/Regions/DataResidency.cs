using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Regions;

/// <summary>Enforces the list of regions that may serve a tenant.</summary>
internal static class DataResidency
{
    /// <summary>Returns an error that names the allowed regions, or null if this region may serve the caller.</summary>
    public static Problem? CheckResidency(this IRegionDirectory regions, in Caller caller) =>
        caller.Extras?.Regions is { Count: > 0 } allowed && !allowed.Contains(regions.LocalName)
            ? CreateProblem(regions, allowed)
            : null;

    private static Problem CreateProblem(IRegionDirectory regions, IReadOnlyList<string> allowed)
    {
        List<RegionInfo> active = [.. regions.Regions.Where(region => allowed.Contains(region.Name))];
        var names = active.Count == 0 ? allowed : active.Select(region => $"{region.Name} ({region.PublicUrl})");
        var found = $"This is the region {regions.LocalName}. The tenant's regions are: {string.Join(", ", names)}.";
        return Problem.Create(ProblemKinds.RegionNotAllowed, found) with { Regions = active };
    }
}
