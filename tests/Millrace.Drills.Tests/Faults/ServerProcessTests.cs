using Millrace.Engines;

namespace Millrace.Drills.Tests.Faults;

public sealed class ServerProcessTests : IDisposable
{
    private readonly string _log = Path.GetTempFileName();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_log);

    [Fact]
    public async Task Start_WhenEveryAttemptExits_QuotesTheLog()
    {
        await using var server = new ServerProcess("echo", new("echo", ["no disk"]), _log)
        {
            IsReadyAsync = _ => Task.FromResult(false),
            StartsMax = 2,
        };

        var exception = await Assert.ThrowsAsync<InvalidOperationException>(() => server.StartAsync(Cancel));

        Assert.EndsWith(":\nno disk\nno disk\n", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_WhenNeverReady_LeavesNoProcess()
    {
        await using var server = new ServerProcess("sleep", new("sleep", ["600"]), _log)
        {
            IsReadyAsync = _ => Task.FromResult(false),
            StartTimeout = TimeSpan.FromMilliseconds(100),
        };

        await Assert.ThrowsAsync<TimeoutException>(() => server.StartAsync(Cancel));

        Assert.False(ProcessTree.IsRunning(server.ProcessId));
    }

    [Fact]
    public async Task Kill_AfterTheServerHasExited_Throws()
    {
        await using var server = new ServerProcess("true", new("true"), _log);
        await server.StartAsync(Cancel);
        await server.WaitForExitAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(server.KillAsync);
    }
}
