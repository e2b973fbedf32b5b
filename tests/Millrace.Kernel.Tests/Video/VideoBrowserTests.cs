using Millrace.Imaging.Formats.Probing;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Samples.Clips;

namespace Millrace.Kernel.Tests.Video;

/// <summary>Compares stills with the first frame that Chromium shows.</summary>
[Trait("Suite", "engines")]
public sealed class VideoBrowserTests(VideoKernels kernels) : IClassFixture<VideoKernels>
{
    private const int Side = 32;
    private const string Vp8 = "-c:v libvpx -auto-alt-ref 0";
    private const string Bt601 = ",setparams=range=tv:color_primaries=bt709:color_trc=bt709:colorspace=smpte170m";

    // Each corner has another color, and the last one is transparent. Chromium approximates strong blues and yellows.
    private const string Corners = "color=s=96x64:d=0.08,format=gbrap,"
        + "geq=r='30+170*gte(X,48)':g='180-140*gte(Y,32)':b=110:a='255-255*gte(X,48)*gte(Y,32)'";

    private static readonly (int X, int Y)[] Points = [(8, 8), (24, 8), (8, 24), (24, 24)];

    [Fact]
    public async Task Convert_Video_LooksAsInChromium()
    {
        List<(string Name, byte[] Clip)> clips = [.. CreateColors(), .. CreateContainers()];

        var page = Show(clips.Select(each => each.Clip));

        await Assert.AllAsync(clips.Select(each => each.Name).Index(), async row =>
        {
            var clip = clips[row.Index].Clip;
            var still = await kernels.RasterAsync(clip, "video-second=0&format=png&background=fff");
            Assert.Equal(still.Width, HeaderProbe.Read(clip).Value!.Width);
            foreach (var (x, y) in Points)
            {
                ColorAssert.Near(
                    page[(row.Index * Side) + x, y], still[x * still.Width / Side, y * still.Height / Side], 5);
            }
        });
    }

    private static IEnumerable<(string, byte[])> CreateColors()
    {
        (string Container, string Codec, string Filters)[] recipes =
        [
            ("mp4", H264, "scale=1280:718,setsar=1,format=yuv420p"),
            ("mp4", H264, "scale=64:400,setsar=1/2,format=yuv420p"),
            ("mkv", H264, "scale=-2:720,format=yuv420p"),
            ("mp4", H264, "scale=-2:720,format=yuvj420p"),
            ("mp4", H264, "scale=-2:720,format=yuv420p" + Bt601),
            ("mp4", Av1, "scale=-2:720,format=yuv420p"),
            ("webm", Vp9, "scale=-2:720,format=yuv420p"),
            ("webm", Vp8, "scale=-2:720,format=yuv420p"),
            ("webm", Vp8, "scale=-2:720,format=yuv420p" + Bt601),
            ("webm", Vp8, "format=yuva420p"),
            ("webm", Vp9, "format=yuva420p"),
        ];
        return recipes.Select(each => ($"{each}", Draw(Corners, each.Container, $"{each.Codec} -vf {each.Filters}")));
    }

    private static IEnumerable<(string, byte[])> CreateContainers()
    {
        const string Codec = H264 + " -pix_fmt yuv420p";
        const string Tracks = " -map 0 -map 0 -filter:v:0 negate,scale=48:64 -disposition:0 0 -disposition:1 default";
        var mp4 = Draw(Corners, "mp4", Codec);
        var mkv = Draw(Corners, "mkv", $"{H264} -vf format=yuv420p{Bt601} -write_crc32 0");
        yield return ("unknown brand", [.. mp4[..8], .. "FACE"u8, .. mp4[12..]]);
        yield return ("no brand", [.. mp4[..4], .. "free"u8, .. mp4[8..]]);
        yield return ("second track of MP4", Draw(Corners, "mp4", Codec + Tracks));
        yield return ("cover of Matroska", Draw(Corners, "mkv", Codec + Tracks + " -c:v:0 mjpeg -pix_fmt:0 yuvj420p"));
        yield return ("movie matrix", WithMatrix(mp4, 0, 1, -1, 0, isMovie: true));
        yield return ("both matrices", WithMatrix(WithMatrix(mp4, -1, 0, 0, 1), 0, 1, -1, 0, isMovie: true));
        foreach (var (yaw, roll) in ((int, int)[])[(0, 90), (180, 0), (180, 90), (-180, -90), (180, 180), (40, 90)])
            yield return ($"yaw {yaw}, roll {roll}", WithPose(mkv, yaw, roll));
    }

    // A video delays the load event until its first frame is decoded, but not until that frame is painted.
    private static Raster Show(IEnumerable<byte[]> clips) => Browser.TakeScreenshot(
        $"""
        <body style="margin:0;background:#fff"><canvas id="sheet" width="1000"></canvas>
        <script>onload = () => document.querySelectorAll("video").forEach(
          (video, index) => sheet.getContext("2d").drawImage(video, index * {Side}, 0, {Side}, {Side}));</script>
        """
        + string.Concat(clips.Select(clip =>
            $"<video preload='auto' width='9' src='data:video/mp4;base64,{Convert.ToBase64String(clip)}'></video>")),
        1000, 400);
}
