using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Video;

public sealed class DefaultVideoKernels : Kernels
{
    protected override ImageLimits Limits => new() { AllowVideo = true };
}

[Trait("Suite", "engines")]
public sealed class VideoLimitTests(DefaultVideoKernels kernels) : IClassFixture<DefaultVideoKernels>
{
    private const string Fastest = "-c:v libx264 -preset ultrafast -threads 1";

    // Only the keyframe is black.
    private static readonly Lazy<byte[]> Clip4k =
        new(() => Clips.Draw("color=white:3840x2160:d=3.2,fade=in:0:1", "mp4", Fastest));

    [Fact]
    public async Task Convert_8kVideo_ReturnsTheFrame()
    {
        var result = await kernels.ConvertAsync(Clips.Draw("color=white:7680x4320:d=0.08", "mp4", Fastest), "width=64");

        Assert.Equal((36, ImageWarnings.None), (result.Height, result.Warnings));
        ColorAssert.Near(ColorAssert.White, Raster.From(result.Bytes)[9, 9]);
    }

    [Theory]
    [InlineData("1920x1080:r=30:d=20", "19")]
    [InlineData("16x16:d=60", "59")]
    public async Task Convert_FrameFarFromItsKeyframe_ReturnsThatFrame(string size, string second)
    {
        var clip = Clips.Draw($"color=white:{size},fade=in:0:1", "mp4", Fastest + " -g 9999 -sc_threshold 0");

        ColorAssert.Near(ColorAssert.White, (await kernels.RasterAsync(clip, "width=16&video-second=" + second))[4, 4]);
    }

    // The estimate for the frames is 3 seconds.
    [Fact]
    public async Task Convert_WithAShortTimeout_RejectsADistantFrame()
    {
        await using var hurried = await RunningPool.StartAsync(
            new() { Kernels = 1, KernelPath = TestFiles.ProductionKernel, ConversionTimeout = TimeSpan.FromSeconds(5) },
            new ImageLimits { AllowVideo = true });

        var outcome = await hurried.Pool.ConvertAsync(
            new(Clip4k.Value, new() { Width = 64, Still = new(3, IsKeyframe: false) }),
            TestContext.Current.CancellationToken);

        Assert.Equal(ConversionFailure.TooManyFrames, outcome.Failure);
    }

    [Fact]
    public async Task Convert_WithTooManyHiddenFramesAfterTheKeyframe_IsRejected()
    {
        var clip = Clips.Draw("color=s=16x16:d=410", "mp4", Fastest + " -g 20000");
        var trimmed = Clips.Remux(clip, "mp4", "-ss 408 -i clip");

        Assert.Equal(ConversionFailure.TooManyFrames, (await kernels.TryAsync(trimmed, "")).Failure);
    }
}
