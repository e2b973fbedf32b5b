using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Edge.Tests.Http.Serving;

public sealed class BlockPoolTests : IDisposable
{
    private const int BlockBytes = 32 * 1024;
    private const int FreeBlocksMax = 512;

    private readonly ServiceProvider _services = new ServiceCollection().AddEdge().BuildServiceProvider();

    private MemoryPool<byte> Pool => _services.GetRequiredService<IMemoryPoolFactory<byte>>().Create();

    public void Dispose() => _services.Dispose();

    [Fact]
    public void Rent_LessThanBlockSize_ReturnsFullBlock()
    {
        using var block = Pool.Rent(1);

        Assert.Equal(BlockBytes, block.Memory.Length);
    }

    [Fact]
    public void Rent_MoreThanBlockSize_Throws() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Pool.Rent(BlockBytes + 1));

    [Fact]
    public void Rent_AfterReturnsBeyondLimit_ReusesOnlyRetainedBlocks()
    {
        var first = RentMany();
        first.ForEach(block => block.Dispose());

        var second = RentMany();

        Assert.Equal(FreeBlocksMax, second.Intersect(first).Count());
        Assert.Equal(second.Count, second.Distinct().Count());
    }

    private List<IMemoryOwner<byte>> RentMany() =>
        [.. Enumerable.Range(0, FreeBlocksMax + 3).Select(_ => Pool.Rent())];
}
