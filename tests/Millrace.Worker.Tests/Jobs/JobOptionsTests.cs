using Millrace.Worker.Jobs;

namespace Millrace.Worker.Tests.Jobs;

public sealed class JobOptionsTests
{
    [Fact]
    public void GetHeldMax_ByDefault_ExceedsKernels() => Assert.True(new JobOptions().GetHeldMax(1_024) >= 2_048);

    [Fact]
    public void GetHeldMax_WhenSet_IgnoresKernels() => Assert.Equal(3, new JobOptions { HeldMax = 3 }.GetHeldMax(100));
}
