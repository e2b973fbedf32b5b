using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>Provides the regions from the replicated data.</summary>
/// <param name="known">The replicated data, or null in a process that does not read the feed.</param>
internal sealed class RegionDirectory(string localName, IdentityCache? known) : IRegionDirectory
{
    public string LocalName => localName;

    public IReadOnlyList<RegionInfo> Regions => known?.Table?.RegionView.Regions ?? [];
}
