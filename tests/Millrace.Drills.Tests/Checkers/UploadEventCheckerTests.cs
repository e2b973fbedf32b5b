using Millrace.Drills.Checkers;
using Millrace.Drills.History;

namespace Millrace.Drills.Tests.Checkers;

public sealed class UploadEventCheckerTests
{
    private static readonly HistoryEntry Upload =
        new() { F = Operation.Store, Type = EntryType.Ok, Tenant = "one", Key = "a.jpg", Sha256 = "aa" };

    private static readonly HistoryEntry Event = Upload with { F = Operation.Stored, JobId = "msg-a" };
    private static readonly HistoryEntry Job = Upload with { F = Operation.Prepare };

    private static readonly Dictionary<string, HistoryEntry[]> Violations = new()
    {
        ["a missing event"] = [Upload, Job],
        ["an upload that was never acknowledged"] = [Upload with { Type = EntryType.Info }, Event, Job],
        ["two message IDs"] = [Upload, Event, Event with { JobId = "msg-b" }, Job],
        ["another hash"] = [Upload, Event with { Sha256 = "bb" }, Job],
        ["another tenant"] = [Upload, Event with { Tenant = "two" }, Job],
        ["an event without an upload"] = [Upload, Event, Event with { Key = "b.jpg" }, Job],
        ["a size that failed"] = [Upload, Event with { Error = "not-worked-on" }, Job],
        ["a size that was converted twice"] = [Upload, Event, Job, Job],
    };

    public static TheoryData<string> Names => [.. Violations.Keys];

    [Fact]
    public void Check_WithRetriedUploadAndRepeatedEvent_Holds()
    {
        var history = new HistoryIndex([Upload with { Type = EntryType.Info }, Upload, Event, Event, Job]);

        Assert.Equal(CheckState.Holds, UploadEventChecker.Check(history).State);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Check_WhenHistoryHasViolation_Fails(string name) =>
        Assert.Equal(CheckState.Broken, UploadEventChecker.Check(new HistoryIndex(Violations[name])).State);
}
