namespace Millrace.Edge.Internal;

/// <summary>Exposes the addresses of the internal listener to the host.</summary>
public sealed class InternalAddresses
{
    /// <summary>The bound addresses, including ports. Empty until the listener has started.</summary>
    public IReadOnlyCollection<string> All { get; internal set; } = [];
}
