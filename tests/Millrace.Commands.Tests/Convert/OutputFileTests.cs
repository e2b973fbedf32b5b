using ImageMagick;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>Verifies that <c>millrace convert</c> replaces nothing but images.</summary>
public sealed class OutputFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public OutputFileTests() => _folder.Write("in/a.jpg", TestFiles.Photo("p16-fossa.jpg"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task UnknownExtension_NeedsAFormat()
    {
        Assert.Equal(2, await ConvertAsync("in/a.jpg", "report.doc"));
        Assert.Equal(["in/a.jpg"], _folder.Files);

        Assert.Equal(0, await ConvertAsync("in/a.jpg", "report.doc", "--format", "png"));
        Assert.Equal(MagickFormat.Png, new MagickImageInfo(File.ReadAllBytes(_folder["report.doc"])).Format);
    }

    [Theory]
    [InlineData("in/a.jpg", "report.doc", "report.doc", "Dear reader")]
    [InlineData("in/a.jpg", "report.pdf", "report.pdf", "%PDF-1.4\n")]
    [InlineData("in/a.jpg", "shot.nef", "shot.nef", "II*\0")]
    [InlineData("in", "out", "out/a.jpg", "Dear reader")]
    public async Task FileThatIsNotAnImage_IsNotReplaced(string input, string output, string file, string text)
    {
        _folder.Write(file, System.Text.Encoding.ASCII.GetBytes(text));

        Assert.Equal(1, await ConvertAsync(input, output, "--format", "jpeg"));

        Assert.Equal(text, File.ReadAllText(_folder[file]));
    }

    [Fact]
    public async Task Result_AboveItsByteLimit_IsNotWritten()
    {
        Assert.Equal(1, await ConvertAsync("in/a.jpg", "small.jpg", "--max-bytes", "100"));

        Assert.Equal(["in/a.jpg"], _folder.Files);
    }

    [Fact]
    public async Task EmptyFile_IsReplaced()
    {
        var file = _folder.Write("temporary", []);

        Assert.Equal(0, await ConvertAsync("in/a.jpg", "temporary"));

        Assert.Equal(50u, new MagickImageInfo(file).Width);
    }

    private async Task<int> ConvertAsync(string input, string output, params string[] options) =>
        (await MillraceProcess.RunAsync(["convert", _folder[input], _folder[output], "--width", "50", .. options]))
            .ExitCode;
}
