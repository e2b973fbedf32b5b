using Millrace.Core.Buffers;

namespace Millrace.Core.Tests.Buffers;

public sealed class LargeArrayPoolTests
{
    private const int MiB = 1 << 20;

    private readonly LargeArrayPool _pool = new(freeBytesMax: 4 * MiB);

    [Theory]
    [InlineData(MiB, true)]
    [InlineData(MiB / 8 * 7, true)]
    [InlineData(MiB / 2, false)]
    [InlineData(MiB + 1, false)]
    public void Rent_ReusesOnlyAnArrayOfSimilarLength(int length, bool isReused)
    {
        var earlier = _pool.Rent(MiB);
        _pool.Return(earlier);

        var array = _pool.Rent(length);

        Assert.Equal(isReused, ReferenceEquals(earlier, array));
        Assert.InRange(array.Length, length, length + (length / 4));
    }

    [Fact]
    public void Return_BeyondTheLimit_DiscardsTheOldestArrayAndLeavesItsNeighbors()
    {
        var (before, oldest, newest) = (RentFilled(MiB), RentFilled(3 * MiB), RentFilled(2 * MiB));

        _pool.Return(oldest);
        _pool.Return(newest);

        Assert.True(IsDiscarded(oldest));
        Assert.False(before.Contains((byte)0));
        Assert.False(newest.Contains((byte)0));
        Assert.NotSame(oldest, _pool.Rent(3 * MiB));
        Assert.Same(newest, _pool.Rent(2 * MiB));
    }

    [Fact]
    public void Return_OfArrayAboveTheLimit_DiscardsOnlyThatArray()
    {
        var (usual, huge) = (RentFilled(MiB), RentFilled(5 * MiB));

        _pool.Return(usual);
        _pool.Return(huge);

        Assert.True(IsDiscarded(huge));
        Assert.Same(usual, _pool.Rent(MiB));
    }

    [Fact]
    public void Array_ThatRecentRequestsDidNotNeed_IsDiscarded()
    {
        var large = RentFilled(2 * MiB);
        _pool.Return(large);

        for (var count = 0; count <= LargeArrayPool.IdleRentalsMax; count++) _pool.Return(_pool.Rent(MiB / 4));

        Assert.True(IsDiscarded(large));
    }

    // The first and the last page can belong to other objects too, so they keep their content.
    private static bool IsDiscarded(byte[] array) =>
        !array.AsSpan(Environment.SystemPageSize..^Environment.SystemPageSize).ContainsAnyExcept((byte)0);

    private byte[] RentFilled(int length)
    {
        var array = _pool.Rent(length);
        Array.Fill(array, (byte)1);
        return array;
    }
}
