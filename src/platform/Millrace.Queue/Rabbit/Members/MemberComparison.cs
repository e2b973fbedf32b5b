using Millrace.Core.Membership;
using static System.FormattableString;

namespace Millrace.Queue.Rabbit.Members;

/// <summary>Compares the settings of a process with those of its region.</summary>
internal static class MemberComparison
{
    /// <summary>Returns an edge that uses the region's object store, or null if no edge has announced one.</summary>
    /// <remarks>
    /// If the edges disagree, a recorded store wins, then one that also has a worker, and then the one that has been in
    /// use for longest. The number of processes does not count, so a rollout with a wrong setting cannot outvote them.
    /// </remarks>
    public static Member? FindReferenceEdge(IReadOnlyCollection<Member> members)
    {
        var byStore = members.ToLookup(member => member.Store);
        return members.Where(member => member is { Role: Member.Edge, Store: not null })
            .OrderByDescending(edge => edge.IsStoreRecorded)
            .ThenByDescending(edge => byStore[edge.Store].Any(member => member.Role == Member.Worker))
            .ThenBy(edge => byStore[edge.Store].Min(member => member.StoreUsedSince))
            .ThenBy(edge => edge.Store, StringComparer.Ordinal)
            .ThenBy(edge => edge.Host, StringComparer.Ordinal)
            .FirstOrDefault();
    }

    /// <summary>Names the storage settings in which a process differs from an edge, or returns null.</summary>
    public static string? DescribeStoreSettings(Member self, Member edge)
    {
        var differences = (
            from name in self.StorageSettings.Keys.Union(edge.StorageSettings.Keys).Order(StringComparer.Ordinal)
            let here = self.StorageSettings.GetValueOrDefault(name, "")
            let there = edge.StorageSettings.GetValueOrDefault(name, "")
            where here != there
            select $"{name} is '{here}' here, but '{there}' on the edge {edge.Host}.").ToList();
        return differences.Count > 0
            ? string.Join(" ", differences) + " Use the same Storage settings in all roles."
            : null;
    }

    public static WorkerStores CompareWorkers(Member edge, IEnumerable<Member> members)
    {
        var workers = members.Where(member => member.Role == Member.Worker).ToList();
        if (workers.Count == 0) return WorkerStores.None;
        if (edge.Store is null) return WorkerStores.Unverified;
        if (workers.TrueForAll(Differs)) return WorkerStores.AllDiffer;
        if (workers.Exists(Differs)) return WorkerStores.SomeDiffer;
        return workers.Exists(worker => worker.Store is null) ? WorkerStores.Unverified : WorkerStores.Same;

        // A worker without an ID either has no store or has not read it yet.
        bool Differs(Member worker) => worker.Store is null
            ? worker.StorageSettings.Values.All(string.IsNullOrEmpty)
            : worker.Store != edge.Store;
    }

    /// <summary>Names a process that has another number of cells. Returns null if there is none.</summary>
    public static string? DescribeCellsMismatch(Member self, IEnumerable<Member> members) =>
        members.Where(member => member.Cells != self.Cells).MinBy(member => member.Instance) is { } other
            ? Invariant($"Queue:Rabbit:Cells is {self.Cells} here, but {other.Cells} in 'millrace {other.Role}' on ")
                + $"{other.Host}. Work can wait in cells that no process reads. Use the same value in all roles."
            : null;
}
