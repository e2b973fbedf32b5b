using System.Text;
using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests <c>serve --images</c>, the example URL that it prints, and cache purging.</summary>
public sealed partial class ImageDirectoryTests
{
    [Fact]
    public async Task Serve_WithImages_PrintsAWorkingImageUrl()
    {
        using var images = new TemporaryDirectory();
        images.Write("notes.txt", "not an image"u8.ToArray());
        images.Write("a photo@home.jpg", TestFiles.Photo(TestFiles.Photos[0]));
        await using var service = await ServiceProcess.LaunchAsync(["--images", images.Path]);
        using var browser = new HttpClient();

        using var answer = await browser.GetAsync(GetExampleUrl(service), Cancel);
        var bytes = await answer.Content.ReadAsByteArrayAsync(Cancel);

        Assert.True(answer.IsSuccessStatusCode, Encoding.UTF8.GetString(bytes));
        using var picture = new MagickImage(bytes);
        Assert.Equal((MagickFormat.Jpeg, 300u, 200u), (picture.Format, picture.Width, picture.Height));
        Assert.True(answer.Headers.CacheControl!.Public);
    }

    [Fact]
    public async Task Serve_WithAnEmptyImageDirectory_PrintsAUrlThatWorksOnceTheImageExists()
    {
        using var images = new TemporaryDirectory();
        using var data = new TemporaryDirectory();
        await using var server = MillraceProcess.Start(
            MillraceProcess.ServeArguments(data.Path, "--images", images.Path),
            ("Pictures__SigningPairs__0__Key", "ab"), ("Pictures__SigningPairs__0__Salt", "cd"));
        await Wait.UntilAsync(
            () => server.HasExited || server.OutputText.Split('\n').Length > 2, "the example URL is printed");
        var url = server.OutputText.Split("example image URL: ")[1].Split('\n')[0];
        using var browser = new HttpClient();

        using var before = await browser.GetAsync(url, Cancel);
        images.Write("photo.jpg", TestFiles.Photo(TestFiles.Photos[0]));
        using var after = await browser.GetAsync(url, Cancel);

        Assert.Equal([404, 200], new[] { before, after }.Select(answer => (int)answer.StatusCode));
    }

    [Fact]
    public async Task Serve_CachesAnImageUntilItIsPurged()
    {
        using var images = new TemporaryDirectory();
        images.Write("photo.jpg", TestFiles.Photo(TestFiles.Photos[0]));
        await using var service = await ServiceProcess.LaunchAsync(["--images", images.Path]);
        using var browser = new HttpClient();
        var first = await browser.GetByteArrayAsync(GetExampleUrl(service), Cancel);
        await Wait.UntilAsync(() => CountCachedImages(service) == 1, "the image is cached");

        var second = await browser.GetByteArrayAsync(GetExampleUrl(service), Cancel);
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["pictures", "purge", "open", "--source", "local:///photo.jpg", "--data", service.Data.Path]);

        Assert.Equal(first, second);
        Assert.True(exitCode == 0, errors);
        Assert.EndsWith(": 1 purged.\n", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
        Assert.Equal(0, CountCachedImages(service));
    }

    [Fact]
    public async Task Purge_WithUnreachableEdges_ReportsEachOne()
    {
        using var folder = new TemporaryDirectory();
        var secret = folder.Write("secret", "0123456789abcdef"u8.ToArray());

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
        [
            "pictures", "purge", "open", "--secret-file", secret,
            "--edge", "http://127.0.0.1:1", "--edge", "http://127.0.0.1:2",
        ]);

        Assert.Equal(2, exitCode);
        Assert.Equal(2, errors.Split("The request to the edge failed").Length - 1);
    }

    private static int CountCachedImages(Service service) =>
        service.Data.Files.Count(file => file.StartsWith("pictures/", StringComparison.Ordinal)
            && !file.EndsWith(".new", StringComparison.Ordinal));

    private static string GetExampleUrl(ServiceProcess service)
    {
        var lines = service.Process.OutputText.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(3, lines.Length);
        var match = ExampleUrlLine().Match(lines[1]);
        Assert.True(match.Success, lines[1]);
        return match.Groups[1].Value;
    }

    [GeneratedRegex(@"^example image URL: (http://127\.0\.0\.1:\d+/unsafe/\S+)$")]
    private static partial Regex ExampleUrlLine();
}
