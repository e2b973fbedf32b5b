using System.Text;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Urls;

public sealed class UrlCommandTests
{
    private const string Path = "/rs:fill:300:400:0/g:sm/aHR0cDovL2V4YW1w/bGUuY29tL2ltYWdl/cy9jdXJpb3NpdHku/anBn.png";
    private const string Signature = "oKfUtW34Dvo2BGQehJFR4Nr0_rIjOtdtzJ3QFsUcXH8";

    // The hexadecimal encodings of "secret" and "hello".
    private static readonly (string Name, string Value)[] Keys =
        [("IMGPROXY_KEY", "736563726574"), ("IMGPROXY_SALT", "68656c6c6f")];

    private static readonly string[] Parts =
    [
        "signature, valid", "resize: ", "gravity: ", "http://example.com/images/curiosity.jpg", "png",
        "width=300&height=400&fit=cover&gravity=smart", "fast_scaler for an opaque JPEG photo",
        "libvips encodes because Millrace's encoders write only JPEG, WebP and AVIF",
    ];

    [Theory]
    [InlineData(Path, "/" + Signature + Path)]
    [InlineData("/unsafe" + Path, "/" + Signature + Path)]
    [InlineData("https://example.com/unsafe" + Path, "https://example.com/" + Signature + Path)]
    public async Task Sign_WithAUrlOrPath_InsertsTheSignature(string url, string expected)
    {
        var (code, said, errors) = await RunAsync(Keys, "sign", url);

        Assert.True(code == 0, errors);
        Assert.Equal(expected + "\n", said);
    }

    [Fact]
    public async Task Sign_AnImageSharpUrl_TakesTheKeyInBase64AndNeedsNoBaseUrl()
    {
        var (_, said, errors) = await RunAsync(
            [], "sign", "--dialect", "imagesharp", "--key", "AQIDBAU=", "/testimage.png?width=50");

        Assert.Equal(
            "/testimage.png?width=50&hmac=54edff059ad28d0f0ec2494de1dce0e6152e8d26e53e2efb249cdae93e30acbc\n",
            said + errors);
    }

