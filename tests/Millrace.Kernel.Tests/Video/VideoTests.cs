using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Info;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Samples.Clips;

namespace Millrace.Kernel.Tests.Video;

public sealed class VideoKernels : Kernels
{
    protected override ImageLimits Limits => new() { AllowVideo = true, FramesMax = 60, PixelsMax = 1_000_000 };
}

/// <summary>Compares stills with the frames of the ffmpeg command. Neighboring frames differ in every pixel.</summary>
[Trait("Suite", "engines")]
public sealed class VideoTests(VideoKernels kernels, Kernels withoutVideo) : IClassFixture<VideoKernels>
{
    private const string Wide = ":color_primaries=bt2020:colorspace=bt2020nc -pix_fmt yuv420p10le";

    private static readonly Lazy<byte[]> Mp4 = new(() => Clips.Create("mp4", H264));

    [Theory]
    [InlineData("mp4", H264)]
    [InlineData("mp4", H264 + " -movflags faststart -bf 0")]
    [InlineData("mp4", H264 + " -movflags frag_keyframe+empty_moov -bf 0 -an")]
    [InlineData("mp4", H264 + " -movflags frag_keyframe -bf 0 -an")]
    [InlineData("ismv", H264 + " -bf 0 -an")]
    [InlineData("mp4", H264 + " -x264-params open-gop=1")]
    [InlineData("mp4", H264 + " -x264-params intra-refresh=1")]
    [InlineData("mkv", H264 + " -x264-params intra-refresh=1 -an")]
    [InlineData("mp4", Hevc)]
    [InlineData("mp4", Av1)]
    [InlineData("mp4", Vp9)]
    [InlineData("mp4", "-c:v mpeg4 -bf 2")]
    [InlineData("mov", H264)]
    [InlineData("mov", Hevc + " -pix_fmt yuv420p10le -tag:v hvc1")]
    [InlineData("mov", "-c:v prores")]
    [InlineData("mov", "-c:v mjpeg")]
    [InlineData("webm", "-c:v libvpx -deadline realtime -an")]
    [InlineData("webm", Vp9 + " -an")]
    [InlineData("webm", Vp9 + " -an -live 1")]
    [InlineData("webm", Av1 + " -an")]
    [InlineData("mkv", H264 + " -c:a pcm_s16le")]
    public async Task Convert_WholeFileOrExcerpt_ReturnsTheFrameOfFfmpeg(string container, string options)
    {
        var clip = Clips.Create(container, options);

        // A keyframe, a time between two frames just before a keyframe, and a time after the last frame.
        foreach (var (wanted, shown) in (IEnumerable<(string, string)>)[("1", "1"), ("2.9", "2.9"), ("99", "3.95")])
        {
            var expected = Clips.GetFrame(clip, shown);
            foreach (var file in (byte[][])[clip, Cut(clip, wanted, isKeyframe: false)])
                AssertSame(expected, await kernels.RasterAsync(file, $"video-second={wanted}&format=png"));
        }
        foreach (var second in (string[])["0", "0.5", "2", "2.04", "2.96"])
        {
            var query = $"video-second={second}&video-keyframe=true&format=png";
            var excerpt = Cut(clip, second, isKeyframe: true);
            AssertSame(await kernels.RasterAsync(clip, query), await kernels.RasterAsync(excerpt, query));
        }
    }

    [Fact]
    public async Task Convert_WithoutParameters_ReturnsAJpegOfTheFirstSecond()
    {
        var result = await kernels.ConvertAsync(Mp4.Value, "");

        Assert.Equal(ImageFormat.Jpeg, result.Format);
        Assert.Equal((await kernels.ConvertAsync(Mp4.Value, "video-second=0.98")).Bytes, result.Bytes);
    }

    [Fact]
    public async Task Convert_WithKeyframe_ReturnsTheKeyframeBefore() => AssertSame(
        Clips.GetFrame(Mp4.Value, "2"),
        await kernels.RasterAsync(Mp4.Value, "video-second=2.6&video-keyframe=true&format=png"));

    [Theory]
    [InlineData(0, 1, -1, 0)]
    [InlineData(-1, 0, 0, -1)]
    [InlineData(0, -1, 1, 0)]
    [InlineData(-1, 0, 0, 1)]
    [InlineData(1, 0, 0, -1)]
    [InlineData(0, 1, 1, 0)]
    [InlineData(0, -1, -1, 0)]
    public async Task Convert_WithDisplayMatrix_TurnsTheFrame(int a, int b, int c, int d)
    {
        var clip = Clips.WithMatrix(Clips.Create("mov", H264 + " -pix_fmt yuv444p -t 1.1"), a, b, c, d);

        await AssertShownAsync(Clips.GetFrame(clip, "1"), clip);
    }

