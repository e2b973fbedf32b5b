using Millrace.Worker.Jobs;

namespace Millrace.Worker.Tests.Jobs;

public sealed class LargeSourceGateTests
{
    private const long Large = 68_000_000;

    [Fact]
    public async Task Enter_WhenAllSlotsAreTaken_DelaysOnlyLargeSources()
    {
        var (gate, cancel) = (new LargeSourceGate(slots: 1), TestContext.Current.CancellationToken);
        var first = await gate.EnterAsync(Large, cancel);

        var second = gate.EnterAsync(Large, cancel);
        await gate.EnterAsync(1_000_000, cancel);

        Assert.False(second.IsCompleted);
        first!.Dispose();
        Assert.NotNull(await second);
    }
}
