using ImageMagick;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Animation;

[Trait("Suite", "engines")]
public sealed class LongAnimationTests(Kernels kernels)
{
    [Theory]
    [InlineData("gif")]
    [InlineData("webp")]
    public Task Convert_1500Frames_KeepsThemAll(string format) => AssertFramesAsync(1_500, format);

    [Theory]
    [InlineData("gif")]
    [InlineData("webp")]
    [Trait("Length", "long")]
    public Task Convert_AtTheDefaultLimit_KeepsAllFrames(string format) =>
        AssertFramesAsync(new ImageLimits().FramesMax, format);

    private async Task AssertFramesAsync(int count, string format)
    {
        var gif = Clips.Draw("testsrc2=64x48:r=25,scroll=h=0.05", "gif", $"-frames:v {count}");

        var result = await kernels.ConvertAsync(gif, "width=32&format=" + format);

        using var frames = new MagickImageCollection();
        frames.Ping(result.Bytes);
        Assert.Equal(count, frames.Count);
    }
}
