using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Tests.Buffers;

public sealed class PooledBufferTests
{
    [Fact]
    public void Dispose_MakesTheElementsUnreachable()
    {
        var buffer = new PooledBuffer<int>(1000);
        var memory = buffer.Memory;

        buffer.Dispose();
        buffer.Dispose();

        Assert.True(buffer.Span.IsEmpty);
        Assert.Throws<ArgumentOutOfRangeException>(() => memory.Span.Clear());
        Assert.Throws<ArgumentOutOfRangeException>(() => memory.Pin());
    }
}
