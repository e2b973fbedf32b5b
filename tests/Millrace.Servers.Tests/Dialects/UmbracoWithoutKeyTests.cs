using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Runs the documented settings for a site without a key, with a directory in place of the site.</summary>
public sealed class UmbracoWithoutKeyTests
{
    // The source has 600 × 400 pixels, and Umbraco's default maximum is 5000.
    private static readonly (string Query, string Result)[] Cases =
    [
        ("width=123&height=77", "123x77"),
        ("cc=0.1,0,0.8,0&width=30&v=1db0", "30x200"),
        ("rxy=0.3,0.6&width=4999&height=2&format=png&quality=80", "4999x2"),
        ("width=5000&height=20", "30x20 ignored-width"),
        ("rmode=max&width=30&height=5000", "30x20 ignored-height"),
        ("width=7000", "600x400 ignored-width"),
    ];

    [Theory]
    [InlineData("docs/guides/migrating-from-imagesharp.md")]
    [InlineData("clients/dotnet/samples/Millrace.SampleSite/millrace.json")]
    public async Task Sample_ServesAnySizeBelowTheMaximum_AndDropsALargerSide(string file)
    {
        var cancel = TestContext.Current.CancellationToken;
        var text = await File.ReadAllTextAsync(Path.Combine(TestFiles.Root, file), cancel);
        var settings = text.Split("```json")[^1].Split("```")[0];
        using var images = new TemporaryDirectory();
        images.Write("photo.png", PathDialectServer.CreatePhoto());
        await using var service = await Service.StartAsync(
            ["--images", images.Path, "--kernels", "1"], Regex.Replace(settings, "https?://[^\"]+", "local:///"));

        foreach (var (query, result) in Cases)
        {
            using var response = await service.Client.GetAsync("/photo.png?" + query, cancel);
            Assert.True(response.IsSuccessStatusCode, $"{query}: {response.StatusCode}");
            var image = new MagickImageInfo(await response.Content.ReadAsByteArrayAsync(cancel));
            var warnings = response.Headers.TryGetValues("Millrace-Warning", out var values) ? values : [];
            Assert.Equal(result, string.Join(' ', warnings.Prepend($"{image.Width}x{image.Height}")));
        }
    }
}
