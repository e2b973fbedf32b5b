using Millrace.Core.Buffers;

namespace Millrace.Core.Tests.Buffers;

public sealed class ImageBuffersTests
{
    [Theory]
    [InlineData(ImageBuffers.PooledBytesMax, false, true)]
    [InlineData(ImageBuffers.PooledBytesMax, true, false)]
    [InlineData(ImageBuffers.PooledBytesMax + 1, false, false)]
    public void Array_IsRetainedOnlyIfSmallAndUntilCleared(int length, bool clears, bool isReused)
    {
        var first = ImageBuffers.Rent(length);

        ImageBuffers.Return(first);
        if (clears) ImageBuffers.Clear();

        Assert.Equal(isReused, ReferenceEquals(first, ImageBuffers.Rent(length)));
    }

    [Fact]
    public void Return_AfterClear_AcceptsEarlierArray()
    {
        var earlier = ImageBuffers.Rent(100_000);
        ImageBuffers.Clear();

        Assert.Null(Record.Exception(() => ImageBuffers.Return(earlier)));
    }
}
