namespace Millrace.Core.Membership;

/// <summary>Returns how the object stores of the region's workers compare with this edge's.</summary>
public delegate WorkerStores WorkerStoreCheck();

public enum WorkerStores
{
    /// <summary>No worker is known.</summary>
    None,

    /// <summary>None is known to differ, but the edge or a worker has not read its store's ID.</summary>
    Unverified,

    Same,

    /// <summary>Some workers have another store or none, and the others may run jobs.</summary>
    SomeDiffer,

    /// <summary>No worker can run this edge's jobs.</summary>
    AllDiffer,
}
