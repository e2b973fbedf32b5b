using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Jobs;
using Millrace.Edge.Jobs;
using Millrace.Edge.Preparation;
using Millrace.Edge.Tests.UploadEvents;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Jobs;

public sealed class JobWaitTests
{
    // The clock stands still, so the reader never polls again by itself.
    [Fact]
    public async Task Wait_WhenTheSameProcessStoresTheOutcome_EndsWithoutAnotherPollInterval()
    {
        await using var server = await JobServer.StartAsync();
        var id = (await (await server.SubmitAsync()).JsonAsync()).GetProperty("id").GetGuid();
        var jobs = server.App.Services.GetRequiredService<JobRepository>();
        var record = (await jobs.GetRecordAsync("open", id, Cancel))!;
        var clock = new FakeTimeProvider(server.Parts.Time.GetUtcNow());
        var reader = ActivatorUtilities.CreateInstance<JobViewReader>(server.App.Services, clock);

        var waiting = reader.WaitAsync(record, TimeSpan.FromSeconds(30), Cancel);
        await jobs.FinishAsync(
            JobOutcome.Failed(record, new(ConversionFailure.Damaged, "Truncated."), id, 1, clock.GetUtcNow()), Cancel);

        Assert.Equal(JobState.Failed, (await waiting.WaitAsync(EdgeServer.WaitTimeout, Cancel)).State);
    }

    [Fact]
    public async Task Preparation_WhenTheSameProcessStoresTheOutcome_EndsWithoutAnotherPollInterval()
    {
        await using var edge = await EventServer.StartAsync();
        var services = edge.Server.App.Services;
        var id = (await (await edge.Server.SubmitAsync()).JsonAsync()).GetProperty("id").GetGuid();
        var jobs = services.GetRequiredService<JobRepository>();
        var record = (await jobs.GetRecordAsync("open", id, Cancel))!;
        var clock = new FakeTimeProvider(edge.Server.Parts.Time.GetUtcNow());

        var waiting = ActivatorUtilities.CreateInstance<PreparationJobs>(services, clock)
            .WaitAsync([record], TimeSpan.FromSeconds(30), Cancel);
        Assert.False(waiting.IsCompleted);
        await jobs.FinishAsync(
            JobOutcome.Failed(record, new(ConversionFailure.Damaged, "Truncated."), id, 1, clock.GetUtcNow()), Cancel);

        await waiting.WaitAsync(EdgeServer.WaitTimeout, Cancel);
    }
}
