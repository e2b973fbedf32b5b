using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>The host names that serve a tenant's images.</summary>
public sealed record HostsForm
{
    [Description("Lowercase domain names that serve the tenant's images. At most 20. "
        + "A name can belong to only one tenant.")]
    public required IReadOnlyList<string> Hosts { get; init; }
}
