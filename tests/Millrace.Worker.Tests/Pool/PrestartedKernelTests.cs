using Microsoft.Extensions.Logging.Abstractions;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Pool;

/// <summary>Tests the quarantine kernel that is started before a suspect image arrives.</summary>
public sealed class PrestartedKernelTests
{
    private static readonly TimeSpan Blink = TimeSpan.FromMilliseconds(2);

    private readonly PrestartedKernel _ahead = new(NullLogger.Instance);
    private int _starts;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Take_WhenPrepared_ReturnsKernelOnce()
    {
        _ahead.Prepare(StartAsync);
        _ahead.Prepare(StartAsync);
        var waiting = await WaitingAsync();
        _ahead.Prepare(StartAsync);

        var taken = _ahead.Take();

        await using (taken)
        {
            Assert.Same(waiting, taken);
            Assert.Null(_ahead.Take());
            Assert.Equal(1, _starts);
            Assert.Null((await taken!.ConvertAsync(TestKernel.Request(TestFiles.Photo("p16-fossa.jpg")))).Death);
        }
        Assert.Null(await _ahead.CloseAsync());
    }

    [Fact]
    public async Task TakeDead_AfterKill_ReturnsKernelAndTakeDoesNot()
    {
        _ahead.Prepare(StartAsync);
        var waiting = await WaitingAsync();
        Assert.Null(_ahead.TakeDead());
        waiting.Kill(KernelTerminationCause.Signal);
        while (!waiting.IsClosed) await Task.Delay(Blink, TimeProvider.System, Cancel);

        Assert.Null(_ahead.Take());
        Assert.Same(waiting, _ahead.TakeDead());
        await waiting.DisposeAsync();
    }

    [Fact]
    public async Task Prepare_AfterFailedStart_Retries()
    {
        _ahead.Prepare(() => Task.FromException<KernelProcess>(new KernelStartException("No memory.")));
        Assert.Null(_ahead.Take());

        _ahead.Prepare(StartAsync);

        await using var waiting = await WaitingAsync();
        Assert.Same(waiting, await _ahead.CloseAsync());
    }

    [Fact]
    public async Task Close_DuringStart_ReturnsKernelAndPreventsFurtherStarts()
    {
        _ahead.Prepare(StartAsync);

        await using var last = await _ahead.CloseAsync();
        _ahead.Prepare(StartAsync);

        Assert.NotNull(last);
        Assert.Equal(1, _starts);
    }

    private Task<KernelProcess> StartAsync()
    {
        _starts++;
        return TestKernel.StartAsync(TestFiles.FaultyKernel, Cancel);
    }

    private async Task<KernelProcess> WaitingAsync()
    {
        while (true)
        {
            if (_ahead.Waiting is { } waiting) return waiting;
            await Task.Delay(Blink, TimeProvider.System, Cancel);
        }
    }
}
