using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Harness.Load;

namespace Millrace.Drills.Tests.Loading;

/// <summary>
/// An unsuccessful request counts as failed only if it definitely had no effect, and otherwise as unknown.
/// </summary>
public sealed class ReplyTests
{
    [Theory]
    [InlineData(200, "", EntryType.Ok)]
    [InlineData(202, "", EntryType.Ok)]
    [InlineData(303, "", EntryType.Ok)]
    [InlineData(422, "damaged", EntryType.Fail)]
    [InlineData(429, "rate-limited", EntryType.Fail)]
    [InlineData(503, "shed", EntryType.Fail)]
    [InlineData(503, "requests-full", EntryType.Fail)]
    [InlineData(0, Reply.NotSent, EntryType.Fail)]
    [InlineData(503, "queue-unavailable", EntryType.Info)]
    [InlineData(503, "store-unavailable", EntryType.Info)]
    [InlineData(500, "internal-error", EntryType.Info)]
    [InlineData(0, "timeout", EntryType.Info)]
    public void Classify_UsesStatusAndCode(int status, string code, object type) =>
        Assert.Equal(type, new Reply(status, code, "", []).Classify());

    [Theory]
    [InlineData(503, "stopping", true)]
    [InlineData(503, "queue-unavailable", true)]
    [InlineData(0, Reply.NotSent, true)]
    [InlineData(503, "requests-full", false)]
    [InlineData(429, "rate-limited", false)]
    [InlineData(200, "", false)]
    public void ShouldFailOver_IsTrueWhenUnavailableButNotWhenOverloaded(int status, string code, bool moves) =>
        Assert.Equal(moves, new Reply(status, code, "", []).ShouldFailOver);

    [Theory]
    [InlineData("stopping", true)]
    [InlineData(Reply.NotSent, true)]
    [InlineData("queue-unavailable", false)]
    public void IsEdgeDown_IsTrueOnlyWhenUnreachableOrStopping(string code, bool isDown) =>
        Assert.Equal(isDown, new Reply(503, code, "", []).IsEdgeDown);
}
