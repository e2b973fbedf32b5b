using Millrace.Testing;

namespace Millrace.Tests.Pages;

/// <summary>A web page with 200 pictures, whose signed URLs two npm packages made, in a browser.</summary>
public sealed class PageTests(PictureService pictures) : IClassFixture<PictureService>
{
    private const int Photos = 20;
    private const int All = 200;

    [Fact]
    public async Task APageOfPictures_IsWhole_AndNoneIsMadeTwice()
    {
        var address = pictures.Service.Address.GetLeftPart(UriPartial.Authority);
        await using var browser = await Browser.StartAsync(new
        {
            pictures = address,
            hinted = address.Replace("127.0.0.1", "localhost", StringComparison.Ordinal),
            key = PictureService.Key,
            salt = PictureService.Salt,
            photos = TestFiles.Photos.Where(name => name[0] == 'p').Take(Photos).Select(name => "local:///" + name),
        });

        var first = await browser.VisitAsync(screenshot: Path.Combine(TestFiles.Root, "artifacts", "page.png"));
        AssertWhole(first);
        Assert.Equal(All, await pictures.CountAsync("converted"));
        Assert.Superset(
            new HashSet<string> { "image/avif", "image/webp", "image/jpeg" }, first.Types.Keys.ToHashSet());

        // The browser has them, or asks whether they have changed.
        AssertWhole(await browser.VisitAsync());
        Assert.Equal((All, 0), (await pictures.CountAsync("converted"), await pictures.CountAsync("kept")));

        // Another browser gets what was made for the first.
        await Wait.UntilAsync(() => Kept() == All, "all pictures were kept");
        AssertWhole(await browser.VisitAsync(isStranger: true));
        Assert.Equal((All, All), (await pictures.CountAsync("converted"), await pictures.CountAsync("kept")));
    }

    private static void AssertWhole(Visit visit)
    {
        Assert.Equal(All, visit.Pictures);
        Assert.Empty(visit.Errors);
        Assert.Empty(visit.Wrong);
    }

    private int Kept() => pictures.Service.Data.Files.Count(file =>
        file.StartsWith("pictures/", StringComparison.Ordinal) && !file.EndsWith(".new", StringComparison.Ordinal));
}
