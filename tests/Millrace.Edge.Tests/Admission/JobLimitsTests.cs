using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Edge.Jobs;

namespace Millrace.Edge.Tests.Admission;

public sealed class JobLimitsTests
{
    [Fact]
    public async Task Submit_WhenOpenJobLimitIsReached_IsRejected()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { JobsOpen = 2 });
        await server.SubmitAsync();
        await server.SubmitAsync();

        var refused = await server.SubmitAsync();
        var other = await server.SubmitAsync(headers: ("Millrace-Tenant", "other"));

        var problem = await refused.ProblemAsync(429, "jobs-open-limited");
        Assert.Equal("2 unfinished jobs", problem.GetProperty("allowed").GetString());
        Assert.Equal(TimeSpan.FromSeconds(1), refused.Headers.RetryAfter!.Delta);
        Assert.Equal(HttpStatusCode.Accepted, other.StatusCode);
    }

    [Fact]
    public async Task Submit_RetriedAtTheOpenJobLimit_ReturnsTheExistingJob()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { JobsOpen = 1 });
        var first = await server.SubmitAsync(headers: ("Idempotency-Key", "a"));

        var retry = await server.SubmitAsync(headers: ("Idempotency-Key", "a"));
        var other = await server.SubmitAsync(headers: ("Idempotency-Key", "b"));

        Assert.NotNull(first.Headers.Location);
        Assert.Equal(first.Headers.Location, retry.Headers.Location);
        await other.ProblemAsync(429, "jobs-open-limited");
    }

    [Fact]
    public async Task Submit_AfterOpenJobFinishes_IsAccepted()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { JobsOpen = 2 });
        await server.SubmitAsync();
        await server.SubmitAsync();
        await server.EndAsync(await server.Queue.TakeAsync());

        var third = await server.SubmitAsync();

        Assert.Equal(HttpStatusCode.Accepted, third.StatusCode);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Submit_AfterManyJobsFinish_AcceptsAsManyNewJobs(int slowJobs)
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { JobsOpen = 100 });
        for (var i = 0; i < 100; i++)
        {
            await server.SubmitAsync();
            var ticket = await server.Queue.TakeAsync();
            if (i >= slowJobs) await server.EndAsync(ticket);
        }

        for (var i = slowJobs; i < 100; i++)
            Assert.Equal(HttpStatusCode.Accepted, (await server.SubmitAsync()).StatusCode);

        await (await server.SubmitAsync()).ProblemAsync(429, "jobs-open-limited");
    }

    [Fact]
    public async Task Check_WhileAnotherRequestReadsTheStore_WaitsEvenIfThatRequestIsCanceled()
    {
        var limits = FakeCallerSource.Ample with { JobsOpen = 1 };
        await using var server = await StartAsync(limits);
        await server.SubmitAsync();
        var ticket = await server.Queue.TakeAsync();
        await server.EndAsync(ticket);
        var limiter = server.App.Services.GetRequiredService<OpenJobLimiter>();
        var (caller, gate) = (new Caller(ticket.Tenant, "k", KeyScopes.All, limits, null), new TaskCompletionSource());
        server.Store.HeadGate = gate.Task;
        using var disconnect = new CancellationTokenSource();

        var first = limiter.CheckAsync(caller, disconnect.Token).AsTask();
        var others = Task.WhenAll(Enumerable.Range(0, 5).Select(
            _ => limiter.CheckAsync(caller, TestContext.Current.CancellationToken).AsTask()));
        await disconnect.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        gate.SetResult();

        Assert.All(await others, problem => Assert.Null(problem));
    }

    [Fact]
    public async Task Submit_WithSameIdempotencyKey_CountsOnce()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { JobsOpen = 2 });
        await server.SubmitAsync(headers: ("Idempotency-Key", "\"one\""));
        await server.SubmitAsync(headers: ("Idempotency-Key", "\"one\""));

        var second = await server.SubmitAsync();

        Assert.Equal(HttpStatusCode.Accepted, second.StatusCode);
    }

    [Fact]
    public async Task SubmitAndUpload_WhenPlanLacksBulkLane_AreRejected()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { Lanes = [Lane.Interactive] });

        var job = await server.SubmitAsync();
        var upload = await server.SendAsync(HttpMethod.Post, "/v1/uploads", FakeImages.Body());

        await job.ProblemAsync(403, "lane-not-allowed");
        await upload.ProblemAsync(403, "lane-not-allowed");
        Assert.True(server.Queue.IsEmpty);
    }

    [Fact]
    public async Task Upload_WhenLargerThanPlanLimit_ReportsLimit()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { BytesMax = 1_000 });

        var upload = await server.SendAsync(
            HttpMethod.Post, "/v1/uploads", FakeImages.Body(FakeImages.Png(bytes: 1_001)));
        var job = await server.SubmitAsync(content: FakeImages.Body(FakeImages.Png(bytes: 1_001)));

        foreach (var refused in new[] { upload, job })
        {
            var problem = await refused.ProblemAsync(413, "too-many-bytes");
            Assert.Equal("1000 bytes per image under the tenant's plan", problem.GetProperty("allowed").GetString());
        }
    }

    [Fact]
    public async Task Submit_WhenPlanHasShorterRetention_UsesPlanRetention()
    {
        await using var server = await StartAsync(FakeCallerSource.Ample with { Retention = TimeSpan.FromHours(2) });

        var kept = await server.SubmitAsync();
        var longer = await server.SubmitAsync("?width=20&format=webp&keepSeconds=7201");

        var job = await kept.JsonAsync();
        var accepted = job.GetProperty("acceptedAt").GetDateTimeOffset();
        Assert.Equal(accepted + TimeSpan.FromHours(2), job.GetProperty("expiresAt").GetDateTimeOffset());
        var problem = await longer.ProblemAsync(400, "bad-job");
        Assert.Equal("a whole number of seconds from 3600 to 7200", problem.GetProperty("allowed").GetString());
    }

    [Fact]
    public async Task List_WhenRateLimitIsExceeded_IsRejected()
    {
        await using var server = await StartAsync(
            FakeCallerSource.Ample with { RequestsPerSecond = 0.001, Burst = 1 });

        var first = await server.GetAsync(JobServer.Path);
        var second = await server.GetAsync(JobServer.Path);

        Assert.Equal(HttpStatusCode.OK, first.StatusCode);
        await second.ProblemAsync(429, "rate-limited");
        Assert.NotEqual(true, second.Headers.ConnectionClose);
    }

    private static Task<JobServer> StartAsync(TenantLimits limits) => JobServer.StartAsync(
        new JobServerParts { Services = new FakeCallerSource(_ => limits).AddTo });
}
