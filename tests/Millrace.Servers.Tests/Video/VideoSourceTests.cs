using System.Net;
using System.Text.Json;
using ImageMagick;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Video;

public sealed class VideoSourceTests(VideoServer server) : IClassFixture<VideoServer>
{
    private HttpClient Client => server.Service.Client;

    [Theory]
    [InlineData("local:///clip.mov")]
    [InlineData("local:///clip.mkv")]
    [InlineData("/clip.mov")]
    [InlineData("/clip.mkv")]
    [InlineData("/clip.mov%3Fwhole")]
    public async Task ImageUrl_OfAVideo_ReturnsTheFrame(string source)
    {
        var url = source.StartsWith('/') ? server.Origin.Address + source : source;

        await AssertFrameAsync(await Client.GetByteArrayAsync($"/unsafe/vts:12.5/f:png/plain/{url}", Cancel), "0.5");
    }

    [Theory]
    [InlineData("mp4")]
    [InlineData("mkv")]
    public async Task ImageUrl_OfAVideoOf500Megabytes_ReadsLessThanTen(string container)
    {
        await server.RunFfmpegAsync($"-stream_loop 254 -i short.mov -c copy large.{container}");
        var file = new FileInfo(Path.Combine(server.Files.Path, "large." + container));
        var before = server.Origin.BytesRead;

        var image = await Client.GetByteArrayAsync(
            $"/unsafe/vts:401.5/f:png/plain/{server.Origin.Address}/{file.Name}", Cancel);

        TestContext.Current.TestOutputHelper!.WriteLine($"{server.Origin.BytesRead - before} of {file.Length} bytes");
        Assert.InRange(file.Length, 500_000_000, 600_000_000);
        Assert.InRange(server.Origin.BytesRead - before, 1_000_000, 10_000_000);
        file.Delete();
        await AssertFrameAsync(image, "1.5");
    }

    [Theory]
    [InlineData("-i clip.mov -c copy", "named.MP4", "bytes=0-65535", 0)]
    [InlineData("-i clip.mov -c copy -f mp4", "unnamed", "", 1)]
    [InlineData("-i short.mov -frames:v 1 -s 32x18 -an", "tiny.mp4", "bytes=0-65535", 1)]
    [InlineData("-i short.mov -t 1 -f gif", "animation.mp4", "bytes=0-65535", 1)]
    [InlineData("-i short.mov -frames:v 1", "photo.jpg", "", 1)]
    public async Task ImageUrl_OfAFileNamedLikeAVideo_StartsWithARange(
        string recipe, string name, string firstRange, int wholeRequests)
    {
        await server.RunFfmpegAsync($"{recipe} {name}");

        await Client.GetByteArrayAsync($"/unsafe/vts:1/f:png/plain/{server.Origin.Address}/{name}%3Fv=1.2", Cancel);

        var ranges = server.Origin.Requests.Where(one => one.Path == "/" + name).Select(one => one.Range).ToList();
        Assert.Equal((firstRange, wholeRequests), (ranges[0], ranges.Count(range => range.Length == 0)));
    }

    [Fact]
    public async Task ImageUrl_ForSeveralTimes_CachesEach()
    {
        string[] urls =
            [.. ((int[])[3, 9, 3, 9]).Select(at => $"/unsafe/vts:{at}/plain/{server.Origin.Address}/clip.mov")];
        foreach (var url in urls[..2]) await Client.GetByteArrayAsync(url, Cancel);

        foreach (var url in urls[2..])
        {
            using var response = await Client.GetAsync(url, Cancel);
            Assert.Contains("hit", response.Headers.GetValues("Cache-Status").Single(), StringComparison.Ordinal);
        }
    }

    // The files have the same ETag, length and first bytes.
    [Fact]
    public async Task ImageUrl_WhenARedirectChanges_ConvertsAgainOnlyForAnotherVideo()
    {
        await server.RunFfmpegAsync("-i clip.mov -c copy -metadata title=a a.mov -c copy -metadata title=b b.mov");
        List<string> statuses = [];

        foreach (var target in (string[])["/a.mov", "/a.mov?signature=2", "/b.mov"])
        {
            server.Origin.Latest = target;
            using var response = await Client.GetAsync($"/unsafe/vts:3/plain/{server.Origin.Address}/latest", Cancel);
            statuses.Add(response.Headers.GetValues("Cache-Status").Single());
        }

        Assert.Equal(["Millrace; fwd=miss", "Millrace; fwd=stale; fwd-status=304", "Millrace; fwd=stale"], statuses);
    }

