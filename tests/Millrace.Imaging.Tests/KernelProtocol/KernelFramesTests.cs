using CsCheck;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Imaging.Tests.KernelProtocol;

/// <summary>Tests that frame headers round-trip and that invalid headers are rejected.</summary>
public sealed class KernelFramesTests
{
    private const long BodyMax = 1_000_000;

    private static readonly Gen<ImageHeader> Sources = Gen.Select(
        Gen.Enum<ImageFormat>(), Gen.Int[1, 65_535], Gen.Int[1, 65_535], Gen.Int[1, 1_000], Gen.Bool, Gen.Int[1, 100],
        (format, width, height, frames, progressive, scans) =>
            new ImageHeader(format, width, height, frames, progressive, scans));

    private static readonly Gen<KernelReplyHeader> Images = Gen.Select(
        Gen.ULong[1, ulong.MaxValue], Gen.Int[1, (int)BodyMax], Gen.Enum<ImageFormat>(), Gen.Int[1, 65_535],
        Gen.Int[1, 65_535], Sources,
        (sequence, bytes, format, width, height, source) =>
            new KernelReplyHeader(sequence, 0, 0, bytes, format, width, height, 1, source));

    [Fact]
    public void Request_WhenValid_RoundTrips() => Gen.Select(
        Gen.ULong, Gen.Int[0, KernelFrames.TextBytesMax], Gen.Int[0, (int)BodyMax], Gen.Int[0, (int)BodyMax],
        Gen.Enum<KernelOperation>(), Gen.Int[0, 1024],
        (sequence, text, source, mark, operation, idle) =>
            new KernelRequestHeader(sequence, text, source, mark, operation) { IdleProcessors = idle })
        .Sample(header =>
        {
            var bytes = new byte[KernelFrames.RequestHeaderBytes];
            header.Write(bytes);
            Assert.Equal(header, KernelRequestHeader.Read(bytes, BodyMax));
        });

    [Fact]
    public void Request_WithUnknownOperation_IsRejected()
    {
        var bytes = new byte[KernelFrames.RequestHeaderBytes];
        new KernelRequestHeader(1, 0, 1, 0, (KernelOperation)2).Write(bytes);

        Assert.Null(KernelRequestHeader.Read(bytes, BodyMax));
    }

    [Theory]
    [InlineData(KernelOperation.Convert, "width=10\nwidth=20", true)]
    [InlineData(KernelOperation.Convert, "width=10\nwidth=none", false)]
    [InlineData(KernelOperation.Convert, "tell:7-0-4-3", false)]
    [InlineData(KernelOperation.Inspect, "7-0-4-3", true)]
    [InlineData(KernelOperation.Inspect, "width=10", false)]
    public void Arguments_RoundTripOnlyIfValidForOperation(KernelOperation operation, string text, bool isValid)
    {
        var request = KernelArguments.Read(operation, text, [], []);

        Assert.Equal(isValid ? text : null, request is null ? null : KernelArguments.Write(request));
    }

    [Fact]
    public void Reply_WhenValid_RoundTrips() => Images.Sample(header =>
        Assert.Equal(header, KernelReplyHeader.Read(Serialize(header), BodyMax)));

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrowsAndEnforcesLimits() => Gen.Byte.Array[KernelFrames.ReplyHeaderBytes]
        .Sample(bytes =>
        {
            new byte[] { 0x4D, 0x52, 0x4B, 0x31 }.CopyTo(bytes, 0);
            if (KernelReplyHeader.Read(bytes, BodyMax) is { } reply)
            {
                Assert.InRange(reply.ImageBytes, 0, (int)BodyMax);
                Assert.InRange(reply.TextBytes, 0, KernelFrames.TextBytesMax);
            }
            if (KernelRequestHeader.Read(bytes, BodyMax) is { } request)
            {
                Assert.InRange(request.SourceBytes, 0, (int)BodyMax);
                Assert.InRange(request.WatermarkBytes, 0, (int)BodyMax);
            }
        });

    public static TheoryData<KernelReplyHeader> InvalidReplies()
    {
        var good = new KernelReplyHeader(
            7, 0, 0, 100, ImageFormat.Png, 10, 10, 1, new ImageHeader(ImageFormat.Jpeg, 20, 20));
        return
        [
            good with { ImageBytes = (int)BodyMax + 1 },
            good with { ImageBytes = -1 },
            good with { ImageBytes = 0 },
            good with { TextBytes = KernelFrames.TextBytesMax + 1 },
            good with { TextBytes = -1 },
            good with { Format = (ImageFormat)99 },
            good with { Width = 0 },
            good with { Frames = 0 },
            good with { Source = null },
            good with { Failure = 8 },
            good with { Sequence = 0 },
        ];
    }

    [Theory]
    [MemberData(nameof(InvalidReplies))]
    public void Reply_WhenInvalid_IsRejected(KernelReplyHeader header) =>
        Assert.Null(KernelReplyHeader.Read(Serialize(header), BodyMax));

    [Fact]
    public void Read_WithWrongMagicNumber_IsRejected()
    {
        Assert.Null(KernelReplyHeader.Read(new byte[KernelFrames.ReplyHeaderBytes], BodyMax));
        Assert.Null(KernelRequestHeader.Read(new byte[KernelFrames.RequestHeaderBytes], BodyMax));
    }

    private static byte[] Serialize(KernelReplyHeader header)
    {
        var bytes = new byte[KernelFrames.ReplyHeaderBytes];
        header.Write(bytes);
        return bytes;
    }
}
