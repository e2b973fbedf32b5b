using Millrace.Core.Identity;

namespace Millrace.Edge.Http.Regions;

/// <summary>Tells this edge's region from the others among the active regions.</summary>
internal static class OtherRegions
{
    extension(IRegionDirectory regions)
    {
        /// <summary>An edge with the default name predates the region records, so it belongs to the oldest.</summary>
        public string OwnName => regions is { LocalName: RegionNames.Default, Regions: [var oldest, ..] all }
            && all.All(region => region.Name != RegionNames.Default) ? oldest.Name : regions.LocalName;

        public List<RegionInfo> Others => [.. regions.Regions.Where(region => region.Name != regions.OwnName)];
    }
}