    // The ranges of two files with the same ETag must not be joined.
    [Fact]
    public async Task ImageUrl_OfAVideoBehindARedirect_ReadsAllRangesFromOneTarget()
    {
        server.Origin.Latest = "/clip.mov";
        server.Origin.Requests.Clear();

        var image = await Client.GetByteArrayAsync(
            $"/unsafe/vts:12.5/f:png/plain/{server.Origin.Address}/latest%3Fonce", Cancel);

        await AssertFrameAsync(image, "0.5");
        Assert.Single(server.Origin.Requests, request => request.Path == "/latest");
        Assert.InRange(server.Origin.Requests.Count(request => request.Path == "/clip.mov"), 2, 99);
    }

    [Fact]
    public async Task ImageUrl_OfAVideoThatNeedsTheCookieOfItsRedirect_ReturnsTheFrame()
    {
        server.Origin.Latest = "/clip.mov?cookie";

        var image = await Client.GetByteArrayAsync(
            $"/unsafe/vts:12.5/f:png/plain/{server.Origin.Address}/latest%3Fcookie", Cancel);

        await AssertFrameAsync(image, "0.5");
    }

    [Theory]
    [InlineData("msfs:80000/vts:5.9", "", HttpStatusCode.UnprocessableEntity)]
    [InlineData("msfs:1000000/vts:5.9/vtk:1", "%3Fwhole", HttpStatusCode.UnprocessableEntity)]
    [InlineData("msfs:1000000/vts:5.5/vtk:1", "", HttpStatusCode.OK)]
    [InlineData("vts:7", "%3Fchanging", HttpStatusCode.BadGateway)]
    public async Task ImageUrl_WithABudgetOrAnUnsuitableOrigin_HasTheRightStatus(
        string options, string query, HttpStatusCode expected)
    {
        using var response =
            await Client.GetAsync($"/unsafe/{options}/plain/{server.Origin.Address}/clip.mov{query}", Cancel);

        Assert.Equal(expected, response.StatusCode);
    }

    [Theory]
    [InlineData("clip.mov")]
    [InlineData("clip.mkv")]
    public async Task ImageUrl_OfAFrameBeyondTheBudget_IsRejectedUnlessAKeyframeIsRequested(string name)
    {
        var rest = $"msfs:1000000/vts:5.9/f:png/plain/local:///{name}";

        using var exact = await Client.GetAsync("/unsafe/" + rest, Cancel);
        using var response = await Client.GetAsync("/unsafe/vtk:1/" + rest, Cancel);

        Assert.Equal(HttpStatusCode.UnprocessableEntity, exact.StatusCode);
        await AssertFrameAsync(await response.Content.ReadAsByteArrayAsync(Cancel), "0");
    }

    // The first frame of a recording that starts within an intra refresh appears much later than its index says.
    [Fact]
    public async Task ImageUrl_WhenTheExcerptFails_ReadsMore()
    {
        await server.RunFfmpegAsync(
            "-f lavfi -i testsrc2=320x96:d=5 -c:v libx264 -preset ultrafast -g 25 -b:v 8M -maxrate 8M -bufsize 2M "
            + "-x264-params nal-hrd=cbr:intra-refresh=1 refresh.mkv");
        await server.RunFfmpegAsync("-i refresh.mkv -ss 1 -c copy joined.mp4");
        using var body = new ByteArrayContent(Read("joined.mp4"));
        using var upload = await Client.PostAsync("/v1/images:convert?video-second=0&format=png", body, Cancel);
        using var expected = new MagickImage(await upload.Content.ReadAsByteArrayAsync(Cancel));

        foreach (var limit in (string[])["", "/msfs:3000000"])
        {
            using var actual = new MagickImage(
                await Client.GetByteArrayAsync($"/unsafe{limit}/vts:0/f:png/plain/local:///joined.mp4", Cancel));
            Assert.Equal(expected.Signature, actual.Signature);
        }
    }

