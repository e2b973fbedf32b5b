namespace Millrace.Queue.Rabbit.Members;

/// <summary>The processes that have recently announced themselves. Not thread-safe.</summary>
internal sealed class MemberTable(TimeProvider time)
{
    private const int MembersMax = 10_000;
    private const int MissedAnnouncementsMax = 8;
    private static readonly TimeSpan IntervalMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IntervalPerMember = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<Guid, (Member Member, TimeSpan HeardAt)> _members = [];
    private long _lastHeard = time.GetTimestamp();

    // This clock stops while nothing arrives, so that a broker outage does not look like the end of all processes.
    private TimeSpan _listened;

    /// <summary>
    /// The time between two announcements of a process. It grows with the region, so that each process receives about
    /// five announcements per second at most.
    /// </summary>
    public TimeSpan Interval =>
        TimeSpan.FromTicks(Math.Max(IntervalMin.Ticks, IntervalPerMember.Ticks * _members.Count));

    public IReadOnlyList<Member> Members => [.. _members.Values.Select(entry => entry.Member)];

    /// <summary>Records an announcement, and removes the processes that have fallen silent.</summary>
    /// <returns>True if the process or its store is new.</returns>
    public bool Add(Member member)
    {
        var silence = time.GetElapsedTime(_lastHeard);
        _lastHeard = time.GetTimestamp();
        _listened += silence < IntervalMin ? silence : IntervalMin;
        var oldest = _listened - (Interval * MissedAnnouncementsMax);
        foreach (var (instance, entry) in _members)
        {
            if (entry.HeardAt < oldest) _members.Remove(instance);
        }
        var isKnown = _members.TryGetValue(member.Instance, out var before);
        if (!isKnown && _members.Count >= MembersMax) return false;
        _members[member.Instance] = (member, _listened);
        return !isKnown || before.Member.Store != member.Store;
    }
}
