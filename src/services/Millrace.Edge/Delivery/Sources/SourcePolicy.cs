using Millrace.Core.Identity;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>The sources that the owner of an image URL, or the caller of the API, may use. Immutable.</summary>
internal sealed class SourcePolicy
{
    private SourcePolicy(bool isServer, IReadOnlyList<AllowedSource> sources, IReadOnlyList<string> directories) =>
        (IsServer, Sources, Directories) = (isServer, sources, directories);

    /// <summary>The policy for the server's own URLs, which <see cref="SourceOptions.Allowed"/> restricts.</summary>
    public static SourcePolicy Server { get; } = new(isServer: true, [], []);

    /// <summary>Whether the policy is for the server's own URLs.</summary>
    public bool IsServer { get; }

    /// <summary>The HTTP sources that a tenant may use.</summary>
    public IReadOnlyList<AllowedSource> Sources { get; }

    /// <summary>The directories in the operator's stores that a tenant may use.</summary>
    public IReadOnlyList<string> Directories { get; }

    /// <summary>The dialect's list, which a source must also match, or null if there is none.</summary>
    public SourceAllowList? Restriction { get; private init; }

    /// <summary>Whether the policy is for an API request. Only <see cref="Sources"/> then allows a host.</summary>
    public bool IsForApi { get; private init; }

    /// <summary>The timeout of an API request's fetch.</summary>
    public TimeSpan ApiTimeout { get; private init; }

    /// <summary>Returns the policy for an API request with the same stores, and with the given HTTP sources.</summary>
    public SourcePolicy ForApi(IReadOnlyList<AllowedSource> sources, TimeSpan timeout) =>
        new(IsServer, sources, Directories) { IsForApi = true, ApiTimeout = timeout };

    /// <summary>Returns this policy with another <see cref="Restriction"/>.</summary>
    public SourcePolicy Restrict(SourceAllowList? list) =>
        list == Restriction ? this : new(IsServer, Sources, Directories) { Restriction = list };

    /// <summary>Creates the policy for a tenant's URLs. Sources that are not listed are rejected.</summary>
    public static SourcePolicy ForTenant(IReadOnlyList<AllowedSource> sources, IReadOnlyList<string>? directories) =>
        new(isServer: false, sources, directories ?? []);
}
