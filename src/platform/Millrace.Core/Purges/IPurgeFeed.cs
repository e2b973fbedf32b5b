using Millrace.Core.Identity;

namespace Millrace.Core.Purges;

/// <summary>
/// The part of the management service's feed that carries cache purges. It is read separately from
/// <see cref="IIdentityFeed"/>, so a backlog of purges cannot delay a key revocation. Thread-safe.
/// </summary>
public interface IPurgeFeed
{
    /// <summary>
    /// Returns the purges after a position, or an empty page if there is none before the wait ends. If the reader needs
    /// purges that the management service no longer has, it receives a wider purge that covers them.
    /// </summary>
    /// <param name="after">The position of the last purge that the reader has applied, or 0 for none.</param>
    /// <param name="wait">How long to wait for a purge, from 0 to 30 seconds.</param>
    /// <exception cref="IdentityFeedException">The management service is unreachable.</exception>
    ValueTask<PurgePage> GetPurgesAsync(
        IdentityReader reader, long after, TimeSpan wait, CancellationToken cancellationToken);
}

/// <summary>A purge of the images that were cached before it.</summary>
/// <param name="Position">A positive number that is greater for later purges. Positions are not consecutive.</param>
/// <param name="At">The time of the purge, according to the management service's clock.</param>
/// <param name="Scope">The selected images, or null for all images of all tenants.</param>
/// <param name="IsLocal">Whether the purge applies only to an edge's memory and disk, not to the shared cache.</param>
public sealed record CachePurge(long Position, DateTimeOffset At, PurgeScope? Scope, bool IsLocal = false);

/// <summary>A page of the purge feed.</summary>
/// <param name="Purges">The purges, in ascending order of position.</param>
/// <param name="HasMore">Whether further purges are available.</param>
public sealed record PurgePage(IReadOnlyList<CachePurge> Purges, bool HasMore);
