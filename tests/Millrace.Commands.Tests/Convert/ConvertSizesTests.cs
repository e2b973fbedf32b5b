using ImageMagick;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>End-to-end tests of <c>millrace convert</c> with several sizes.</summary>
public sealed class ConvertSizesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    // Five sizes of a PNG need two requests to a kernel, of which the first has four results.
    [Fact]
    public async Task Directory_WithSeveralWidths_WritesEachSizeAsASeparateRunWould()
    {
        var png = _folder.Write("in/a.png", TestFiles.Photo("other/kodak23.png"));
        _folder.Write("in/b.jpg", TestFiles.Photo("p16-fossa.jpg"));
        _folder.Write("in/empty.png", []);
        uint[] widths = [20, 30, 40, 50, 60];

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ["convert", "--grayscale", _folder["in"], _folder["out"], "--width", string.Join(',', widths)]);
        await MillraceProcess.RunAsync(["convert", png, _folder["one.png"], "--width", "40", "--grayscale", "1"]);

        Assert.Equal(1, exitCode);
        Assert.Single(errors.Split('\n'), line => line.Contains("empty.png", StringComparison.Ordinal));
        Assert.Equal(widths, widths.Select(width => new MagickImageInfo(_folder[$"out/a-{width}.png"]).Width));
        Assert.Equal(widths, widths.Select(width => new MagickImageInfo(_folder[$"out/b-{width}.jpg"]).Width));
        Assert.Equal(File.ReadAllBytes(_folder["one.png"]), File.ReadAllBytes(_folder["out/a-40.png"]));
    }

    [Fact]
    public async Task Size_WhoseNameIsAnInput_IsRejected()
    {
        var input = _folder.Write("a-20.jpg", TestFiles.Photo("p16-fossa.jpg"));

        var (exitCode, _, _) = await MillraceProcess.RunAsync(["convert", input, _folder["a.jpg"], "--width", "10,20"]);

        Assert.Equal(2, exitCode);
        Assert.Equal(["a-20.jpg"], _folder.Files);
    }
}
