using CsCheck;
using Millrace.Core.Jobs;

namespace Millrace.Core.Tests.Jobs;

public sealed class IdempotencyEntryTests
{
    private static readonly DateTimeOffset StartTime = DateTimeOffset.UnixEpoch;
    private static readonly string Payload = new('a', 64);

    [Theory]
    [InlineData(IdempotencyStage.Accepting, 1, IdempotencyVerdict.Wait)]
    [InlineData(IdempotencyStage.Accepting, 2, IdempotencyVerdict.TakeOver)]
    [InlineData(IdempotencyStage.Refused, 0, IdempotencyVerdict.TakeOver)]
    [InlineData(IdempotencyStage.Accepted, 0, IdempotencyVerdict.Same)]
    [InlineData(IdempotencyStage.Accepted, 86_399, IdempotencyVerdict.Same)]
    [InlineData(IdempotencyStage.Accepted, 86_400, IdempotencyVerdict.Lapsed)]
    [InlineData(IdempotencyStage.Accepting, 86_400, IdempotencyVerdict.Lapsed)]
    public void Evaluate_WithSamePayload_UsesStageAndAge(
        IdempotencyStage stage, int seconds, IdempotencyVerdict verdict)
    {
        var entry = new IdempotencyEntry(default, Payload, StartTime, stage);

        Assert.Equal(verdict, entry.Evaluate(Payload, StartTime.AddSeconds(seconds)));
    }

    [Fact]
    public void Evaluate_WithDifferentPayloadWithinOneDay_ReturnsMismatch() => Gen.Select(
        JobGen.Entries, Gen.Int[0, 86_399]).Sample((entry, seconds) => Assert.Equal(
            IdempotencyVerdict.Mismatch, entry.Evaluate("other", entry.At.AddSeconds(seconds))));
}
