using Millrace.Core.Buffers;

namespace Millrace.Core.Tests.Buffers;

public sealed class HeapWatchTests
{
    private const int MiB = 1 << 20;

    [Theory]
    [InlineData(192, 65, new[] { 3, 6, 9 })]
    [InlineData(192, 64, new int[0])]
    [InlineData(16_384, 16_384, new int[0])]
    public void Collection_IsDueAtIntervalsWhileHeapIsLarge(long availableMiB, long heapMiB, int[] expected)
    {
        var watch = new HeapWatch(availableMiB * MiB, () => heapMiB * MiB);

        var due = Enumerable.Range(1, 10).Where(_ => watch.IsCollectionDue(4 * MiB)).ToList();

        Assert.Equal(expected, due);
    }
}
