using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Core.Tests.Jobs;
using Millrace.Edge.Jobs.Cleanup;

namespace Millrace.Edge.Tests.Jobs;

public sealed class JobSweepPolicyTests
{
    private static readonly SweepRules Rules = new(TimeSpan.FromHours(24), TimeSpan.FromDays(7));
    private static readonly DateTimeOffset CreatedAt = DateTimeOffset.UnixEpoch.AddYears(60);
    private static readonly Guid Id = Guid.CreateVersion7(CreatedAt);

    private static readonly JobRecord Record = JobGen.Records.Single() with
    {
        Id = Id,
        AcceptedAt = CreatedAt,
        ExpiresAt = CreatedAt.AddHours(30),
    };

    [Fact]
    public void GetCreationTime_WithVersion7Id_ReturnsTimestamp() => JobGen.Time.Sample(time =>
        Assert.Equal(time, JobSweepPolicy.GetCreationTime(Guid.CreateVersion7(time))));

    [Fact]
    public void GetCreationTime_NeverThrows() => Gen.Guid.Sample(id => { JobSweepPolicy.GetCreationTime(id); });

    [Theory]
    [InlineData(23, SweepStep.Keep)]
    [InlineData(24, SweepStep.Forget)]
    public void Decide_WithoutRecord_DeletesAfterOneDay(int hours, SweepStep step) =>
        Assert.Equal(step, Decide(hours, Record, JobPart.Source, JobPart.Claim));

    [Theory]
    [InlineData(23, SweepStep.Keep)]
    [InlineData(24, SweepStep.GiveUp)]
    public void Decide_WithoutOutcome_GivesUpAfterOneDay(int hours, SweepStep step) =>
        Assert.Equal(step, Decide(hours, Record, JobPart.Record, JobPart.Source));

    [Theory]
    [InlineData(29, SweepStep.Keep)]
    [InlineData(30, SweepStep.Expire)]
    [InlineData(30 + (7 * 24), SweepStep.Forget)]
    public void Decide_WithOutcome_ExpiresThenDeletes(int hours, SweepStep step) =>
        Assert.Equal(step, Decide(hours, Record, JobPart.Record, JobPart.Outcome, JobPart.Result));

    [Theory]
    [InlineData(31, SweepStep.Keep)]
    [InlineData(30 + (7 * 24), SweepStep.Forget)]
    public void Decide_WhenResultsAreDeleted_KeepsRecordUntilRetentionEnds(int hours, SweepStep step) =>
        Assert.Equal(step, Decide(hours, Record, JobPart.Record, JobPart.Outcome, JobPart.Claim));

    [Fact]
    public void Decide_WithAnyParts_NeverDeletesDataBeforeOutcome() => Gen.Select(
        Gen.Enum<JobPart>().Array[1, 6], Gen.Int[0, 2_000]).Sample((parts, hours) =>
        {
            var step = Decide(hours, Record, parts);

            var isEnded = parts.Contains(JobPart.Outcome) || !parts.Contains(JobPart.Record);
            Assert.True(isEnded || step is SweepStep.Keep or SweepStep.GiveUp);
            Assert.True(step != SweepStep.Read);
        });

    [Fact]
    public void Decide_WithoutReadingRecord_RequestsReadOrReturnsSameStep() => Gen.Select(
        Gen.Enum<JobPart>().Array[1, 6], Gen.Int[0, 2_000]).Sample((parts, hours) =>
        {
            var (blind, seeing) = (Decide(hours, null, parts), Decide(hours, Record, parts));

            Assert.True(blind == SweepStep.Read || blind == seeing);
        });

    [Fact]
    public void GetNextCheckTime_WithAnyParts_NeverSkipsDueWork() => Gen.Select(
        Gen.Enum<JobPart>().Array[1, 6], Gen.Int[0, 2_000], Gen.Bool).Sample((parts, hours, isRead) =>
        {
            var record = isRead ? Record : null;

            var quiet = JobSweepPolicy.GetNextCheckTime(Id, parts.ToHashSet(), record, Rules) ?? CreatedAt;

            if (CreatedAt.AddHours(hours) < quiet) Assert.Equal(SweepStep.Keep, Decide(hours, Record, parts));
        });

    [Theory]
    [InlineData(24, JobPart.Record, JobPart.Source)]
    [InlineData(30, JobPart.Record, JobPart.Outcome, JobPart.Result)]
    [InlineData(30 + (7 * 24), JobPart.Record, JobPart.Outcome, JobPart.Claim)]
    public void GetNextCheckTime_WithRecord_ReturnsTimeOfNextStep(int hours, params JobPart[] parts) =>
        Assert.Equal(CreatedAt.AddHours(hours), JobSweepPolicy.GetNextCheckTime(Id, parts.ToHashSet(), Record, Rules));

    private static SweepStep Decide(int hours, JobRecord? record, params JobPart[] parts) =>
        JobSweepPolicy.Decide(Id, parts.ToHashSet(), record, CreatedAt.AddHours(hours), Rules);
}
