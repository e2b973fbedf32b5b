using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Imaging.Conversions;

namespace Millrace.Core.Tests.Jobs;

public sealed class JobStateTests
{
    private static readonly JobRecord Record = JobGen.Records.Single() with
    {
        AcceptedAt = DateTimeOffset.UnixEpoch,
        ExpiresAt = DateTimeOffset.UnixEpoch.AddDays(1),
    };

    private static readonly DateTimeOffset Early = Record.AcceptedAt.AddHours(1);

    private static readonly JobFailure Damaged = new(ConversionFailure.Damaged, "The image is damaged.");

    [Fact]
    public void From_WithoutClaimOrOutcome_ReturnsAccepted() =>
        Assert.Equal(JobState.Accepted, JobStates.From(Record, null, null, Early));

    [Theory]
    [InlineData(JobClaimant.Worker, JobState.Working)]
    [InlineData(JobClaimant.Caller, JobState.Cancelled)]
    public void From_WithClaim_DependsOnClaimant(JobClaimant by, JobState state) => Assert.Equal(
        state, JobStates.From(Record, new JobClaim(Record.Id, by, "w", Early, 1), null, Early));

    [Theory]
    [InlineData(2, 0, JobState.Succeeded)]
    [InlineData(1, 1, JobState.Partial)]
    [InlineData(0, 2, JobState.Failed)]
    public void From_WithOutcome_DependsOnResultCount(int results, int failures, JobState state) =>
        Assert.Equal(state, JobStates.From(Record, null, Outcome(results, failures), Early));

    [Theory]
    [InlineData(1, 0, JobState.Expired)]
    [InlineData(1, 1, JobState.Expired)]
    [InlineData(0, 1, JobState.Failed)]
    public void From_AfterExpiration_ExpiresJobsWithResults(int results, int failures, JobState state) =>
        Assert.Equal(state, JobStates.From(Record, null, Outcome(results, failures), Record.ExpiresAt));

    [Theory]
    [InlineData(ConversionFailure.NotWorkedOn, 0, JobState.Expired)]
    [InlineData(ConversionFailure.NotWorkedOn, -1, JobState.Failed)]
    [InlineData(ConversionFailure.Damaged, 0, JobState.Failed)]
    public void From_WhenNeverProcessed_ReturnsExpiredOnlyAfterExpiration(
        ConversionFailure failure, int secondsLate, JobState state)
    {
        var ended = Record.ExpiresAt.AddSeconds(secondsLate);
        var outcome = JobOutcome.Failed(Record, new JobFailure(failure, ""), Record.Id, 0, ended);
        var read = JobSerializer.ReadOutcome(JobSerializer.Write(outcome)).Value!;

        Assert.Equal(state, JobStates.From(Record, null, read, ended));
    }

    [Fact]
    public void From_WithOutcome_IgnoresClaim() => Gen.Select(JobGen.Outcomes, JobGen.Claims.Null()).Sample(
        (outcome, claim) => Assert.Equal(
            JobStates.From(Record, null, outcome, Early), JobStates.From(Record, claim, outcome, Early)));

    [Fact]
    public void Name_IsUniqueForEachState() => Assert.Equal(
        Enum.GetValues<JobState>().Length, Enum.GetValues<JobState>().Select(state => state.Name()).Distinct().Count());

    private static JobOutcome Outcome(int results, int failures)
    {
        var result = JobGen.Outcomes.Where(one => one.Transforms.Any(each => each.Result is not null)).Single()
            .Transforms.First(each => each.Result is not null).Result!;
        return JobOutcome.Cancelled("t", Record.Id, Record.Id, Early) with
        {
            IsCancelled = false,
            Transforms =
            [
                .. Enumerable.Range(0, results).Select(n => new TransformOutcome($"r{n}", result, null)),
                .. Enumerable.Range(0, failures).Select(n => new TransformOutcome($"f{n}", null, Damaged)),
            ],
        };
    }
}
