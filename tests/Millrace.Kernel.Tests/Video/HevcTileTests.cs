using ImageMagick;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Video;

/// <summary>Compares FFmpeg, which decodes HEIC if video is enabled, with libde265, which does so otherwise.</summary>
[Trait("Suite", "engines")]
public sealed class HevcTileTests(VideoKernels kernels, Kernels withoutVideo) : IClassFixture<VideoKernels>
{
    private static readonly Raster Photo = Raster.From(TestFiles.Photo("p2x-kodak5.jpg")).Crop(200, 100, 255, 129);

    [Fact]
    public void Build_NamesFFmpegOnlyIfVideoIsEnabled()
    {
        Assert.Contains("FFmpeg for HEIC", kernels.Build, StringComparison.Ordinal);
        Assert.DoesNotContain("FFmpeg", withoutVideo.Build, StringComparison.Ordinal);
    }

    // At the smaller width, both decoders skip their filters.
    [Theory]
    [InlineData("-p chroma=420")]
    [InlineData("-p chroma=422")]
    [InlineData("-p chroma=444 --full_range_flag=0")]
    public async Task Heic_GivesTheBytesOfLibde265(string options)
    {
        var heic = Encoders.Heic(Photo.Encode(MagickFormat.Png24), ["-q", "40", .. options.Split(' ')]);

        foreach (var query in (string[])["width=200&quality=98", "width=60&quality=98"])
        {
            var found = await kernels.ConvertAsync(heic, query);

            Assert.True(found.Route.ScalesPlanes);
            Assert.Equal((await withoutVideo.ConvertAsync(heic, query)).Bytes, found.Bytes);
        }
    }

    [Fact]
    public async Task DamagedHeic_FailsOnlyAsWithLibde265()
    {
        var heic = Encoders.Heic(Photo.Crop(0, 0, 91, 65).Encode(MagickFormat.Png24), "-q", "30");
        var (random, start, failures) = (new Random(8), heic.AsSpan().IndexOf("hvcC"u8), 0);
        for (var i = 0; i < 60; i++)
        {
            var damaged = heic.ToArray();
            damaged[random.Next(start, i % 2 == 0 ? heic.Length : start + 120)] ^= (byte)(1 << random.Next(8));

            var found = await kernels.TryAsync(damaged, "width=40");

            found.Image?.Dispose();
            if (found.Failure is null) continue;
            var expected = await withoutVideo.TryAsync(damaged, "width=40");
            expected.Image?.Dispose();
            Assert.Equal(expected.Failure, found.Failure);
            failures++;
        }
        Assert.InRange(failures, 5, 60);
    }
}
