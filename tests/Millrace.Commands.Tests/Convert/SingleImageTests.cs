using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>
/// A single image gets a kernel with only its own codecs. These tests compare it with the kernel for a directory.
/// </summary>
public sealed class SingleImageTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("jpg", "avif", "--metadata keep --color keep")]
    [InlineData("avif", "jpg", "--rotate 30 --blur 1")]
    [InlineData("heic", "webp", "--height 50 --fit cover --gravity smart")]
    [InlineData("webp", "heic", "--sharpen 1")]
    [InlineData("jxl", "gif", "--trim")]
    [InlineData("tiff", "jxl", "--grayscale")]
    [InlineData("gif", "tiff", "--padding 3")]
    [InlineData("bmp", "png", "--corners 9")]
    [InlineData("png", "jpg", "--or-format webp,avif")]
    [InlineData("jpg", "png", "--watermark text:Sold")]
    public async Task Result_EqualsThatOfAKernelWithAllCodecs(string from, string to, string options)
    {
        var source = _folder[$"in/a.{from}"];
        await ConvertAsync(TestFiles.PhotoPath("p16-fossa.jpg"), source, "--width", "120");
        File.Copy(source, _folder[$"in/b.{from}"]);
        string[] transform = ["--width", "80", "--format", to, .. options.Split(' ')];

        await ConvertAsync([source, _folder[$"one.{to}"], .. transform]);
        await ConvertAsync([_folder["in"], _folder["all"], "--kernels", "1", .. transform]);

        var expected = File.ReadAllBytes(Directory.GetFiles(_folder["all"], "a.*").Single());
        Assert.Equal(expected, File.ReadAllBytes(_folder[$"one.{to}"]));
    }

    private static async Task ConvertAsync(params string[] arguments)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["convert", .. arguments]);
        Assert.True(exitCode == 0, errors);
    }
}
