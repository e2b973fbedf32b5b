namespace Millrace.Client;

/// <summary>The numbers of things that an erasure has removed. A server's crash can make them too low.</summary>
/// <param name="Originals">The stored originals.</param>
/// <param name="TrashEntries">The entries of the trash.</param>
/// <param name="Jobs">The jobs, each with its source, its results and its webhook delivery.</param>
/// <param name="Events">The events of uploads.</param>
/// <param name="Uploads">The unfinished uploads.</param>
public sealed record Erasure(long Originals, long TrashEntries, long Jobs, long Events, long Uploads)
{
    /// <summary>Whether the server's bucket is versioned, and keeps old versions of the erased files.</summary>
    public bool VersionsRemain { get; init; }
}

/// <summary>The options for erasing originals.</summary>
public sealed record EraseOptions
{
    /// <summary>Whether to count what would be erased, and change nothing.</summary>
    public bool DryRun { get; init; }

    /// <summary>Called while the server is working, with a text that completes "Waiting for ...".</summary>
    public Action<string>? OnWait { get; init; }
}
