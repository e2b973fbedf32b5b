using Millrace.Drills.Checkers;
using Millrace.Drills.History;

namespace Millrace.Drills.Tests.Checkers;

/// <summary>Verifies that the webhook checker detects each violation and accepts a valid history.</summary>
public sealed class WebhookCheckerTests
{
    private static readonly Dictionary<string, Action<List<HistoryEntry>>> Violations = new()
    {
        ["a missing webhook"] = all => all.RemoveAll(entry => entry is { F: Operation.Webhook, JobId: "job-b" }),
        ["two message IDs for one job"] = all => all.Add(Webhook("one", "job-a", "msg-other")),
        ["a webhook sent to another tenant"] = all => all.Add(Webhook("two", "job-a", "msg-job-a")),
        ["a webhook for an unfinished job"] = all => all.Add(Webhook("one", "job-x", "msg-job-x")),
        ["a message that is not signed"] = all => all.Add(
            new() { F = Operation.Webhook, Type = EntryType.Fail, Tenant = "one" }),
        ["a recovered job without a webhook"] = all =>
            all.RemoveAll(entry => entry is { F: Operation.Webhook, JobId: "job-d" }),
    };

    public static TheoryData<string> Names => [.. Violations.Keys];

    [Fact]
    public void Check_WhenHistoryIsValid_Holds()
    {
        var history = Valid();
        history.Add(Webhook("one", "job-a", "msg-job-a"));

        var ruling = WebhookChecker.Check(new HistoryIndex(history));

        Assert.Equal(CheckState.Holds, ruling.State);
        Assert.StartsWith(
            "4 of 4 finished jobs had a webhook, 1 more than once", ruling.Text, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Check_WhenHistoryHasViolation_Fails(string name)
    {
        var history = Valid();
        Violations[name](history);

        var ruling = WebhookChecker.Check(new HistoryIndex(history));

        Assert.Equal(CheckState.Broken, ruling.State);
        Assert.NotEmpty(ruling.Examples);
    }

    [Fact]
    public void Check_WhenHistoryIsEmpty_IsUnknown() =>
        Assert.Equal(CheckState.Unknown, WebhookChecker.Check(new HistoryIndex([])).State);

    private static List<HistoryEntry> Valid() =>
    [
        .. TestHistory.Valid(),
        Webhook("one", "job-a", "msg-job-a"), Webhook("one", "job-b", "msg-job-b"),
        Webhook("two", "job-c", "msg-job-c"), Webhook("two", "job-d", "msg-job-d"),
    ];

    private static HistoryEntry Webhook(string receiver, string job, string message) => new()
    {
        F = Operation.Webhook,
        Type = EntryType.Ok,
        Tenant = receiver,
        JobId = job,
        Key = message,
    };
}