    [Fact]
    public async Task ImageUrl_OfAnUnusableVideo_GivesAdviceForVideos()
    {
        await server.RunFfmpegAsync("-i short.mov -frames:v 1 -c:v qtrle other.mov");

        using var codec = await Client.GetAsync("/unsafe/plain/local:///other.mov", Cancel);
        using var size =
            await Client.GetAsync($"/unsafe/msfs:900000/plain/{server.Origin.Address}/clip.mov%3Fwhole", Cancel);

        Assert.Matches("qtrle(?!.*PNG)", await codec.Content.ReadAsStringAsync(Cancel));
        Assert.Contains("Range", await size.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ImageUrl_WithRaw_ReturnsTheWholeFile()
    {
        const string Raw = "/raw:1/plain/local:///clip.mov";
        var url = "/" + Millrace.Urls.Signing.UrlSignature.Sign(Raw, new("test", "ab", "cd")) + Raw;

        Assert.Equal(Read("clip.mov"), await Client.GetByteArrayAsync(url, Cancel));
    }

    [Fact]
    public async Task InfoUrl_OfAVideo_DescribesTheWholeFileWithoutItsLocation()
    {
        var info = await Client.GetFromJsonAsync<JsonElement>("/info/unsafe/plain/local:///clip.mov", Cancel);
        var brief = await Client.GetStringAsync("/info/unsafe/vm:0/plain/local:///clip.mov", Cancel);

        Assert.Equal(
            ("mov", 320, Read("clip.mov").Length),
            (info.GetProperty("format").GetString(), info.GetProperty("width").GetInt32(),
                info.GetProperty("size").GetInt32()));
        Assert.Equal("h264", info.GetProperty("video_streams")[0].GetProperty("codec").GetString());
        Assert.Equal("qt  ", info.GetProperty("video_meta").GetProperty("major_brand").GetString());
        Assert.DoesNotContain("46.48", info.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("video_", brief, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Upload_OfAVideo_ReturnsTheFrame()
    {
        using var body = new ByteArrayContent(Read("short.mov")) { Headers = { ContentType = new("video/quicktime") } };

        using var response = await Client.PostAsync("/v1/images:convert?video-second=0.5&format=png", body, Cancel);

        await AssertFrameAsync(await response.Content.ReadAsByteArrayAsync(Cancel), "0.5");
    }

    [Fact]
    public async Task NamedSource_OfAVideoAboveTheSizeLimit_ReturnsTheFrameAndTheInfo()
    {
        const string Source = "source=local:///long.mov";
        await server.RunFfmpegAsync("-stream_loop 20 -i short.mov -c copy long.mov");

        var frame =
            await Client.GetByteArrayAsync($"/v1/sources:convert?{Source}&video-second=38.5&format=png", Cancel);
        var info = await Client.GetFromJsonAsync<JsonElement>($"/v1/sources:info?{Source}", Cancel);
        using var hashed = await Client.GetAsync($"/v1/sources:info?{Source}&calc_hashsums=md5", Cancel);

        await AssertFrameAsync(frame, "0.5");
        Assert.Equal(Read("long.mov").Length, info.GetProperty("size").GetInt32());
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, hashed.StatusCode);
    }

    [Fact]
    public async Task Job_WithSeveralTimes_ReturnsEachFrame()
    {
        var job = new
        {
            source = "local:///clip.mov",
            transforms = new { early = "video-second=2.5&format=png", late = "video-second=17.5&format=png" },
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs") { Content = JsonContent.Create(job) };
        request.Headers.Add("Prefer", "wait=20");

        using var response = await Client.SendAsync(request, Cancel);

        var id = (await response.Content.ReadFromJsonAsync<JsonElement>(Cancel)).GetProperty("id").GetString();
        await AssertFrameAsync(await Client.GetByteArrayAsync($"/v1/jobs/{id}/result/early", Cancel), "0.5");
        await AssertFrameAsync(await Client.GetByteArrayAsync($"/v1/jobs/{id}/result/late", Cancel), "1.5");
    }

    [Fact]
    public async Task Serve_ByDefault_RejectsVideo()
    {
        await using var plain = await Service.StartAsync();

        Assert.Equal((415, "unsupported-format"), await plain.GetProblemAsync(Read("short.mov")));
        Assert.DoesNotContain("webm", await GetInputFormatsAsync(plain.Client));
        Assert.Contains("webm", await GetInputFormatsAsync(Client));
    }

    // An edge lists the formats of its connected workers, and a worker connects for its first conversion.
    private static async Task<string[]> GetInputFormatsAsync(HttpClient client)
    {
        using var image = new MagickImage(MagickColors.Red, 8, 8);
        using var content = new ByteArrayContent(image.ToByteArray(MagickFormat.Png));
        using var response = await client.PostAsync("/v1/images:convert?width=4", content, Cancel);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var info = await client.GetFromJsonAsync<JsonElement>("/v1/service", Cancel);
        return info.GetProperty("formats").GetProperty("read").Deserialize<string[]>()!;
    }

    private byte[] Read(string name) => File.ReadAllBytes(Path.Combine(server.Files.Path, name));

    // The longer clips repeat the short one, whose frames have different noise.
    private async Task AssertFrameAsync(byte[] png, string second)
    {
        await server.RunFfmpegAsync(
            $"-i short.mov -ss {second} -frames:v 1 -sws_flags bicubic+full_chroma_int+accurate_rnd frame.png");
        using var expected = new MagickImage(Read("frame.png"));
        using var actual = new MagickImage(png);
        Assert.InRange(expected.Compare(actual, ErrorMetric.MeanAbsolute), 0, 0.005);
    }
}
