using Millrace.Core.Identity;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>The sources that the owner of an image URL may use. Immutable.</summary>
internal sealed class SourcePolicy
{
    private SourcePolicy(bool isServer, IReadOnlyList<AllowedSource> sources, IReadOnlyList<string> directories) =>
        (IsServer, Sources, Directories) = (isServer, sources, directories);

    /// <summary>The policy for the server's own URLs, which <see cref="SourceOptions.Allowed"/> restricts.</summary>
    public static SourcePolicy Server { get; } = new(isServer: true, [], []);

    /// <summary>Whether this is <see cref="Server"/>.</summary>
    public bool IsServer { get; }

    /// <summary>The HTTP sources that a tenant may use.</summary>
    public IReadOnlyList<AllowedSource> Sources { get; }

    /// <summary>The directories in the operator's stores that a tenant may use.</summary>
    public IReadOnlyList<string> Directories { get; }

    /// <summary>Creates the policy for a tenant's URLs. Sources that are not listed are rejected.</summary>
    public static SourcePolicy ForTenant(IReadOnlyList<AllowedSource> sources, IReadOnlyList<string>? directories) =>
        new(isServer: false, sources, directories ?? []);
}
