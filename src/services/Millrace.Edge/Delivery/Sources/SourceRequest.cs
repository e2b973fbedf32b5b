namespace Millrace.Edge.Delivery.Sources;

/// <summary>A source named by an image URL or an API request.</summary>
/// <param name="Tenant">The tenant that owns the image URL or sent the request.</param>
/// <param name="Source">The absolute source URL.</param>
/// <param name="Policy">The sources that the tenant may use.</param>
internal sealed record SourceRequest(string Tenant, string Source, SourcePolicy Policy)
{
    /// <summary>The version to read if the source is a stored original that has been resolved.</summary>
    public ResolvedOriginal? Original { get; init; }

    /// <summary>Whether every host counts as one of <see cref="PrivateHosts"/>, as it does for a signed URL.</summary>
    public bool IsTrusted { get; init; }
}
