using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class ImageUrlReaderTests
{
    private const string Photo = "/plain/https://example.com/a.jpg";

    // As in imgproxy, URLs keep the copyright and strip other metadata by default.
    private const string DefaultMetadata = "metadata=copyright";

    [Theory]
    [InlineData("/s/rs:fill:300:200/plain/https://example.com/a.jpg", "width=300&height=200&fit=cover")]
    [InlineData("/s/c_obj:1.5:face/op:prop" + Photo, "face-crop=1.5&face-position=proportional")]
    [InlineData("/s/c:9:9:obj/op:no:0:0.1" + Photo, "crop=9,9&gravity=face&face-position=north,0,10%25")]
    [InlineData("/s/op:fp:0.3:0.3" + Photo, "")]
    [InlineData("/s/wm:1:ch:5:5" + Photo, "watermark=upload&watermark-size=own&watermark-tiles=5,5,chessboard")]
    [InlineData("/s/resize:fit:300/plain/https://example.com/a.jpg", "width=300")]
    [InlineData("/s/rs:force:300:200:1/plain/https://example.com/a.jpg", "width=300&height=200&fit=fill&enlarge=true")]
    [InlineData("/s/s:300:200:0:1/plain/https://example.com/a.jpg", "width=300&height=200&fit=contain")]
    [InlineData("/s/w:300/h:200/rt:fill/g:noea/plain/https://example.com/a.jpg",
        "width=300&height=200&fit=cover&gravity=north-east")]
    [InlineData("/s/w:30/w:300/plain/https://example.com/a.jpg", "width=300")]
    [InlineData("/s/s:300:200/s::100/plain/https://example.com/a.jpg", "width=300&height=100")]
    [InlineData("/s/w:100/dpr:1.5/pd:10:5/plain/https://example.com/a.jpg", "width=100&density=1.5&padding=10%2C5")]
    [InlineData("/s/w:15/dpr:2/plain/https://example.com/a.jpg", "width=30")]
    [InlineData("/s/w:15/dpr:1.5/plain/https://example.com/a.jpg", "width=15&density=1.5")]
    [InlineData("/s/rs:fill-down:300:200/plain/https://example.com/a.jpg", "width=300&height=200&fit=cover-down")]
    [InlineData("/s/rs:auto:300:200/plain/https://example.com/a.jpg", "width=300&height=200&fit=auto")]
    [InlineData("/s/rs:force:300/plain/https://example.com/a.jpg", "width=300&fit=stretch")]
    [InlineData("/s/mw:30/mh:20/z:1.5/plain/https://example.com/a.jpg", "min-width=30&min-height=20&zoom=1.5")]
    [InlineData("/s/z:1.5:0.25/plain/https://example.com/a.jpg", "zoom=1.5,0.25")]
    [InlineData("/s/s:30:20/exar:1:so:0:-0.1/plain/https://example.com/a.jpg",
        "width=30&height=20&extend-ratio=true&extend-gravity=south,0,-10%25")]
    [InlineData("/s/rs:fill:30:20/g:noea:5:0.1/plain/https://example.com/a.jpg",
        "width=30&height=20&fit=cover&gravity=north-east,5,10%25")]
    [InlineData("/s/rs:fill:30:20:0:1:we/c:9:9:so/g:noea/plain/https://example.com/a.jpg",
        "width=30&height=20&fit=cover&extend=1&crop=9,9&crop-gravity=south&gravity=north-east&extend-gravity=west")]
    [InlineData("/s/pd:1::3/plain/https://example.com/a.jpg", "padding=1%2C1%2C3%2C1")]
    [InlineData("/s/rs:fill:30:20/g:fp:0.25:0.7/plain/https://example.com/a.jpg",
        "width=30&height=20&fit=cover&gravity=25%25%2C70%25")]
    [InlineData("/s/c:0.5:100:so/plain/https://example.com/a.jpg", "crop=50%25%2C100&gravity=south")]
    [InlineData("/s/c:0:100/g:sm/plain/https://example.com/a.jpg", "crop=100%25%2C100&gravity=smart")]
    [InlineData("/s/t:12/rot:-90/fl:1/plain/https://example.com/a.jpg",
        "rotate=270&flip=horizontal&trim=12&trim-denoise=true&trim-animations=0")]
    [InlineData("/s/t:12:fff:1:t/plain/https://example.com/a.jpg",
        "trim=12&trim-color=fff&trim-equal=both&trim-denoise=true&trim-animations=false")]
    [InlineData("/s/t:12:ff00ff::1/plain/https://example.com/a.jpg",
        "trim=12&trim-color=transparent&trim-equal=vertical&trim-denoise=true&trim-animations=false")]
    [InlineData("/s/c:30:20/car:1.5:1/plain/https://example.com/a.jpg", "crop=30,20&crop-ratio=1.5,grow")]
    [InlineData("/s/car:1.5/mrd:500/plain/https://example.com/a.jpg", "side-limit=500")]
    [InlineData("/s/ar:0/bg:255:0:16/plain/https://example.com/a.jpg", "auto-orient=false&background=ff0010")]
    [InlineData("/s/bg:f0a/plain/https://example.com/a.jpg", "background=ff00aa")]
    [InlineData("/s/bg:f0a/bg:/plain/https://example.com/a.jpg", "")]
    [InlineData("/s/bl:1.25/sh:0.5/pix:9/plain/https://example.com/a.jpg", "blur=1.25&sharpen=0.5&pixelate=9")]
    [InlineData("/s/bl:0.2/sh:0.2/pbl:0.1/plain/https://example.com/a.jpg", "")]
    [InlineData("/s/t:0/plain/https://example.com/a.jpg", "trim=0&trim-denoise=true&trim-animations=false")]
    [InlineData("/s/t:10.5/plain/https://example.com/a.jpg", "trim=10&trim-denoise=true&trim-animations=false")]
    public void Read_WithGeometryOptions_MatchesApiTransform(string target, string query)
    {
        var all = query.Contains("metadata", StringComparison.Ordinal) ? query : $"{query}&{DefaultMetadata}";

        Assert.Equal(TransformParser.Parse(all).Value!.Transform.WithUrlCentering(), Read(target).Transform);
    }

    [Theory]
    [InlineData("/s/a:-20:1.5:2/sa:0.5/plain/https://example.com/a.jpg", "brightness=-20&contrast=1.5&saturation=0.5")]
    [InlineData("/s/mc:0.5/dt:1::fc0/plain/https://example.com/a.jpg", "monochrome=0.5,b3b3b3&duotone=1,000,fc0")]
    [InlineData("/s/mc:1/mc:0/col:0.5:f00:1/plain/https://example.com/a.jpg", "colorize=0.5,f00,keep-alpha")]
    [InlineData("/s/gr:1/plain/https://example.com/a.jpg", "gradient=1,000000,down,0,1")]
    [InlineData("/s/gr:0.5:f00:left:0.2:0.8/plain/https://example.com/a.jpg", "gradient=0.5,f00,left,0.2,0.8")]
    [InlineData("/s/gr:1::45/plain/https://example.com/a.jpg", "gradient=1,000000,45,0,1")]
    [InlineData("/s/ush:auto/sh:0/plain/https://example.com/a.jpg", "unsharp=1,24")]
    [InlineData("/s/ush:always:0.5:12/plain/https://example.com/a.jpg", "unsharp=0.5,12,always")]
    [InlineData("/s/ush:always/ush:none/plain/https://example.com/a.jpg", "")]
    [InlineData("/s/ba:5:0:0.1:0.5:0.25:0.5:0.5:1:1/plain/https://example.com/a.jpg",
        "blur-areas=5,0,0.1,0.5,0.25,0.5,0.5,1,1")]
    [InlineData("/s/ba:0:0:0:1:1/plain/https://example.com/a.jpg", "")]
    [InlineData("/s/pbl:10/plain/https://example.com/a.jpg", "progressive-blur=10,down,0,1")]
    [InlineData("/s/pbl:10:-90:0.2:0.8/plain/https://example.com/a.jpg", "progressive-blur=10,right,0.2,0.8")]
    [InlineData("/s/ph:1/plain/https://example.com/a.jpg", "hdr=keep&depth=keep")]
    [InlineData("/s/ra:linear/w:300/plain/https://example.com/a.jpg", "width=300&resampling=linear")]
    [InlineData("/s/pg:2/pgs:3/eth:1/plain/https://example.com/a.jpg", "page=2&pages=3&thumbnail=true")]
    [InlineData("/s/aq:dssim/plain/https://example.com/a.jpg", "auto-quality=dssim,0.02")]
    [InlineData("/s/aq:dssim:0.03:60:90:0.002/plain/https://example.com/a.jpg", "auto-quality=dssim,0.03,60,90,0.002")]
    [InlineData("/s/aq:size:5000::80/plain/https://example.com/a.jpg", "auto-quality=size,5000,,80")]
    [InlineData("/s/aq:dssim/aq:none/plain/https://example.com/a.jpg", "")]
    [InlineData("/s/wm:0.5:soea:10:0.1:0.2/plain/https://example.com/a.jpg", "watermark=upload&watermark-opacity=50"
        + "&watermark-gravity=south-east,10,10%25&watermark-size=20%25,20%25")]
    [InlineData("/s/wm:1:re:10:-5/wms:100/wmr:-90/wmsh:2/plain/https://example.com/a.jpg", "watermark=upload"
        + "&watermark-tiles=10,0&watermark-size=100,0&watermark-rotate=270&watermark-shadow=2")]
    [InlineData("/s/wm:1/plain/https://example.com/a.jpg", "watermark=upload&watermark-size=own")]
    [InlineData("/s/q:70/f:webp/plain/https://example.com/a.jpg", "format=webp&quality=70")]
    [InlineData("/s/mb:5000/dpi:300/plain/https://example.com/a.jpg", "max-bytes=5000&dpi=300")]
    [InlineData("/s/f:webp/plain/https://example.com/a.jpg@png", "format=png")]
    [InlineData("/s/sm:0/scp:f/plain/https://example.com/a.jpg", "metadata=keep&color=keep")]
    [InlineData("/s/sm:1/kcr:0/plain/https://example.com/a.jpg", "metadata=strip")]
    public void Read_WithFilterAndOutputOptions_MatchesApiTransform(string target, string query) =>
        Read_WithGeometryOptions_MatchesApiTransform(target, query);

    [Fact]
    public void Read_WithResponseOptions_ParsesEachOption()
    {
        var url = Read("/s/cb:v1/exp:1700000000/fn:my%20photo/att:1/bc:t/ct:a:b%2Fc/skp:gif:webp"
            + "/raw:1/fq:webp:60:avif:40/fiu:aHR0cHM6Ly9hL2I" + Photo);

        Assert.Equal(DateTimeOffset.FromUnixTimeSeconds(1_700_000_000), url.ExpiresAt);
        Assert.Equal("my photo", url.FileName);
        Assert.True(url is { IsAttachment: true, BypassesCache: true, IsRaw: true });
        Assert.Equal(["a", "b/c"], url.CacheTags);
        Assert.Equal([ImageFormat.Gif, ImageFormat.Webp], url.SkipFormats);
        Assert.Equal("https://a/b", url.FallbackSource);
        Assert.Equal(60, url.GetTransformFor(ImageFormat.Webp).Quality);
        Assert.Null(url.GetTransformFor(ImageFormat.Jpeg).Quality);
        Assert.Equal("photo", Read("/s/fn:cGhvdG8:1" + Photo).FileName);
    }

    [Theory]
    [InlineData("/s/w:5/plain/https://example.com/a.jpg?x=1", "https://example.com/a.jpg")]
    [InlineData("/s/plain/https://example.com/a%20b%3Fx=1%40.jpg@", "https://example.com/a b?x=1@.jpg")]
    [InlineData("/s/plain/https:/example.com/a.jpg", "https://example.com/a.jpg")]
    [InlineData("/s/plain/local:/a/b.jpg", "local:///a/b.jpg")]
    [InlineData("/s/plain/local:///a/b.jpg", "local:///a/b.jpg")]
    [InlineData("/s/plain/original:/a/b.jpg", "original:///a/b.jpg")]
    [InlineData("/s/plain/s3:/bucket/a:/b.jpg", "s3://bucket/a:/b.jpg")]
    [InlineData("/s/aHR0cDovL2V4YW1w/bGUuY29tL2ltYWdl/cy9jdXJpb3NpdHku/anBn.png",
        "http://example.com/images/curiosity.jpg")]
    [InlineData("/s/aHR0cHM6Ly9hL2I==", "https://a/b")]
    [InlineData("/s/aHR0cHM6Ly9hL2I.", "https://a/b")]
    [InlineData("/s/aHR0cHM6Ly9hL2K", "https://a/b")]
    public void Read_WithAnySourceEncoding_DecodesSource(string target, string source) =>
        Assert.Equal(source, Read(target).Source);

    [Fact]
    public void Read_WhenProxyAlteredPath_RestoresSignedPath()
    {
        const string Target = "/img/s%3A/rs%3Afill%3A300:200/plain/https:/example.com/a%3Ab.jpg?v=2";

        var path = SignedPath.Read(Target, "/img")!.Value;

        Assert.Equal("s%3A", path.Signature.ToString());
        Assert.Equal("/rs:fill:300:200/plain/https://example.com/a%3Ab.jpg", path.Path);
    }

    [Theory]
    [InlineData("/", "path", "/")]
    [InlineData("/s", "path", "/s")]
    [InlineData("/s/", "path", "/s/")]
    [InlineData("//w:5/plain/https://a/b", "path", "//w:5/plain/https://a/b")]
    [InlineData("/s/w:5", "source", "")]
    [InlineData("/s/w:5/plain/", "source", "plain/")]
    [InlineData("/s/w:5/plain/https://a/b@png@jpg", "source", "plain/https://a/b@png@jpg")]
    [InlineData("/s/w:5/plain/https://a/%zz", "source", "plain/https://a/%zz")]
    [InlineData("/s/w:5/plain/https://a/%ff", "source", "plain/https://a/%ff")]
    [InlineData("/s/w:5/plain/https://a/%0d%0a", "source", "https://a/\r\n")]
    [InlineData("/s/w:5/plain/a.jpg", "source", "a.jpg")]
    [InlineData("/s/w:5/aHR0cHM6Ly9hL2I.png.jpg", "source", "aHR0cHM6Ly9hL2I.png.jpg")]
    [InlineData("/s/w:5/aHR0c*", "source", "aHR0c*")]
    [InlineData("/s/w:5/plain/https://a/b@psd", "format", "psd")]
    [InlineData("/s/width:-1/plain/https://a/b", "width", "-1")]
    [InlineData("/s/w:/plain/https://a/b", "w", "")]
    [InlineData("/s/w:5:5/plain/https://a/b", "w", "5:5")]
    [InlineData("/s/w:1.5/plain/https://a/b", "w", "1.5")]
    [InlineData("/s/q:101/plain/https://a/b", "q", "101")]
    [InlineData("/s/rs:wide:5:5/plain/https://a/b", "rs", "wide:5:5")]
    [InlineData("/s/ex:1:sm/plain/https://a/b", "ex", "1:sm")]
    [InlineData("/s/g:fp:0.5/plain/https://a/b", "g", "fp:0.5")]
    [InlineData("/s/g:fp:0.5:NaN/plain/https://a/b", "g", "fp:0.5:NaN")]
    [InlineData("/s/rot:left/plain/https://a/b", "rot", "left")]
    [InlineData("/s/exp:x/plain/https://a/b", "exp", "x")]
    [InlineData("/s/W:5/plain/https://a/b", "W", "5")]
    [InlineData("/s/pr:none/plain/https://a/b", "preset", "none")]
    [InlineData("/s/dd:1/plain/https://a/b", "dd", "1")]
    [InlineData("/s/br:256/plain/https://a/b", "br", "256")]
    [InlineData("/s/co:NaN/plain/https://a/b", "co", "NaN")]
    [InlineData("/s/mc:2/plain/https://a/b", "mc", "2")]
    [InlineData("/s/dt:1:red/plain/https://a/b", "dt", "1:red")]
    [InlineData("/s/col:1:fffffff/plain/https://a/b", "col", "1:fffffff")]
    [InlineData("/s/gr:1::up:0.5:0.5/plain/https://a/b", "gr", "1::up:0.5:0.5")]
    [InlineData("/s/ush:auto:0/plain/https://a/b", "ush", "auto:0")]
    [InlineData("/s/ba:5:0:0:2:1/plain/https://a/b", "ba", "5:0:0:2:1")]
    [InlineData("/s/pbl:5:sideways/plain/https://a/b", "pbl", "5:sideways")]
    [InlineData("/s/ra:best/plain/https://a/b", "ra", "best")]
    [InlineData("/s/pg:-1/plain/https://a/b", "pg", "-1")]
    [InlineData("/s/pgs:0/plain/https://a/b", "pgs", "0")]
    [InlineData("/s/mb:-1/plain/https://a/b", "mb", "-1")]
    [InlineData("/s/dpi:1e9/plain/https://a/b", "dpi", "1e9")]
    [InlineData("/s/c_obj:1:cat/plain/https://a/b", "c_obj", "1:cat")]
    [InlineData("/s/aq:ml:0.02/plain/https://a/b", "aq", "ml:0.02")]
    [InlineData("/s/aq:size/plain/https://a/b", "aq", "size")]
    [InlineData("/s/aq:dssim:0.02:80:70/plain/https://a/b", "aq", "dssim:0.02:80:70")]
    [InlineData("/s/jpgo:1:1:1:1:1:9/plain/https://a/b", "jpgo", "1:1:1:1:1:9")]
    [InlineData("/s/pngo:1:1:1/plain/https://a/b", "pngo", "1:1:1")]
    [InlineData("/s/webpo:lossles/plain/https://a/b", "webpo", "lossles")]
    [InlineData("/s/avifo:444/plain/https://a/b", "avifo", "444")]
    [InlineData("/s/wm:2/plain/https://a/b", "wm", "2")]
    [InlineData("/s/wm:1:sm/plain/https://a/b", "wm", "1:sm")]
    [InlineData("/s/wmt:AAA/plain/https://a/b", "wmt", "AAA")]
    [InlineData("/s/wms:x/plain/https://a/b", "wms", "x")]
    [InlineData("/s/wmr:45.5/plain/https://a/b", "wmr", "45.5")]
    [InlineData("/s/cap:YQ:0/plain/https://a/b", "cap", "YQ:0")]
    [InlineData("/s/cap:YQ:300:901/plain/https://a/b", "cap", "YQ:300:901")]
    [InlineData("/s/cap:YQ:300:20:fff:sm/plain/https://a/b", "cap", "YQ:300:20:fff:sm")]
    [InlineData("/s/wmsh:-1/plain/https://a/b", "wmsh", "-1")]
    [InlineData("/s/hs:sha256:ab/plain/https://a/b", "hs", "sha256:ab")]
    public void Read_WithInvalidPart_ReportsOptionAndValue(string target, string option, string value)
    {
        var refusal = ImageUrlReader.Read(target, ImageUrlRules.Default).Error!;

        Assert.Equal((option, value), (refusal.Option, refusal.Value));
        Assert.Contains(option, refusal.ToString(), StringComparison.Ordinal);
        Assert.NotEmpty(refusal.Allowed);
    }

    [Fact]
    public void Read_WhenTargetIsTooLong_IsRejected()
    {
        var target = "/s" + Photo.PadRight(ImageUrlReader.LengthMax - 2, 'a');

        Assert.Null(ImageUrlReader.Read(target, ImageUrlRules.Default).Error);
        Assert.Equal("path", ImageUrlReader.Read(target + "a", ImageUrlRules.Default).Error!.Option);
    }

    [Fact]
    public void Read_WithAtSignInSource_SuggestsEncoding()
    {
        var refusal = ImageUrlReader.Read("/s/plain/local:///photo@2x.jpg", ImageUrlRules.Default).Error!;

        Assert.Equal(("format", "2x.jpg"), (refusal.Option, refusal.Value));
        Assert.Contains("%40", refusal.Allowed, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_WithInvalidSource_DoesNotRevealBaseUrl()
    {
        var rules = new ImageUrlRules { BaseUrl = "https://inside.example/" };

        var refusal = ImageUrlReader.Read("/s/plain/a%01", rules).Error!;

        Assert.Equal(("source", "a\u0001"), (refusal.Option, refusal.Value));
    }

    private static ImageUrl Read(string target, ImageUrlRules? rules = null)
    {
        var reading = ImageUrlReader.Read(target, rules ?? ImageUrlRules.Default);
        Assert.Null(reading.Error?.ToString());
        return reading.Value!;
    }
}
