namespace Millrace.Management.Store;

/// <summary>The single row that every change locks first, which serializes changes in revision order.</summary>
internal sealed class CounterRow
{
    public int Id { get; set; }

    public long Revision { get; set; }

    /// <summary>
    /// The highest revision of any removed row that has been permanently deleted. A feed reader at an earlier revision
    /// may have missed a removal and must reload all data.
    /// </summary>
    public long Horizon { get; set; }

    public long DigestEntries { get; set; }

    /// <summary>The checksum of the feed data: an unsigned 64-bit sum, stored as a signed integer.</summary>
    public long DigestSum { get; set; }

    /// <summary>An encrypted test value, used to verify that a replica has the correct encryption key.</summary>
    public byte[]? SealCheck { get; set; }

    /// <summary>Whether the mounts of all tenants name their open originals, which takes a migration.</summary>
    public bool NamesOriginals { get; set; }
}