    [Fact]
    public async Task Check_WithTheDefaultsOfImgproxy_PredictsItsOutputFormat()
    {
        const string url = "/unsafe/w:100/plain/https://example.com/a.webp";

        var (_, ordinary, _) = await RunAsync([], "check", url);
        var (code, said, errors) = await RunAsync([], "check", "--imgproxy", url);

        Assert.True(code == 0, errors);
        Assert.DoesNotContain("jpeg or png or gif", ordinary, StringComparison.Ordinal);
        Assert.Contains("jpeg or png or gif", said, StringComparison.Ordinal);
        Assert.DoesNotContain("lossless", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sign_WithKeysInTheSettings_UsesThem()
    {
        using var folder = new TemporaryDirectory();
        var settings = folder.Write("settings.json", Encoding.UTF8.GetBytes("""
            { "Pictures": {
                "SigningPairs": [{ "Key": "736563726574", "Salt": "68656c6c6f" }],
                "SignatureSize": 8, "Url": { "PathPrefix": "/images" } } }
            """));

        var (code, said, errors) = await RunAsync([], "sign", Path, "--settings", settings);

        Assert.True(code == 0, errors);
        Assert.Equal($"/images/{Signature[..10]}", said[..18]);
        Assert.EndsWith(Path + "\n", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sign_WithDataAndSettings_ReadsBothLikeTheServer()
    {
        using var data = new TemporaryDirectory();
        data.Write("millrace.json", """{ "Pictures:SigningPairs:0:Salt": "68656c6c6f" }"""u8.ToArray());
        var settings = data.Write(
            "serve.json", """{ "Pictures:SigningPairs:0": { "Key": "736563726574", "Salt": "00" } }"""u8.ToArray());

        var (_, said, errors) = await RunAsync([], "sign", Path, "--data", data.Path, "--settings", settings);

        Assert.Equal($"/{Signature}{Path}\n", said + errors);
    }

    [Theory]
    [InlineData("/w:9/plain/https://a.example/img/a.jpg", 0, "width=9")]
    [InlineData("/w:9/plain/original:///a.jpg", 0, "width=9")]
    [InlineData("/w:9/plain/https://a.example/a.jpg", 1, "allowed sources")]
    [InlineData("/w:9/-/bl:2/plain/https://a.example/img/a.jpg", 1, "chained pipelines")]
    public async Task Check_WithAllowedSources_RejectsWhatTheServerRejects(string path, int exitCode, string term)
    {
        var (code, said, _) = await RunAsync(
            [("IMGPROXY_ALLOWED_SOURCES", "https://a.example/img/")], "check", "/unsafe" + path);

        Assert.Equal(exitCode, code);
        Assert.Contains(term, said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sign_WithoutAKeyOrWithAnInvalidUrl_ExplainsTheError()
    {
        var (noKey, _, how) = await RunAsync([], "sign", Path);
        var (noPicture, _, why) = await RunAsync(Keys, "sign", "/w:many/plain/https://example.com/a.jpg");

        Assert.Equal((2, 2), (noKey, noPicture));
        Assert.Contains("--key and --salt", how, StringComparison.Ordinal);
        Assert.Contains("w: 'many' is not allowed; use an integer", why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_WithAValidUrl_ExplainsEachPartWithoutRevealingSecrets()
    {
        var (code, said, errors) = await RunAsync(Keys, "check", $"https://example.com/{Signature}{Path}");

        Assert.True(code == 0, said + errors);
        foreach (var part in Parts) Assert.Contains(part, said, StringComparison.Ordinal);
        Assert.DoesNotContain(Keys[0].Value, said + errors, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(Keys[1].Value, said + errors, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Check_WithInvalidParts_NamesEachAndExitsWith1()
    {
        var (code, said, _) = await RunAsync(
            Keys, "check", "/wrong/w:many/dd:7/q:70/exp:1/plain/https://example.com/a.jpg");

        Assert.Equal(1, code);
        Assert.Contains("signature, invalid", said, StringComparison.Ordinal);
        Assert.Contains("rejected: w: 'many'", said, StringComparison.Ordinal);
        Assert.Contains("rejected: dd: '7'", said, StringComparison.Ordinal);
        Assert.Contains("quality: ", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_WithImgproxyVariables_AppliesThemToTheUrl()
    {
        var (code, said, errors) = await RunAsync(
            [
                .. Keys, ("IMGPROXY_PRESETS", "default=resizing_type:fill/enlarge:1,sharp=sharpen:0.7"),
                ("IMGPROXY_BASE_URL", "https://cdn.example.com/"), ("IMGPROXY_AUTO_WEBP", "true"),
                ("IMGPROXY_URL_REPLACEMENTS", "my://*/=photos/${1}/"), ("IMGPROXY_PATH_PREFIX", "/img"),
                ("IMGPROXY_FORMAT_QUALITY", "jpeg=70,avif=40,jxl=77"), ("IMGPROXY_STRIP_METADATA", "false"),
                ("IMGPROXY_ALLOW_SECURITY_OPTIONS", "true"),
            ],
            "check", "/img/x/pr:sharp/s:30:20/msr:5/plain/my://a/b.jpg");

        Assert.True(code == 1, errors);
        Assert.Contains("preset: sharp (sharpen:0.7)", said, StringComparison.Ordinal);
        Assert.Contains("https://cdn.example.com/photos/a/b.jpg", said, StringComparison.Ordinal);
        Assert.Contains("webp if the browser accepts it", said, StringComparison.Ordinal);
        Assert.Contains(
            "width=30&height=20&fit=cover&enlarge=true&centering=imgproxy&sharpen=0.7&format=auto&metadata=keep", said,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("jpg", "progressive=true&metadata=copyright&subsampling=off")]
    [InlineData("png", "metadata=copyright&colors=16")]
    [InlineData("webp", "lossless=true")]
    public async Task Check_WithImgproxyEncoderVariables_MapsThemToTransformParameters(string format, string asked)
    {
        var (_, said, errors) = await RunAsync(
            [
                .. Keys, ("IMGPROXY_JPEG_PROGRESSIVE", "1"), ("IMGPROXY_JPEG_NO_SUBSAMPLE", "true"),
                ("IMGPROXY_PNG_INTERLACED", "true"), ("IMGPROXY_PNG_QUANTIZE", "true"),
                ("IMGPROXY_PNG_QUANTIZATION_COLORS", "9"), ("IMGPROXY_WEBP_COMPRESSION", "lossless"),
            ],
            "check", $"/x/w:5/plain/https://example.com/a@{format}");

        Assert.Contains(asked, said, StringComparison.Ordinal);
        Assert.Empty(errors);
    }

    [Theory]
    [InlineData("IMGPROXY_SALT", "", "must have the same number of values")]
    [InlineData("IMGPROXY_TTL", "soon", "IMGPROXY_TTL: 'soon' is not a valid number")]
    [InlineData("IMGPROXY_WATERMARK_OPACITY", "2", "WatermarkOpacity: 2 is out of range")]
    [InlineData("IMGPROXY_PRESETS", "a=w:5,b=w:many", "Presets: 'b': w: 'many' is not allowed")]
    [InlineData("IMGPROXY_SOURCE_URL_ENCRYPTION_KEY", "secret", "SourceKey: The key must have 32, 48 or 64 hex")]
    public async Task Check_WithAnInvalidVariable_ReportsTheReason(string name, string value, string why)
    {
        var (code, _, errors) = await RunAsync([.. Keys, (name, value)], "check", Path);

        Assert.Equal(2, code);
        Assert.Contains(why, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("serve|--open|--urls|http://127.0.0.1:0|--data|DATA")]
    [InlineData("edge|--open|--urls|http://127.0.0.1:0|--brokers|amqp://127.0.0.1:1|--secret-file|DATA/secret")]
    public async Task Start_WithImgproxyVariables_AppliesThemAndNamesUnsupportedOnes(string arguments)
    {
        using var data = new TemporaryDirectory();
        data.Write("secret", "a-secret-of-the-whole-cluster-of-tests"u8.ToArray());
        var list = arguments.Replace("DATA", data.Path, StringComparison.Ordinal).Split('|');

        // The limit is out of range, so the startup error proves that the variable was mapped to a setting.
        var (code, _, errors) = await MillraceProcess.RunAsync(
            list, null, ("IMGPROXY_SIGNATURE_SIZE", "99"), ("IMGPROXY_USE_SWIFT", "true"),
            ("IMGPROXY_SERVICE_HOST", "10.0.0.1"));

        Assert.Equal(2, code);
        Assert.Contains("IMGPROXY_USE_SWIFT", errors, StringComparison.Ordinal);
        Assert.Contains("'99' (an IMGPROXY_* environment variable)", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("SERVICE_HOST", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ConfigShow_MasksSigningAndEncryptionKeys()
    {
        using var folder = new TemporaryDirectory();
        var settings = folder.Write("settings.json", """
            { "Pictures": { "SigningPairs": [{ "Key": "736563726574", "Salt": "68656c6c6f" }],
                "Url": { "SourceKey": "00112233445566778899aabbccddeeff", "BaseUrl": "https://cdn.example.com/" } } }
            """u8.ToArray());

        var (_, output, _) = await MillraceProcess.RunAsync(["config", "show", "--settings", settings]);

        var said = Encoding.UTF8.GetString(output);
        Assert.Contains("Pictures:Url:BaseUrl = https://cdn.example.com/", said, StringComparison.Ordinal);
        foreach (var secret in (string[])["736563726574", "68656c6c6f", "00112233"])
            Assert.DoesNotContain(secret, said, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Said, string Errors)> RunAsync(
        (string Name, string Value)[] environment, params string[] arguments)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(["url", .. arguments], null, environment);
        return (code, Encoding.UTF8.GetString(output), errors);
    }
}
