using System.Text;
using ImageMagick;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>Verifies that <c>convert --in-place</c> loses only what an option removes.</summary>
public sealed class InPlaceTests : IDisposable
{
    private const string Camera = "Camera 9";
    private const string Comment = "Taken on the bridge";
    private const string Xmp = """
        <x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">
        <rdf:Description xmlns:xmp="http://ns.adobe.com/xap/1.0/" xmp:Label="Favorite"/></rdf:RDF></x:xmpmeta>
        """;

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(MagickFormat.Jpeg)]
    [InlineData(MagickFormat.Png)]
    [InlineData(MagickFormat.WebP)]
    public async Task Photo_KeepsItsMetadata_UnlessAnOptionRemovesIt(MagickFormat format)
    {
        using var photo = CreatePhoto();
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Model, Camera);
        exif.SetValue(ExifTag.DateTimeOriginal, "2020:01:02 03:04:05");
        photo.SetProfile(exif);
        photo.SetProfile(new XmpProfile(Encoding.UTF8.GetBytes(Xmp)));
        var file = _folder.Write($"a.{format}", photo.ToByteArray(format));

        await ConvertAsync(0, file);

        using var kept = new MagickImage(file);
        Assert.Equal((20u, Camera), (kept.Width, kept.GetExifProfile()?.GetValue(ExifTag.Model)?.Value));
        Assert.Contains("Favorite", Encoding.UTF8.GetString(kept.GetXmpProfile()!.ToByteArray()));
        await ConvertAsync(0, file, "--metadata", "strip");
        using var stripped = new MagickImage(file);
        Assert.Null(stripped.GetExifProfile());
    }

    [Theory]
    [InlineData(MagickFormat.Jpeg)]
    [InlineData(MagickFormat.Png)]
    [InlineData(MagickFormat.Gif)]
    public async Task Comment_IsKept(MagickFormat format)
    {
        using var photo = CreatePhoto();
        photo.Comment = Comment;
        var file = _folder.Write($"a.{format}", photo.ToByteArray(format));

        await ConvertAsync(0, file);

        using var result = new MagickImage(file);
        Assert.Equal((20u, Comment), (result.Width, result.Comment));
    }

    [Theory]
    [InlineData("pages.tiff", "--page", "1")]
    [InlineData("sizes.ico", "--page", "0")]
    [InlineData("motion.jpg", "--page", "0")]
    [InlineData("described.tiff", "--metadata", "strip")]
    [InlineData("extended-xmp.jpg", "--metadata", "copyright")]
    [InlineData("lossless.webp", "--lossless", "true")]
    [InlineData("png.jpg", "--format", "jpeg")]
    [InlineData("drawing.svg", "--format", "svg")]
    public async Task File_ThatWouldLoseSomething_IsLeftAloneUntilAnOptionAllowsIt(
        string name, string option, string value)
    {
        var content = CreateFile(name);
        var file = _folder.Write(name, content);

        Assert.Contains(option, await ConvertAsync(1, file));

        Assert.Equal(content, File.ReadAllBytes(file));
        await ConvertAsync(0, file, option, value);
        Assert.NotEqual(content, File.ReadAllBytes(file));
    }

    [Fact]
    public async Task Directory_KeepsAnimations_AndCountsAFileWithPagesAsFailed()
    {
        using var frames = CreatePages();
        var animation = _folder.Write("a.gif", frames.ToByteArray(MagickFormat.Gif));
        var pages = _folder.Write("b.tiff", CreateFile("pages.tiff"));

        // A limit on frames says nothing about pages.
        Assert.Contains("1 converted, 1 failed", await ConvertAsync(1, _folder.Path, "--frames", "9"));

        Assert.Equal([20u, 20u, 20u], MagickImageInfo.ReadCollection(animation).Select(frame => frame.Width));
        Assert.Equal([40u, 40u, 40u], MagickImageInfo.ReadCollection(pages).Select(page => page.Width));
    }

    [Fact]
    public async Task Directory_WithAFileThatWouldChangeItsFormat_ConvertsTheOthers()
    {
        using var photo = CreatePhoto();
        var bitmap = _folder.Write("a.bmp", photo.ToByteArray(MagickFormat.Bmp));
        var png = _folder.Write("a.png", photo.ToByteArray(MagickFormat.Png));

        Assert.Contains("1 converted, 1 failed", await ConvertAsync(1, _folder.Path));

        Assert.Equal((40u, 20u), (new MagickImageInfo(bitmap).Width, new MagickImageInfo(png).Width));
    }

    private static MagickImage CreatePhoto() => new(MagickColors.Teal, 40, 40);

    private static MagickImageCollection CreatePages() =>
        [CreatePhoto(), new MagickImage(MagickColors.Red, 40, 40), new MagickImage(MagickColors.Blue, 40, 40)];

    private static byte[] CreateFile(string name)
    {
        using var pages = CreatePages();
        using var photo = CreatePhoto();
        var jpeg = photo.ToByteArray(MagickFormat.Jpeg);
        var extension = JpegSegments.Build(JpegSegments.App1, "http://ns.adobe.com/xmp/extension/\0"u8, new byte[50]);
        photo.Comment = Comment;
        pages[0].Strip();
        pages[0].Settings.SetDefine(MagickFormat.WebP, "lossless", true);
        return name switch
        {
            "pages.tiff" => pages.ToByteArray(MagickFormat.Tiff),
            "sizes.ico" => pages.ToByteArray(MagickFormat.Ico),
            "motion.jpg" => [.. jpeg, 0, 0, 0, 16, .. "ftypmp42"u8, 0, 0, 0, 0],
            "described.tiff" => photo.ToByteArray(MagickFormat.Tiff),
            "extended-xmp.jpg" => [.. jpeg[..2], .. extension, .. jpeg[2..]],
            "lossless.webp" => pages[0].ToByteArray(MagickFormat.WebP),
            "png.jpg" => pages[0].ToByteArray(MagickFormat.Png),
            _ => "<svg xmlns='http://www.w3.org/2000/svg' width='4' height='4'><script>a()</script></svg>"u8.ToArray(),
        };
    }

    private static async Task<string> ConvertAsync(int expected, string path, params string[] options)
    {
        string[] size = Path.GetExtension(path) == ".svg" ? [] : ["--width", "20"];
        var run = await MillraceProcess.RunAsync(["convert", path, "--in-place", .. size, .. options]);
        Assert.True(run.ExitCode == expected, $"exit code {run.ExitCode}: {run.Errors}");
        return run.Errors;
    }
}
