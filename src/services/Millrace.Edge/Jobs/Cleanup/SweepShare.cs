namespace Millrace.Edge.Jobs.Cleanup;

/// <summary>
/// The part of the cleanup that one edge performs. Objects are assigned by rendezvous hashing, so an edge that joins
/// only takes objects from the others, and an edge that leaves only gives objects to them.
/// </summary>
/// <param name="self">This edge's ID.</param>
/// <param name="others">The IDs of the other edges that hold a lease.</param>
internal sealed class SweepShare(ulong self, IReadOnlyList<ulong> others)
{
    private readonly IReadOnlyList<ulong> _others = others;

    /// <summary>Returns whether this edge cleans up the job or object with the given name.</summary>
    public bool Owns(string name)
    {
        // FNV-1a, because every process must compute the same hash.
        var hash = 0xcbf29ce484222325;
        foreach (var letter in name) hash = unchecked((hash ^ letter) * 0x100000001b3);
        var own = Mix(hash ^ self);
        return _others.All(other => Mix(hash ^ other) < own);
    }

    /// <summary>Returns whether this share contains objects that an earlier share did not contain.</summary>
    public bool HasGrownSince(SweepShare earlier) => earlier._others.Except(_others).Any();

    // The finalizer of SplitMix64.
    private static ulong Mix(ulong value)
    {
        value = unchecked((value ^ (value >> 30)) * 0xbf58476d1ce4e5b9);
        value = unchecked((value ^ (value >> 27)) * 0x94d049bb133111eb);
        return value ^ (value >> 31);
    }
}
