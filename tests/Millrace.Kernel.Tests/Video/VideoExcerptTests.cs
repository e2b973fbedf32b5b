using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Samples.Clips;

namespace Millrace.Kernel.Tests.Video;

/// <summary>Compares the still from an excerpt with the still from the whole file.</summary>
[Trait("Suite", "engines")]
public sealed class VideoExcerptTests(VideoKernels kernels) : IClassFixture<VideoKernels>
{
    private static readonly string[] Times = ["0", "0.5", "0.97", "1", "1.02", "1.49", "2.1", "2.96", "3.3", "99"];

    private static readonly (string Container, string Options)[] Layouts =
    [
        ("mp4", "-i clip -movflags faststart+negative_cts_offsets"),
        ("mp4", "-i clip -use_editlist 0"),
        ("mp4", "-itsoffset 0.023 -i clip -an"),
        ("mp4", "-itsoffset 1.3 -i clip"),
        ("mp4", "-ss 0.6 -i clip"),
        ("mp4", "-i clip -an -movflags dash+global_sidx+frag_keyframe"),
        ("mp4", "-i clip -movflags dash+global_sidx+frag_keyframe+skip_trailer"),
        ("mp4", "-i clip -movflags dash -frag_duration 300000"),
        ("mp4", "-i clip -movflags frag_keyframe"),
        ("mp4", "-itsoffset 9 -i clip -movflags frag_keyframe+delay_moov+frag_discont"),
        ("mkv", "-i clip"),
        ("mkv", "-itsoffset 1.3 -i clip -cluster_time_limit 200 -reserve_index_space 900"),
        ("mkv", "-i clip -live 1"),
    ];

    [Theory]
    [InlineData(H264 + " -bf 0", Traits = ["Length", "long"])]
    [InlineData(H264 + " -x264-params bframes=16:b-adapt=0:open-gop=1")]
    [InlineData(H264 + " -x264-params intra-refresh=1")]
    [InlineData(Hevc, Traits = ["Length", "long"])]
    [InlineData(Vp9)]
    public async Task Convert_Excerpt_ReturnsTheFrameOfTheWholeFile(string codec)
    {
        var (clip, differences) = (Create("mp4", codec), new List<string>());

        foreach (var (container, options) in Layouts)
            differences.AddRange(await CompareAsync($"{container} {options}", Remux(clip, container, options)));
        var silent = Remux(clip, "mp4", "-i clip -an");
        differences.AddRange(await CompareAsync("trimmed", WithEdits(silent, (1_200, 16_384))));
        differences.AddRange(await CompareAsync("spliced", WithEdits(silent, (600, 1_024), (1_200, 30_720))));

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Theory]
    [InlineData("mp4")]
    [InlineData("mkv")]
    public async Task Convert_ExcerptWithOnlyTheKeyframe_DoesNotReplaceTheFrame(string container)
    {
        var clip = Create(container, H264 + " -an");

        var outcome = await kernels.TryAsync(Cut(clip, "1.95", isKeyframe: true), "video-second=1.95");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Theory]
    [InlineData("video-second=0", "0.2")]
    [InlineData("video-second=0.7", "0.4")]
    [InlineData("video-second=1.3", "2.6")]
    [InlineData("video-second=1.3&video-keyframe=true", "2.4")]
    [InlineData("video-second=99", "3.55")]
    public async Task Convert_EditedVideo_ReturnsOnlyFramesThatArePlayed(string query, string original)
    {
        var clip = Create("mp4", H264 + " -an -bf 0 -video_track_timescale 1000");
        var edited = WithEdits(clip, (500, -1), (600, 200), (1_200, 2_400));

        ImageComparison.AssertMatches(
            GetFrame(clip, original), await kernels.RasterAsync(edited, query + "&format=png"), Tolerance.Rounding);
    }

    private async Task<List<string>> CompareAsync(string name, byte[] clip)
    {
        var differences = new List<string>();
        foreach (var (time, isKeyframe) in Times.SelectMany(time => new[] { (time, false), (time, true) }))
        {
            var query = $"video-second={time}&video-keyframe={(isKeyframe ? "true" : "false")}";
            using var whole = (await kernels.TryAsync(clip, query)).Image;
            using var part = (await kernels.TryAsync(Cut(clip, time, isKeyframe), query)).Image;
            if (whole is not { Warnings: ImageWarnings.None } || part is not { Warnings: ImageWarnings.None }
                || !whole.Bytes.Span.SequenceEqual(part.Bytes.Span))
            {
                differences.Add($"{name}, {query}: whole [{whole?.Warnings}], excerpt [{part?.Warnings}]");
            }
        }
        return differences;
    }
}
