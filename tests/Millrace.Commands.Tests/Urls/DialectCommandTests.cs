using System.Text;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Urls;

public sealed class DialectCommandTests
{
    private static readonly string[] Keys = ["--key", "736563726574", "--salt", "68656c6c6f"];

    [Fact]
    public async Task Sign_ATenantsUrl_KeepsThePrefixOutOfTheSignature()
    {
        const string Path = "/w:300/plain/https://example.com/a.jpg";
        var (_, plain) = await RunAsync(["url", "sign", Path, .. Keys]);

        var (_, signed) = await RunAsync(["url", "sign", "https://img.example/t/anna" + Path, .. Keys]);
        var (checkCode, _) = await RunAsync(["url", "check", signed.Trim(), .. Keys]);
        var (presetCode, text) = await RunAsync(["url", "sign", "/t/anna/unsafe/pr:card" + Path, .. Keys]);

        Assert.Equal("https://img.example/t/anna" + plain, signed);
        Assert.True((checkCode, presetCode) == (0, 0), text);
    }

    [Theory]
    [InlineData("url=%2Fa.jpg&w=500&q=75&dpl=1", 0, "\ndpl ")]
    [InlineData("url=%2Fa.jpg&w=640&q=75", 1, "\nsize ")]
    [InlineData("url=https://other.example/a.jpg&w=500&q=75", 1, "https://other.example/a.jpg")]
    public async Task Check_AMountedDialect_AppliesItsSettings(string query, int exitCode, string part)
    {
        using var folder = new TemporaryDirectory();
        var settings = folder.Write("settings.json", """
            { "Pictures": { "Dialects": [
                { "Name": "nextjs", "PathPrefix": "/shop", "BaseUrl": "https://shop.example", "Sizes": [500] }] } }
            """u8.ToArray());

        var (code, text) = await RunAsync(["url", "check", "/shop/_next/image?" + query, "--settings", settings]);

        Assert.True(code == exitCode, text);
        Assert.Contains(part, text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Serve_WithADialectAndImages_PrintsAWorkingUrl()
    {
        using var images = new TemporaryDirectory();
        images.Write("a photo.jpg", TestFiles.Photo(TestFiles.Photos[0]));
        await using var service = await ServiceProcess.LaunchAsync(
            ["--dialect", "nextjs", "--images", images.Path, "--kernels", "1"]);

        var url = service.Process.OutputText.Split("example image URL: ")[1].Split('\n')[0];
        using var image = new MagickImage(
            await service.Client.GetByteArrayAsync(url, TestContext.Current.CancellationToken));

        Assert.Equal((MagickFormat.Jpeg, 640u), (image.Format, image.Width));
    }

    [Fact]
    public async Task ConfigShow_MasksTheKeyOfADialect()
    {
        var (_, output, _) = await MillraceProcess.RunAsync(
            ["config", "show"], null, ("Pictures__Dialects__0__Key", "open-sesame"));

        Assert.Contains("Pictures:Dialects:0:Key", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
        Assert.DoesNotContain("open-sesame", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Text)> RunAsync(string[] arguments)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(arguments);
        return (code, Encoding.UTF8.GetString(output) + errors);
    }
}
