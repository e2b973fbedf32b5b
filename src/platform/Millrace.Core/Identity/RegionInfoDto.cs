namespace Millrace.Core.Identity;

/// <summary>The wire format of a <see cref="RegionInfo"/>.</summary>
internal sealed class RegionInfoDto
{
    public string? Name { get; set; }

    public string? Url { get; set; }

    public static RegionInfoDto From(RegionInfo region) =>
        new() { Name = region.Name, Url = region.PublicUrl.AbsoluteUri };

    /// <summary>Returns null if any field is invalid.</summary>
    public RegionInfo? ToRegion() =>
        RegionNames.IsValid(Name) && Uri.TryCreate(Url, UriKind.Absolute, out var url)
        && url.Scheme is "http" or "https"
            ? new RegionInfo(Name!, url)
            : null;
}
