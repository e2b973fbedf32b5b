namespace Millrace.Management.Store;

/// <summary>An entity that is published in the identity feed and therefore has a revision.</summary>
internal interface IRevised
{
    /// <summary>The revision of the last change.</summary>
    long Revision { get; set; }

    /// <summary>
    /// Whether the entity has been removed. The row remains as a tombstone, so that feed readers learn of the removal.
    /// </summary>
    bool IsRemoved { get; }

    /// <summary>
    /// Computes the entity's contribution to the checksum (digest) of the feed data at the given revision.
    /// </summary>
    ulong ComputeDigest(long revision);
}
