using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>Knows whether a process has every store in which other processes keep originals.</summary>
public interface IStoreCoverage
{
    /// <summary>Call this before a write, and before claiming that an original does not exist.</summary>
    /// <exception cref="ObjectStoreException">The process lacks a store, or a store failed.</exception>
    ValueTask RequireAsync(CancellationToken cancellationToken);
}
