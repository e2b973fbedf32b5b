using Millrace.Imaging.Formats;
using Millrace.Urls.Mounting;

namespace Millrace.Urls.Tests;

/// <summary>Tests that every dialect negotiates a format that can hold the result and that the client reads.</summary>
public sealed class NegotiationTests
{
    private const string Chrome = "image/avif,image/webp,image/*,*/*;q=0.8";

    private static readonly Dictionary<string, string> Targets = new()
    {
        ["imgproxy"] = "/unsafe/w:128/f:auto/plain/local:///a",
        ["nextjs"] = "/_next/image?url=%2Fa&w=128&q=75",
        ["thumbor"] = "/unsafe/128x0/a",
        ["cloudflare"] = "/cdn-cgi/image/width=128,format=auto/a",
        ["imagesharp"] = "/a?width=128",
        ["imgix"] = "/a?w=128&auto=format",
    };

    public static TheoryData<string> Dialects => [.. Targets.Keys];

    [Theory]
    [MemberData(nameof(Dialects))]
    public void Result_WhenTooTallForWebp_IsJpeg(string dialect)
    {
        Assert.Equal(ImageFormat.Webp, Choose(dialect, Chrome, new(ImageFormat.Jpeg, 128, 16_383)));
        Assert.Equal(ImageFormat.Jpeg, Choose(dialect, Chrome, new(ImageFormat.Jpeg, 128, 16_384)));
    }

    [Theory]
    [MemberData(nameof(Dialects))]
    public void Photograph_InFormatThatClientDoesNotList_IsJpeg(string dialect)
    {
        Assert.Equal(ImageFormat.Jpeg, Choose(dialect, "*/*", new(ImageFormat.Avif, 9, 9) { IsPhotograph = true }));
        Assert.Equal(ImageFormat.Jpeg, Choose(dialect, "*/*", new(ImageFormat.Webp, 9, 9) { IsPhotograph = true }));
    }

    [Theory]
    [InlineData(ImageFormat.Tiff, 1, "*/*", ImageFormat.Png)]
    [InlineData(ImageFormat.Webp, 1, "*/*", ImageFormat.Png)]
    [InlineData(ImageFormat.Webp, 2, "*/*", ImageFormat.Gif)]
    [InlineData(ImageFormat.Webp, 2, Chrome, ImageFormat.Webp)]
    [InlineData(ImageFormat.Png, 2, Chrome, ImageFormat.Png)]
    public void Source_WhenAvifIsNotPossible_KeepsItsFormatOnlyIfClientCanDisplayIt(
        ImageFormat source, int frames, string accept, ImageFormat expected) =>
        Assert.Equal(expected, Choose("imgproxy", accept, new(source, 9, 9, frames), ImageFormat.Avif));

    private static ImageFormat? Choose(
        string dialect, string accept, ImageHeader source, ImageFormat negotiable = ImageFormat.Webp) =>
        UrlDialects.Find(dialect)!.ReadImage(Targets[dialect], DialectTesting.Local with { AutoFormats = [negotiable] })
            .ResolveTransform(accept, source).Format.Explicit;
}
