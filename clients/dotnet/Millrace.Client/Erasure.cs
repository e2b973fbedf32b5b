namespace Millrace.Client;

/// <summary>The numbers of things that an erasure has removed. They are too low if a response was lost.</summary>
/// <param name="Originals">The stored originals.</param>
/// <param name="TrashEntries">The entries of the trash.</param>
/// <param name="Jobs">The jobs, each with its source, its results and its webhook delivery.</param>
/// <param name="Events">The events of uploads.</param>
/// <param name="Uploads">The unfinished uploads.</param>
public sealed record Erasure(long Originals, long TrashEntries, long Jobs, long Events, long Uploads);

/// <summary>The options for erasing originals.</summary>
public sealed record EraseOptions
{
    /// <summary>Whether to count what would be erased, and change nothing.</summary>
    public bool DryRun { get; init; }

    /// <summary>Called with a description whenever the erasure has to wait for something else.</summary>
    public Action<string>? OnWait { get; init; }
}
