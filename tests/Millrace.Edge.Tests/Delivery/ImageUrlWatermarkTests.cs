using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Imaging.Conversions;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the watermark, checksum and source limit options of image URLs.</summary>
public sealed class ImageUrlWatermarkTests
{
    private const string Photo = "/plain/local:///photo.png";
    private static readonly byte[] Mark = FakeImages.Png(10, 5);
    private static readonly byte[] Other = FakeImages.Png(11, 5);

    [Fact]
    public async Task Get_WithDefaultWatermark_IncludesWatermarkHashInTransform()
    {
        ReadOnlyMemory<byte> came = default;
        ConvertImage convert = (request, _) =>
        {
            came = request.Watermark.ToArray();
            return Task.FromResult(Converters.Success(request));
        };
        await using var server = await ImageUrlServer.StartAsync(
            convert, ("Pictures:Watermark:Data", System.Convert.ToBase64String(Mark)));

        using var answer = await server.GetAsync("/unsafe/wm:0.5:soea" + Photo);

        Assert.Contains($"watermark=sha256:{Hash(Mark)}&watermark-gravity=south-east", await answer.TextAsync(),
            StringComparison.Ordinal);
        Assert.Equal(Mark, came.ToArray());
    }

    [Fact]
    public async Task Get_WithCaption_KeepsTheLogoAndEscapesTheText()
    {
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, ("Pictures:Watermark:Data", System.Convert.ToBase64String(Mark)));

        using var answer = await server.GetAsync($"/unsafe/wm:1/cap:{Base64("A & <b>")}:0.5:20:fff:we{Photo}");

        var transform = Uri.UnescapeDataString(await answer.TextAsync());
        Assert.Contains($"watermark=sha256:{Hash(Mark)}", transform, StringComparison.Ordinal);
        Assert.Contains(
            "watermark2=text:<span size='20480' color='#ffffff'>A &amp; &#60;b></span>&watermark2-gravity=west"
            + "&watermark2-wrap=50%", transform, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a\tb\r\nc", ">a b\nc</span>")]
    [InlineData("", null)]
    [InlineData(" \u200B\n", null)]
    public async Task Get_WithCaptionAsUsersTypeIt_DrawsWhatIsVisible(string title, string? drawn)
    {
        await using var server = await ImageUrlServer.StartAsync(Converters.Echo);

        using var answer = await server.GetAsync($"/unsafe/w:10/cap:{Base64(title)}:0.5:20:fff:we{Photo}");

        var transform = Uri.UnescapeDataString(await answer.TextAsync());
        Assert.Contains(drawn ?? "width=10", transform, StringComparison.Ordinal);
        Assert.Equal(drawn is not null, transform.Contains("watermark", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Get_WhenNoWatermarkIsConfigured_RejectsTheOption()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync("/unsafe/wm:1" + Photo);
        using var text = await server.GetAsync($"/unsafe/wm:1/wmt:{Base64("Anna")}{Photo}");

        await answer.ProblemAsync(404, "not-found");
        Assert.Contains("watermark=text:Anna", await text.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Get_WithWatermarkUrl_RefetchesAfterCacheLifetime()
    {
        var time = new FakeTimeProvider();
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, services => services.AddSingleton<TimeProvider>(time));
        server.Originals["/mark.png"] = Mark;
        var path = $"/unsafe/wm:1/wmu:{Base64("local:///mark.png")}{Photo}";

        using var first = await server.GetAsync(path);
        server.Originals["/mark.png"] = Other;
        using var second = await server.GetAsync(path);
        time.Advance(WatermarkResolver.Lifetime);
        using var third = await server.GetAsync(path);

        Assert.Contains(Hash(Mark), await first.TextAsync(), StringComparison.Ordinal);
        Assert.Equal(first.Headers.ETag, second.Headers.ETag);
        Assert.Contains(Hash(Other), await third.TextAsync(), StringComparison.Ordinal);
        Assert.NotEqual(first.Headers.ETag, third.Headers.ETag);
    }

    [Theory]
    [InlineData("local:///none.png", 404, "source-not-found")]
    [InlineData("gs://bucket/mark.png", 404, "source-refused")]
    [InlineData("local:///text.txt", 422, "watermark-unreadable")]
    public async Task Get_WithInvalidWatermarkUrl_ReturnsError(string source, int status, string code)
    {
        await using var server = await ImageUrlServer.StartAsync();
        server.Originals["/text.txt"] = new byte[100];

        using var answer = await server.GetAsync($"/unsafe/wm:1/wmu:{Base64(source)}{Photo}");

        await answer.ProblemAsync(status, code);
    }

    [Fact]
    public async Task Get_WithAMissingWatermark_DoesNotBlameThePhoto()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync($"/unsafe/wm:1/wmu:{Base64("local:///none.png")}{Photo}");

        var text = await answer.TextAsync();
        Assert.Contains("watermark image was not found", text, StringComparison.Ordinal);
        Assert.DoesNotContain("source image", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<img>a</img>")]
    [InlineData("<span font='Serif'>a</span>")]
    public async Task Get_WithInvalidMarkup_ListsTheAllowedTags(string text)
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync($"/unsafe/wm:1/wmt:{Base64(text)}{Photo}");

        Assert.Equal(404, (int)answer.StatusCode);
        Assert.Contains("markup tags b, s, small", await answer.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Get_WithHashsum_RejectsChangedSource()
    {
        await using var server = await ImageUrlServer.StartAsync();
        var path = $"/unsafe/hs:sha256:{Hash(FakeImages.Png())}{Photo}";

        using var right = await server.GetAsync(path);
        server.Originals["/photo.png"] = Other;
        using var wrong = await server.GetAsync(path);

        Assert.Equal(200, (int)right.StatusCode);
        await wrong.ProblemAsync(422, "hash-mismatch");
    }

    [Theory]
    [InlineData("msr:0.001", 422, "too-many-pixels")]
    [InlineData("msfs:199", 422, "too-many-bytes")]
    [InlineData("msr:0.01/msfs:200", 200, "")]
    public async Task Get_WithSourceLimits_EnforcesLimits(string options, int status, string code)
    {
        var rules = new ImageUrlRules { AllowsLimits = true };
        await using var server = await ImageUrlServer.StartAsync(Converters.Echo, ImageUrlServer.With(rules));

        // The source image is 40 × 30 pixels and 200 bytes.
        using var answer = await server.GetAsync($"/unsafe/{options}{Photo}");

        if (status == 200) Assert.Equal(status, (int)answer.StatusCode);
        else await answer.ProblemAsync(status, code);
    }

    private static string Hash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static string Base64(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
}
