using Millrace.Core.Buffers;

namespace Millrace.Core.Tests.Buffers;

public sealed class ImageBuffersTests
{
    [Theory]
    [InlineData(ImageBuffers.SmallBytesMax, false, true)]
    [InlineData(ImageBuffers.SmallBytesMax, true, false)]
    [InlineData(3_000_000, false, true)]
    [InlineData(3_000_000, true, false)]
    public void Array_IsRetainedUntilCleared(int length, bool clears, bool isReused)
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
