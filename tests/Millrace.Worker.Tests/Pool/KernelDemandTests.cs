using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Pool;

public sealed class KernelDemandTests
{
    private readonly KernelDemand _demand = new(kernelsMin: 1, kernelsMax: 4, spares: 1, started: 2);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3, 2)]
    [InlineData(100, 3)]
    public void Images_AddKernelsUpToMaximumAndKeepSpare(int images, int added)
    {
        RunBurst(images);

        Assert.Equal(added, Count(_demand.TryAddKernel));
    }

    [Theory]
    [InlineData(1, 3, 2)]
    [InlineData(1, 64, 3)]
    [InlineData(4, 3, 0)]
    public void CountIdle_IsLimitedByProcessorsAndKernels(int images, int processors, int idle)
    {
        for (var i = 0; i < images; i++) _demand.BeginImage();

        Assert.Equal(idle, _demand.CountIdle(processors));
    }

    [Fact]
    public void Kernels_AreRemovedOnlyAfterWholePeriodWithFewerImages()
    {
        RunBurst(4);
        Count(_demand.TryAddKernel);

        var afterBurst = EndPeriod();
        RunBurst(2);
        var afterSmallerBurst = EndPeriod();

        Assert.Equal((0, 2, 1, 0), (afterBurst, afterSmallerBurst, EndPeriod(), EndPeriod()));
    }

    [Fact]
    public void Images_ThatOutlastPeriods_KeepTheirKernels()
    {
        for (var image = 0; image < 3; image++) _demand.BeginImage();
        Count(_demand.TryAddKernel);

        Assert.Equal((0, 0, 0), (EndPeriod(), EndPeriod(), EndPeriod()));
    }

    private static int Count(Func<bool> step) => Enumerable.Range(0, 100).TakeWhile(_ => step()).Count();

    private int EndPeriod()
    {
        _demand.EndPeriod();
        return Count(() => _demand.TryRemoveKernel(() => true));
    }

    private void RunBurst(int images)
    {
        for (var image = 0; image < images; image++) _demand.BeginImage();
        for (var image = 0; image < images; image++) _demand.EndImage();
    }
}
