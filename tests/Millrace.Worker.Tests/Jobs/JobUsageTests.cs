using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Worker.Jobs;

namespace Millrace.Worker.Tests.Jobs;

public sealed class JobUsageTests
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 25, 12, 0, 0, TimeSpan.Zero);
    private static readonly Guid Id = Guid.CreateVersion7(Noon);
    private static readonly string Hash = new('0', 64);

    [Fact]
    public void CreateRecord_WithResults_SumsResultsAndIsBillable()
    {
        var job = Job(new(ImageFormat.Jpeg, 400, 300), "width=10&format=webp", "width=20&format=avif");

        var usage = JobUsage.CreateRecord(
            job, CreateOutcome(Succeeded("t0", ImageFormat.Webp, 100), Succeeded("t1", ImageFormat.Avif, 50)));

        Assert.True(usage.IsBillable);
        Assert.Equal((2, 150L, 1_000L, 120_000L), (usage.Results, usage.BytesOut, usage.BytesIn, usage.Pixels));
        Assert.Equal((200, Lane.Bulk, UsageClass.Avif), (usage.Status, usage.Lane, usage.Class));
        Assert.Equal((ImageFormat.Webp, ImageFormat.Jpeg), (usage.Result, usage.Source));
        Assert.Equal((Id, "t", TimeSpan.FromSeconds(7)), (usage.Id, usage.Tenant, usage.Duration));
    }

    [Fact]
    public void CreateRecord_OfAPreparation_HasNoDeliveredBytes()
    {
        var job = Job(new(ImageFormat.Jpeg, 400, 300), "width=10&format=webp") with { IsPreparation = true };

        var usage = JobUsage.CreateRecord(job, CreateOutcome(Succeeded("t0", ImageFormat.Webp, 100)));

        Assert.Equal((true, 1, 0L), (usage.IsBillable, usage.Results, usage.BytesOut));
    }

    [Fact]
    public void CreateRecord_WithMixedFormats_CountsEachResultInItsClass()
    {
        var job = Job(
            new(ImageFormat.Jpeg, 400, 300), "width=10&format=avif", "width=10&format=jpeg", "width=20&format=jpeg",
            "width=30&format=jpeg");

        var usage = JobUsage.CreateRecord(job, CreateOutcome(
            Succeeded("t0", ImageFormat.Avif, 50), Succeeded("t1", ImageFormat.Jpeg, 9),
            Succeeded("t2", ImageFormat.Jpeg, 9),
            Succeeded("t3", ImageFormat.Jpeg, 9)));

        Assert.Equal(new ResultCounts(3, 1, 0), usage.Counts);
        Assert.Equal(
            [(UsageClass.Avif, 1L, 1L, 77L, 120_000L), (UsageClass.Standard, 0, 3, 0, 0)],
            usage.ToSums().Select(sum => (sum.Class, sum.Answers, sum.Billable, sum.BytesOut, sum.Pixels)));
    }

    [Fact]
    public void CreateRecord_WithOneClass_OmitsTheCounts()
    {
        var job = Job(new(ImageFormat.Jpeg, 400, 300), "width=10&format=avif", "width=20&format=avif");

        var usage = JobUsage.CreateRecord(
            job, CreateOutcome(Succeeded("t0", ImageFormat.Avif, 50), Succeeded("t1", ImageFormat.Avif, 9)));

        Assert.Null(usage.Counts);
        Assert.Equal((UsageClass.Avif, 2L), Assert.Single(usage.ToSums().Select(sum => (sum.Class, sum.Billable))));
    }

    [Fact]
    public void CreateRecord_WhenJobExpired_IsNotBillable()
    {
        var job = Job(new(ImageFormat.Jpeg, 4, 3), "width=2");
        var failure = new JobFailure(ConversionFailure.NotWorkedOn, "");

        var outcome = JobOutcome.Failed(job, failure, Id, 0, job.ExpiresAt);

        Assert.True(outcome.IsExpired);
        Assert.Equal((false, 0, 422),
            (JobUsage.CreateRecord(job, outcome).IsBillable, 0, JobUsage.CreateRecord(job, outcome).Status));
    }

    [Fact]
    public void CreateRecord_WhenOneTransformFailed_CountsOnlyResults()
    {
        var job = Job(new(ImageFormat.Jpeg, 400, 300), "width=10&format=webp", "width=20&format=avif");

        var usage = JobUsage.CreateRecord(job, CreateOutcome(Succeeded("t0", ImageFormat.Webp, 100), Failed("t1")));

        Assert.Equal((1, UsageClass.Standard, 200), (usage.Results, usage.Class, usage.Status));
    }

    [Fact]
    public void CreateRecord_WithAnimation_CountsAllUsedFrames()
    {
        var job = Job(new(ImageFormat.Gif, 10, 10, Frames: 7), "width=5&format=gif", "width=5&format=jpeg");

        var usage = JobUsage.CreateRecord(
            job, CreateOutcome(Succeeded("t0", ImageFormat.Gif, 9), Succeeded("t1", ImageFormat.Jpeg, 9)));

        Assert.Equal((UsageClass.Animation, 700L), (usage.Class, usage.Pixels));
        Assert.Equal(new ResultCounts(1, 0, 1), usage.Counts);
    }

    [Fact]
    public void CreateRecord_WhenJobFailed_IsNotBillable()
    {
        var usage = JobUsage.CreateRecord(Job(new(ImageFormat.Jpeg, 4, 3), "width=2"), CreateOutcome(Failed("t0")));

        Assert.Equal((false, 0, 422, null), (usage.IsBillable, usage.Results, usage.Status, usage.Result));
    }

    [Fact]
    public void CreateRecord_WhenJobWasCanceled_IsNotBillable()
    {
        var job = Job(new(ImageFormat.Jpeg, 4, 3), "width=2");

        var usage = JobUsage.CreateRecord(job, JobOutcome.Cancelled("t", Id, Id, Noon));

        Assert.Equal((false, 0, 422), (usage.IsBillable, usage.Results, usage.Status));
    }

    [Fact]
    public void CreateRecord_IsDeterministicAndTruncatesToMilliseconds()
    {
        var job = Job(new(ImageFormat.Jpeg, 4, 3), "width=2");
        var outcome = CreateOutcome(Succeeded("t0", ImageFormat.Jpeg, 9)) with { FinishedAt = Noon.AddTicks(12_345) };

        Assert.Equal(JobUsage.CreateRecord(job, outcome), JobUsage.CreateRecord(job, outcome));
        Assert.Equal(Noon.AddMilliseconds(1), JobUsage.CreateRecord(job, outcome).At);
    }

    private static JobRecord Job(ImageHeader header, params string[] transforms) => new()
    {
        Id = Id,
        Tenant = "t",
        AcceptedAt = Noon.AddSeconds(-7),
        ExpiresAt = Noon.AddDays(1),
        Source = new(ObjectKey.Parse("a"), Hash, 1_000, header),
        Transforms = [.. transforms.Select((text, number) => new JobTransform($"t{number}", text))],
    };

    private static JobOutcome CreateOutcome(params TransformOutcome[] transforms) => new()
    {
        Id = Id,
        Tenant = "t",
        FinishedAt = Noon,
        Attempt = Id,
        Transforms = transforms,
    };

    private static TransformOutcome Succeeded(string name, ImageFormat format, long bytes) =>
        new(name, new JobResult(ObjectKey.Parse("r"), bytes, Hash, format, 1, 1, 1), null);

    private static TransformOutcome Failed(string name) =>
        new(name, null, new JobFailure(ConversionFailure.NotWorkedOn, ""));
}
