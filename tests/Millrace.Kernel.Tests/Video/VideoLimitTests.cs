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
        new(() => Clips.Draw("color=white:3840x2160:d=5.2,fade=in:0:1", "mp4", Fastest));

    [Fact]
    public async Task Convert_8kVideo_ReturnsTheFrame()
    {
        var result = await kernels.ConvertAsync(Clips.Draw("color=white:7680x4320:d=0.08", "mp4", Fastest), "width=64");

        Assert.Equal((36, ImageWarnings.None), (result.Height, result.Warnings));
        ColorAssert.Near(ColorAssert.White, Raster.From(result.Bytes)[9, 9]);
    }

    [Fact]
    public async Task Convert_4kFrameFarFromAKeyframe_ReturnsTheKeyframeWithAWarning()
    {
        var near = await kernels.ConvertAsync(Clip4k.Value, "width=64&video-second=3");
        var far = await kernels.ConvertAsync(Clip4k.Value, "width=64&video-second=5");

        Assert.Equal((ImageWarnings.None, ImageWarnings.VideoKeyframe), (near.Warnings, far.Warnings));
        ColorAssert.Near(ColorAssert.White, Raster.From(near.Bytes)[9, 9]);
        ColorAssert.Near(ColorAssert.Black, Raster.From(far.Bytes)[9, 9]);
    }

    // The frames are within the limits on animations, but their estimate is 3 seconds.
    [Fact]
    public async Task Convert_WithAShortTimeout_FallsBackEarlier()
    {
        await using var hurried = await RunningPool.StartAsync(
            new() { Kernels = 1, KernelPath = TestFiles.ProductionKernel, ConversionTimeout = TimeSpan.FromSeconds(5) },
            new ImageLimits { AllowVideo = true });

        var outcome = await hurried.Pool.ConvertAsync(
            new(Clip4k.Value, new() { Width = 64, Still = new(3, IsKeyframe: false) }),
            TestContext.Current.CancellationToken);

        using var image = outcome.Image;
        Assert.Equal(ImageWarnings.VideoKeyframe, image?.Warnings);
    }

    [Fact]
    public async Task Convert_WithTooManyHiddenFramesAfterTheKeyframe_IsRejected()
    {
        var clip = Clips.Remux(Clips.Draw("color=s=16x16:d=44", "mp4", Fastest + " -g 2000"), "mp4", "-ss 42 -i clip");

        Assert.Equal(ConversionFailure.TooManyFrames, (await kernels.TryAsync(clip, "")).Failure);
    }
}
