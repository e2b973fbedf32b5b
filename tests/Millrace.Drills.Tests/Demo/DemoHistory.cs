using Millrace.Drills.Checkers;
using Millrace.Drills.Demo;
using Millrace.Drills.History;
using Millrace.Drills.Tests.Checkers;

namespace Millrace.Drills.Tests.Demo;

/// <summary>Builds the history of a step, which has a fault from second 2 to second 4 and three good uploads.</summary>
internal static class DemoHistory
{
    public const string Tenant = "one";
    public const long Second = 1_000_000_000;

    public static HistoryIndex With(params IEnumerable<HistoryEntry> entries) => new(
    [
        new() { F = Operation.Oracle, Image = TestHistory.Photo, Sha256 = "good", Type = EntryType.Ok },
        new() { F = Operation.Fault, Key = "kill <b>", Type = EntryType.Invoke, TNs = 2 * Second },
        new() { F = Operation.Fault, Key = "kill <b>", Type = EntryType.Ok, TNs = 4 * Second },
        new() { F = Operation.Heal, Key = "kill <b>", Type = EntryType.Ok, TNs = 4 * Second },
        .. Upload(1), .. Upload(3), .. Upload(5), .. entries,
    ]);

    /// <summary>Returns the entries of an upload that succeeds after 10 ms, unless its end is changed.</summary>
    public static HistoryEntry[] Upload(
        long second, Func<HistoryEntry, HistoryEntry>? change = null, string operation = Operation.Convert)
    {
        var start = new HistoryEntry
        {
            F = operation,
            Tenant = Tenant,
            Image = TestHistory.Photo,
            BytesIn = 100,
            TNs = second * Second,
        };
        var end = start with
        {
            Type = EntryType.Ok,
            Status = "200",
            Sha256 = "good",
            BytesOut = 10,
            TNs = start.TNs + (Second / 100),
        };
        return [start, change?.Invoke(end) ?? end];
    }

    public static HistoryEntry[] Failure(
        string status = "503", string error = "queue-deadline", string operation = Operation.Convert,
        string server = "127.0.0.1:2") => Upload(3, end => end with
        {
            Type = status == "422" ? EntryType.Fail : EntryType.Info,
            Status = status,
            Error = error,
            Detail = $"{server}: {error}",
        }, operation);

    public static HistoryEntry[] Job(string id, string hash = "good") =>
    [
        TestHistory.Submit(id, Tenant, id), TestHistory.Poll(Tenant, id, "succeeded", "outcome"),
        TestHistory.Result(Tenant, id, hash),
    ];

    /// <summary>Returns one sample of the queue per second.</summary>
    public static TopSample[] Queue(params double?[] depths) =>
        [.. depths.Select((depth, second) => new TopSample(second, depth, []))];
}
