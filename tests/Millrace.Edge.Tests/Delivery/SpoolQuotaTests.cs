using Millrace.Edge.Delivery.Responses;

namespace Millrace.Edge.Tests.Delivery;

public sealed class SpoolQuotaTests
{
    private readonly SpoolQuota _inMemory = new("/dev/shm", memoryBytesMax: 1000);

    [Fact]
    public void TryEnter_OnATmpfs_StaysWithinTheMemoryLimit()
    {
        var permits = Enumerable.Range(0, 100).Select(tenant => _inMemory.TryEnter($"t{tenant}", 100)).ToList();

        Assert.InRange(permits.Count(permit => permit is not null), 5, 10);
    }

    [Fact]
    public void TryEnter_OnATmpfs_RefusesAFileAboveATenantsShare() => Assert.Null(_inMemory.TryEnter("a", 2000));
}
