namespace Millrace.Core.Identity;

/// <summary>The information about regions that a feed reader has received.</summary>
/// <param name="Regions">All active regions.</param>
/// <param name="ReaderRegion">See <see cref="IdentityPage.ReaderRegion"/>.</param>
/// <param name="LiveEdges">The number of live edges in the reader's region. At least 1.</param>
public sealed record RegionView(IReadOnlyList<RegionInfo> Regions, string? ReaderRegion, int LiveEdges)
{
    /// <summary>Returns the view after a page. Returns an equal view if the page changes nothing.</summary>
    public RegionView Apply(IdentityPage page)
    {
        var counted = this with { LiveEdges = Math.Max(1, page.LiveEdges) };
        if (page.Regions is not { } regions) return counted;
        return counted with
        {
            Regions = regions.SequenceEqual(Regions) ? Regions : regions,
            ReaderRegion = page.ReaderRegion,
        };
    }
}
