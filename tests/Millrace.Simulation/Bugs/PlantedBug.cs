namespace Millrace.Simulation.Bugs;

/// <summary>Bugs that can be injected deliberately, to prove that the simulation detects them.</summary>
public enum PlantedBug
{
    None,

    /// <summary>The edge does not retry after losing a worker.</summary>
    RetryForgotten,

    /// <summary>The edge retries after losing a worker but records no strike.</summary>
    LossNotCounted,

    /// <summary>The edge does not notice that a worker session has ended.</summary>
    LossUnnoticed,

    /// <summary>The queue confirms a ticket before a majority of nodes has stored it.</summary>
    ConfirmBeforeStore,

    /// <summary>A lease is completed as soon as it is delivered.</summary>
    CompletedAtHandout,

    /// <summary>The queue delivers a later ticket before an earlier one.</summary>
    QueueOvertakes,

    /// <summary>Edges occasionally treat a healthy cell as unhealthy.</summary>
    CellsFlap,

    /// <summary>The poison ledger acknowledges a strike without storing it.</summary>
    StrikeLost,

    /// <summary>Quarantine requires four strikes instead of two.</summary>
    FourStrikes,

    /// <summary>Two lost workers or interrupted kernels quarantine an image.</summary>
    LossIsEvidence,

    /// <summary>The poison ledger acknowledges an acquittal without storing it.</summary>
    AcquittalLost,

    /// <summary>There is no limit on the number of acquittals.</summary>
    AcquitsForEver,

    /// <summary>Copies of an unseen image do not wait for the first copy's result.</summary>
    GateOpen,

    /// <summary>A job outcome is written even if one already exists.</summary>
    OutcomeOverwritten,

    /// <summary>A page of changes reports a later revision than its entries cover.</summary>
    PageCut,

    /// <summary>A key lookup returns a revoked key as valid, with the current revision.</summary>
    KeyToldLate,

    /// <summary>Each edge allows a tenant's full rate instead of its own fraction.</summary>
    RateNotShared,

    /// <summary>A request does not release its admission slot when the client disconnects.</summary>
    PlaceKept,

    /// <summary>Edges do not look for jobs that the queue has lost.</summary>
    LostJobsIgnored,

    /// <summary>Batch boundaries are not persisted before shipping, so they differ after a crash.</summary>
    CutNotWritten,

    /// <summary>Records are deleted from the journal before the store confirms them.</summary>
    RemovedUnconfirmed,

    /// <summary>Usage is recorded before the epoch is registered in any store.</summary>
    RecordedUnannounced,

    /// <summary>The usage ledger counts a replayed batch again.</summary>
    LedgerAddsUp,

    /// <summary>An hour is sealed before every epoch has delivered its records for that hour.</summary>
    SealedUnwaited,

    /// <summary>Management reports the number of edges in all regions instead of in the reader's region.</summary>
    EdgesCountedGlobally,

    /// <summary>An edge's snapshot file does not contain the number of edges.</summary>
    EdgeCountNotSaved,

    /// <summary>An edge that starts while its region is cut off never reads the feed.</summary>
    FeedAbandoned,

    /// <summary>Billing does not know one of the regions.</summary>
    RegionForgotten,

    /// <summary>Billing treats an unreachable region as removed, without an operator's declaration.</summary>
    LossAssumed,

    /// <summary>Billing confuses recorders that have the same name in different regions.</summary>
    RecordersConfused,
}