    [Theory]
    [InlineData("mp4", H264 + " -vf setsar=3/2", "240:96")]
    [InlineData("webm", Vp9 + " -an -vf setsar=3/4", "160:128")]
    [InlineData("mp4", H264 + " -vf scale=159:95 -pix_fmt yuv444p", "iw:ih")]
    [InlineData("mp4", H264 + " -vf scale=out_color_matrix=bt709 -colorspace bt709", "iw:ih")]
    [InlineData("webm", Vp9 + " -an -vf scale=out_range=pc -color_range pc", "iw:ih")]
    public async Task Convert_WithAspectOrColorTags_HonorsThem(string container, string options, string size)
    {
        var clip = Clips.Create(container, options + " -t 1.1");

        await AssertShownAsync(Clips.GetFrame(clip, "1", size), clip);
    }

    [Theory]
    [InlineData("smpte2084", 16)]
    [InlineData("arib-std-b67", 18)]
    public async Task Convert_HdrVideo_MapsTheTonesOrKeepsThem(string transfer, int code)
    {
        var tags = $"color_primaries=bt2020:color_trc={transfer}:colorspace=bt2020nc";
        var clip = Clips.Create("mov", $"{Hevc} -t 1.1 -vf format=yuv420p10le,setparams={tags}");

        var kept = await kernels.ConvertAsync(clip, "hdr=keep&format=avif&quality=95");

        Assert.Equal($"10/9/{code}", AvifInfo.ReadCoding(kept.Bytes));
        var mapped = await kernels.RasterAsync(clip, "format=png");
        Assert.InRange(mapped.Error(await kernels.RasterAsync(kept.Bytes, "format=png")), 0, 3);
        Assert.InRange(mapped.Error(Clips.GetFrame(clip, "1")), 4, 255);
    }

    [Theory]
    [InlineData("mp4", H264 + " -vf setparams=color_trc=arib-std-b67" + Wide, HdrKind.Curve, true)]
    [InlineData("mov", H264 + " -vf setparams=color_trc=smpte2084" + Wide, HdrKind.Curve, true)]
    [InlineData("webm", Vp9 + " -vf setparams=color_trc=smpte2084" + Wide, HdrKind.Curve, true)]
    [InlineData("mp4", Hevc + ":transfer=smpte2084 -pix_fmt yuv420p10le", HdrKind.Curve, true)]
    [InlineData("mkv", Hevc + ":transfer=smpte2084 -pix_fmt yuv420p10le", HdrKind.Curve, true)]
    [InlineData("mp4", Hevc + " -vf setparams=color_trc=bt709" + Wide, HdrKind.None, true)]
    [InlineData("mp4", Hevc, HdrKind.None, true)]
    [InlineData("webm", Vp9 + " -pix_fmt yuva420p", HdrKind.None, false)]
    [InlineData("mov", "-c:v prores_ks -pix_fmt yuva444p10le", HdrKind.None, false)]
    public async Task Probe_Video_FindsHdrAndAlpha(string container, string options, HdrKind hdr, bool isOpaque)
    {
        var clip = Draw("color=red@0.5:64x64:d=0.04,format=rgba", container, options);

        var header = ContentHeuristics.Complete(HeaderProbe.Read(clip).Value!, Cut(clip, "1", false));

        Assert.Equal((hdr, isOpaque, isOpaque), (header.Hdr, header.IsOpaque, header.IsPhotograph));
        Assert.Equal(isOpaque ? 255 : 127, (await kernels.RasterAsync(clip, "format=png"))[9, 9].Alpha, 2.0);
    }

    [Theory]
    [InlineData("mp4", "yuv420p", H264 + " -flags +ildct+ilme -crf 8")]
    [InlineData("mov", "yuv422p10le", "-c:v prores_ks -flags +ildct")]
    [InlineData("mkv", "yuv420p", "-c:v mpeg4 -flags +ildct+ilme -q:v 2")]
    // Only the container of these is marked.
    [InlineData("mov", "yuv422p10le", "-c:v prores_ks -field_order tt")]
    [InlineData("webm", "yuv444p", "-c:v libvpx-vp9 -lossless 1 -deadline realtime -field_order tt")]
    public async Task Convert_InterlacedVideo_ShowsOneField(string container, string pixels, string options)
    {
        var moving = $"smptebars=160x96:r=50:d=1.2,scroll=h=0.1,format={pixels}";
        var clip = Draw(moving + ",tinterlace=interleave_top,setfield=tff", container, options);

        var found = await kernels.RasterAsync(clip, "format=png");

        Assert.InRange(found.Error(GetFrame(Draw(moving, "mkv", "-c:v ffv1"), "1")), 0, 5);
    }

