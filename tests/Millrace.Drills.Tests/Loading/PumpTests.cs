using Millrace.Harness.Load;

namespace Millrace.Drills.Tests.Loading;

public sealed class PumpTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Run_WhenRateIncreases_AppliesNewRateImmediately()
    {
        const double onceAnHour = 1.0 / 3600;
        var rate = onceAnHour;
        using var stop = new CancellationTokenSource(TestTimeout, TimeProvider.System);
        var begun = 0;
        var running = new Pump(100, TimeProvider.System).RunAsync(
            () => Volatile.Read(ref rate),
            _ =>
            {
                if (++begun == 5) stop.Cancel();
                return Task.CompletedTask;
            },
            stop.Token);

        Volatile.Write(ref rate, 1000);
        await running.WaitAsync(TestTimeout, TestContext.Current.CancellationToken);

        Assert.Equal(5, begun);
    }
}
