using System.Net;
using Millrace.Core.Jobs;

namespace Millrace.Edge.Tests.Jobs;

public sealed class IdempotencyTests
{
    private static readonly (string, string) Key = ("Idempotency-Key", "\"k\"");

    [Fact]
    public async Task Post_WhenRepeated_ReturnsSameJob()
    {
        await using var server = await JobServer.StartAsync();

        var first = await server.SubmitAsync(headers: Key);
        var again = await server.SubmitAsync(headers: Key);
        await server.EndAsync(await server.Queue.TakeAsync());
        var ended = await server.SubmitAsync(headers: Key);

        Assert.Equal(HttpStatusCode.Accepted, again.StatusCode);
        Assert.Equal(first.Headers.Location, again.Headers.Location);
        Assert.Equal(HttpStatusCode.OK, ended.StatusCode);
        Assert.Equal("succeeded", await ended.StateAsync());
        Assert.True(server.Queue.IsEmpty);
    }

    [Fact]
    public async Task Post_DifferentRequestWithSameKey_IsRejected()
    {
        await using var server = await JobServer.StartAsync();
        await server.SubmitAsync(headers: Key);

        await (await server.SubmitAsync("?width=21&format=webp", headers: Key))
            .ProblemAsync(422, "idempotency-mismatch");
        await (await server.SubmitAsync(content: FakeImages.Body(FakeImages.Png(41)), headers: Key))
            .ProblemAsync(422, "idempotency-mismatch");
    }

    [Fact]
    public async Task Post_SameKeyFromAnotherTenant_CreatesNewJob()
    {
        await using var server = await JobServer.StartAsync();

        var first = await server.SubmitAsync(headers: Key);
        var other = await server.SubmitAsync(headers: [Key, ("Millrace-Tenant", "acme")]);

        Assert.NotEqual(first.Headers.Location, other.Headers.Location);
    }

    [Fact]
    public async Task Post_WithInvalidKey_IsRejected()
    {
        await using var server = await JobServer.StartAsync();

        await (await server.SubmitAsync(headers: ("Idempotency-Key", "\"a"))).ProblemAsync(400, "bad-idempotency-key");
    }

    [Fact]
    public async Task Post_WithAndWithoutQuotes_ReturnsTheSameJob()
    {
        await using var server = await JobServer.StartAsync();

        var quoted = await server.SubmitAsync(headers: ("Idempotency-Key", "\"order-1\""));
        var bare = await server.SubmitAsync(headers: ("Idempotency-Key", "order-1"));

        Assert.NotNull(bare.Headers.Location);
        Assert.Equal(quoted.Headers.Location, bare.Headers.Location);
    }

    [Fact]
    public async Task Post_AfterKeyExpires_CreatesNewJob()
    {
        await using var server = await JobServer.StartAsync();

        var first = await server.SubmitAsync(headers: Key);
        server.Parts.Time.Shift(IdempotencyEntry.Lifetime);
        var later = await server.SubmitAsync(headers: Key);

        Assert.Equal(HttpStatusCode.Accepted, later.StatusCode);
        Assert.NotEqual(first.Headers.Location, later.Headers.Location);
    }

    [Fact]
    public async Task Post_AfterAnInterruptedSubmission_FinishesIt()
    {
        var parts = new JobServerParts();
        await using var server = await JobServer.StartAsync(parts);
        // The first edge fails after storing the idempotency entry and the source image.
        await using var dying = await JobServer.StartAsync(parts);
        parts.Store.Failure = new(3, Happens: false, Lasts: true);
        await (await dying.SubmitAsync(headers: Key)).ProblemAsync(503, "store-unavailable");
        parts.Store.Heal();
        var left = parts.Store.Keys;

        var retry = await server.SubmitAsync(headers: Key);

        Assert.Equal(HttpStatusCode.Accepted, retry.StatusCode);
        var ticket = await server.Queue.TakeAsync();
        Assert.Contains(JobKeys.Source("open", ticket.Id).ToString(), left);
    }

    [Fact]
    public async Task Post_WhenTheInterruptedJobHasStarted_DoesNotEnqueueItAgain()
    {
        await using var server = await JobServer.StartAsync();
        // The last step, which marks the key as accepted, fails.
        server.Store.Failure = new(5, Happens: false, Lasts: true);
        var first = await server.SubmitAsync(headers: Key);
        server.Store.Heal();
        await server.ClaimAsync(await server.Queue.TakeAsync());
        server.Parts.Time.Shift(IdempotencyEntry.TakeOverAfter);

        var retry = await server.SubmitAsync(headers: Key);

        Assert.Equal(first.Headers.Location, retry.Headers.Location);
        Assert.Equal("working", await retry.StateAsync());
        Assert.True(server.Queue.IsEmpty);
    }

    [Fact]
    public async Task Post_WhileTheFirstRequestIsStalled_CreatesOneJobForBoth()
    {
        await using var server = await JobServer.StartAsync();
        var (stalled, resumed) = (new TaskCompletionSource(), new TaskCompletionSource());
        server.Store.OnPut = key => key.ToString().EndsWith(".job", StringComparison.Ordinal) && stalled.TrySetResult()
            ? resumed.Task
            : Task.CompletedTask;
        var first = server.SubmitAsync(headers: Key);
        await stalled.Task;

        var retry = await server.SubmitAsync(headers: Key);
        resumed.SetResult();

        Assert.Equal(HttpStatusCode.Accepted, retry.StatusCode);
        Assert.Equal(retry.Headers.Location, (await first).Headers.Location);
        Assert.Single(server.Store.Keys, key => key.EndsWith(".job", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Post_AfterServerError_ResumesSameJobImmediately()
    {
        var parts = new JobServerParts();
        parts.Queue.IsFull = true;
        await using var server = await JobServer.StartAsync(parts);

        await (await server.SubmitAsync(headers: Key)).ProblemAsync(503, "queue-full");
        var record = Assert.Single(parts.Store.Keys, key => key.EndsWith(".job", StringComparison.Ordinal));
        parts.Queue.IsFull = false;
        var again = await server.SubmitAsync(headers: Key);

        Assert.Equal(HttpStatusCode.Accepted, again.StatusCode);
        Assert.Equal(record, JobKeys.Record("open", (await server.Queue.TakeAsync()).Id).ToString());
    }
}
