using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Tests.Admission.State;

public sealed class AdmissionSizingTests
{
    private const long Mebibyte = 1 << 20;
    private static readonly AdmissionSizing Large = new(16_384 * Mebibyte, ConnectionsMax: 10_000);

    [Theory]
    [InlineData(3, 1, 15, 256)]
    [InlineData(320, 1, 2_000, 640)]
    [InlineData(1_000, 3, 100, 4_334)]
    [InlineData(1_000, 3, 0, 4_334)]
    [InlineData(1_000, 2, 100, 6_000)]
    [InlineData(1_000, 3, 5_000, 1_334)]
    [InlineData(1_000, 1, 10, 7_500)]
    public void GetLimits_AllowsEveryKernelAndShareOfBacklog(int kernels, int edges, int milliseconds, int requests)
    {
        var limits = Large.GetLimits(kernels, edges, TimeSpan.FromMilliseconds(milliseconds));

        Assert.Equal((requests, kernels), (limits.RequestsMax, limits.Lanes));
    }

    [Theory]
    [InlineData(96, 1, 32, 33)]
    [InlineData(192, 1, 64, 33)]
    [InlineData(384, 1_000, 384, 96)]
    [InlineData(768, 3, 256, 192)]
    [InlineData(1_024, 3, 256, 256)]
    [InlineData(1_024, 1_000, 1_024, 256)]
    [InlineData(16_384, 3, 256, 512)]
    [InlineData(16_384, 1_000, 4_334, 4_096)]
    public void GetLimits_FitsInMemory(long memory, int kernels, int requests, long mebibytes)
    {
        var limits = (Large with { MemoryBytes = memory * Mebibyte }).GetLimits(kernels, 3, TimeSpan.Zero);

        Assert.Equal((requests, mebibytes * Mebibyte), (limits.RequestsMax, limits.BytesMax));
    }

    [Fact]
    public void GetLimits_BeforeWorkersAreKnown_IsLimitedOnlyByTheEdge() =>
        Assert.Equal(new(7_500, 4_096 * Mebibyte, 7_500), Large.GetLimits(null, 3, TimeSpan.FromSeconds(2)));

    [Fact]
    public void GetLimits_KeepsExplicitSettings()
    {
        var sizing = Large with { RequestsMax = 9, BytesMax = 5, Lanes = 2 };

        Assert.Equal(new(9, 5, 2), sizing.GetLimits(1_000, 3, TimeSpan.Zero));
        Assert.Equal(1_100, (Large with { Lanes = 100 }).GetLimits(1_000, 3, TimeSpan.Zero).RequestsMax);
        Assert.Equal(512 * Mebibyte, (Large with { RequestsMax = 1 }).GetLimits(3, 1, TimeSpan.Zero).BytesMax);
    }
}
