using Microsoft.Extensions.Logging.Abstractions;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Pool;

/// <summary>Tests the quarantine kernel that is started before a suspect image arrives.</summary>
[Trait("Suite", "engines")]
public sealed class PrestartedKernelTests
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly PrestartedKernel _prestarted = new(NullLogger.Instance);
    private int _starts;

    [Fact]
    public async Task Take_WhenPrepared_ReturnsKernelOnce()
    {
        _prestarted.Prepare(StartAsync);
        _prestarted.Prepare(StartAsync);
        var waiting = await WaitingAsync();
        _prestarted.Prepare(StartAsync);

        var taken = _prestarted.Take();

        await using (taken)
        {
            Assert.Same(waiting, taken);
            Assert.Null(_prestarted.Take());
            Assert.Equal(1, _starts);
            Assert.Null((await taken!.ConvertAsync(TestKernel.Request(TestFiles.Photo("p16-fossa.jpg")))).Death);
        }
        Assert.Null(await _prestarted.CloseAsync());
    }

    [Fact]
    public async Task TakeDead_AfterKill_ReturnsKernelAndTakeDoesNot()
    {
        _prestarted.Prepare(StartAsync);
        var waiting = await WaitingAsync();
        Assert.Null(_prestarted.TakeDead());
        waiting.Kill(KernelTerminationCause.Signal);
        while (!waiting.IsClosed) await Task.Delay(PollInterval, TimeProvider.System, Cancel);

        Assert.Null(_prestarted.Take());
        Assert.Same(waiting, _prestarted.TakeDead());
        await waiting.DisposeAsync();
    }

    [Fact]
    public async Task Prepare_AfterFailedStart_Retries()
    {
        _prestarted.Prepare(() => Task.FromException<KernelProcess>(new KernelStartException("No memory.")));
        Assert.Null(_prestarted.Take());

        _prestarted.Prepare(StartAsync);

        await using var waiting = await WaitingAsync();
        Assert.Same(waiting, await _prestarted.CloseAsync());
    }

    [Fact]
    public async Task Close_DuringStart_ReturnsKernelAndPreventsFurtherStarts()
    {
        _prestarted.Prepare(StartAsync);

        await using var last = await _prestarted.CloseAsync();
        _prestarted.Prepare(StartAsync);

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
            if (_prestarted.Waiting is { } waiting) return waiting;
            await Task.Delay(PollInterval, TimeProvider.System, Cancel);
        }
    }
}
