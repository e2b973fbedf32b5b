namespace Millrace.Management.Store;

/// <summary>
/// The public URL of a region to which a single server was moved. It applies until there is a <see cref="RegionRow"/>.
/// </summary>
internal sealed class DefaultUrlRow
{
    public required string Url { get; set; }
}
