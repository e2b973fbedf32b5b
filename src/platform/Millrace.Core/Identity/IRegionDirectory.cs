namespace Millrace.Core.Identity;

/// <summary>Provides the name of this process's region and the regions of the installation. Thread-safe.</summary>
public interface IRegionDirectory
{
    /// <summary>The name of this process's region, from the <c>Metering:Region</c> setting.</summary>
    string LocalName { get; }

    /// <summary>
    /// The active regions, as last reported by the management service. Empty if the installation has no region records.
    /// </summary>
    IReadOnlyList<RegionInfo> Regions { get; }
}

/// <summary>The public properties of a region.</summary>
/// <param name="Name">The region name, in the format of <see cref="RegionNames"/>.</param>
/// <param name="PublicUrl">The absolute URL at which clients reach the region's edges.</param>
public sealed record RegionInfo(string Name, Uri PublicUrl);
