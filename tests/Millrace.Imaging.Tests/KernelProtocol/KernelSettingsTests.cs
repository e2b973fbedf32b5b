using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Imaging.Tests.KernelProtocol;

/// <summary>Tests the kernel's command-line arguments and its hello message.</summary>
public sealed class KernelSettingsTests
{
    [Fact]
    public void Parse_AfterToArguments_RoundTrips() => Gen.Select(Gen.Int[1, int.MaxValue], Gen.Long[1, long.MaxValue])
        .Sample((number, large) =>
        {
            var settings = new KernelSettings
            {
                Limits = new ImageLimits
                {
                    BytesMax = large,
                    PixelsMax = number,
                    FramesMax = number,
                    PixelsAllFramesMax = large,
                    ScansMax = number,
                    OutputPixelsMax = large,
                    OutputSideMax = number,
                    MemoryBytesMax = large,
                },
                DataBytesMax = large,
                CpuSecondsMax = number,
            };
            Assert.Equal(settings, KernelSettings.Parse(settings.ToArguments()));
        });

    [Theory]
    [InlineData("")]
    [InlineData("1")]
    [InlineData("1 2 3 4 5 6 7 8 9 0")]
    [InlineData("1 2 3 4 5 6 7 8 9 -9")]
    [InlineData("1 2 3 4 5 6 7 8 9 x")]
    [InlineData("1 2 3 4 5 6 7 8 9 10 11")]
    public void Parse_WithInvalidArguments_ReturnsNull(string arguments) =>
        Assert.Null(KernelSettings.Parse(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)));

    [Fact]
    public void Hello_RoundTrips()
    {
        var hello = new KernelHello("kernel 1; libvips 8", ["seccomp is off", "root was kept"]);

        var read = KernelHello.Parse(hello.ToText());

        Assert.Equal(hello.Build, read.Build);
        Assert.Equal(hello.Missing, read.Missing);
    }
}