    [Fact]
    public async Task Inspect_Video_ReturnsTagsStreamsAndTheColorsOfTheFrame()
    {
        var clip = Clips.Create("mp4", H264 + " -metadata title=Grüße -metadata:s:a language=deu");

        var found = await kernels.DescribeAsync(Cut(clip, "1", false), new(InfoParts.Average, 0, 0, 0));

        Assert.Equal((clip.Length, "Grüße"), (found.Video!.FileBytes, found.Video.Tags["title"]));
        Assert.Equal(
            [
                new("video", "h264", 4, null, 25, null, null, "und"),
                new("audio", "aac", 4, null, null, 44_100, "mono", "deu"),
            ],
            found.Video.Streams.Select(stream => stream with { Bps = null }));
        Assert.InRange(found.Video.Streams[1].Bps!.Value, 50_000, 90_000);
        Assert.NotNull(found.Average);
    }

    [Theory]
    [InlineData("mov", "-c:v qtrle -t 1", "", ConversionFailure.UnsupportedFormat)]
    [InlineData("mp4", "-vn", "", ConversionFailure.Damaged)]
    [InlineData("mp4", H264 + " -t 0.1 -vf scale=1200:900", "", ConversionFailure.TooManyPixels)]
    public async Task Convert_UnsuitableVideo_IsRejected(
        string container, string options, string query, ConversionFailure expected) =>
        Assert.Equal(expected, (await kernels.TryAsync(Clips.Create(container, options), query)).Failure);

    [Theory]
    [InlineData("mp4", H264 + " -movflags faststart")]
    [InlineData("webm", Vp9 + " -an")]
    public async Task Convert_TruncatedVideo_ReturnsOnlyTheFramesThatExist(string container, string options)
    {
        var clip = Clips.Create(container, options);
        var half = clip[..(clip.Length / 2)];

        AssertSame(Clips.GetFrame(clip, "0.4"), await kernels.RasterAsync(half, "video-second=0.4&format=png"));
        Assert.Equal(ConversionFailure.Damaged, (await kernels.TryAsync(half, "video-second=3.5")).Failure);
    }

    [Fact]
    public async Task Convert_UnknownCodec_NamesItsTag()
    {
        var clip = Mp4.Value.ToArray();
        "abcd"u8.CopyTo(clip.AsSpan(clip.AsSpan().LastIndexOf("avc1"u8)));

        Assert.Contains("abcd", (await kernels.TryAsync(clip, "")).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Convert_ExcerptForAnotherTime_IsRejected() => Assert.Equal(
        ConversionFailure.Damaged, (await kernels.TryAsync(Cut(Mp4.Value, "0.2", false), "video-second=2.9")).Failure);

    [Fact]
    public async Task Convert_VideoThatIsNotAllowed_IsRejected()
    {
        var photo = Raster.Noise(9, 9).Png();

        Assert.Equal(ConversionFailure.UnsupportedFormat, (await withoutVideo.TryAsync(Mp4.Value, "")).Failure);
        Assert.Equal(
            ConversionFailure.WatermarkUnreadable,
            (await kernels.TryAsync(photo, "watermark=upload", Mp4.Value)).Failure);
        Assert.Equal(
            ConversionFailure.UnsupportedFormat,
            (await kernels.TryAsync([.. "ffconcat version 1.0\nfile other.mp4\n"u8], "")).Failure);
    }

    [Fact]
    public async Task Convert_WithRandomDamage_NeverCrashes()
    {
        var (random, clips) = (new Random(52), (byte[][])[Mp4.Value, Clips.Create("webm", Vp9)]);
        for (var round = 0; round < 100; round++)
        {
            var damaged = clips[round % 2].ToArray();
            // The indexes are at both ends.
            for (var i = 0; i < 6; i++) damaged[(damaged.Length + random.Next(-4_000, 600)) % damaged.Length] ^= 0x55;

            var outcome = await kernels.TryAsync(round % 4 < 2 ? damaged : Cut(damaged, "1", false), "width=20");

            outcome.Image?.Dispose();
            Assert.True(outcome.Failure?.Kind() is null or FailureKind.Image, $"Round {round}: {outcome.Reason}");
        }
    }

    private async Task AssertShownAsync(Raster expected, byte[] clip)
    {
        var header = HeaderProbe.Read(clip).Value!;
        Assert.Equal((expected.Width, expected.Height), (header.Width, header.Height));
        AssertSame(expected, await kernels.RasterAsync(clip, "format=png"));
    }

    private static void AssertSame(Raster expected, Raster actual) =>
        ImageComparison.AssertMatches(expected, actual, Tolerance.Rounding);
}
