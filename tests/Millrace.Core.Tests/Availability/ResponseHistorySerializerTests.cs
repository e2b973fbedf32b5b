using CsCheck;
using Millrace.Core.Availability;

namespace Millrace.Core.Tests.Availability;

public sealed class ResponseHistorySerializerTests
{
    private static readonly DateTimeOffset Since = new(2026, 11, 30, 14, 47, 12, 345, TimeSpan.Zero);
    private static readonly ResponseHistory Sample = new(
        Since, [(Since.AddHours(1), new(12, 3, 4, 5)), (Since.AddHours(2), new(long.MaxValue, 0, 0, 0))]);

    [Fact]
    public void Read_AfterWrite_RoundTrips()
    {
        var read = ResponseHistorySerializer.Read(ResponseHistorySerializer.Write(Sample))!;

        Assert.Equal(Sample.Since, read.Since);
        Assert.Equal(Sample.Hours, read.Hours);
    }

    [Fact]
    public void Read_WhenTruncatedAtAnyByte_ReturnsNull()
    {
        var text = ResponseHistorySerializer.Write(Sample);

        for (var length = 0; length < text.Length; length++)
            Assert.Null(ResponseHistorySerializer.Read(text.AsSpan(0, length)));
    }

    [Fact]
    public void Read_WithAnyBitFlipped_ReturnsNull()
    {
        var text = ResponseHistorySerializer.Write(Sample);

        for (var bit = 0; bit < text.Length * 8; bit++)
        {
            var flipped = text.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Null(ResponseHistorySerializer.Read(flipped));
        }
    }

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrows() =>
        Gen.Byte.Array[0, 400].Sample(bytes => Assert.Null(ResponseHistorySerializer.Read(bytes)));
}
