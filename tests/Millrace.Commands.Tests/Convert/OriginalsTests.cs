using System.Runtime.Versioning;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>
/// Verifies that <c>millrace convert</c> never overwrites a source image unless <c>--in-place</c> is given.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed class OriginalsTests : IDisposable
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private readonly TemporaryDirectory _folder = new();

    public OriginalsTests()
    {
        _folder.Write("in/a.jpg", Photo);
        _folder.Write("in/sub/b.JPEG", Photo);
        File.CreateSymbolicLink(_folder["linked"], _folder["in"]);
        File.CreateSymbolicLink(_folder["link.jpg"], _folder["in/a.jpg"]);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("in", "in")]
    [InlineData("in/", "in/")]
    [InlineData("in/", "in")]
    [InlineData("in", "in/sub/../")]
    [InlineData("in", "linked")]
    [InlineData("linked/", "in")]
    [InlineData("in/a.jpg", "in/a.jpg")]
    [InlineData("in/a.jpg", "in/./a.jpg")]
    [InlineData("in/a.jpg", "in")]
    [InlineData("in/a.jpg", "linked/a.jpg")]
    [InlineData("in/a.jpg", "link.jpg")]
    [InlineData("link.jpg", "in/a.jpg")]
    public async Task Output_ThatIsTheInput_IsRejectedBeforeConverting(string input, string output)
    {
        var (exitCode, errors) = await RunAsync(_folder[input], _folder[output], "--width", "50");

        Assert.Equal(2, exitCode);
        Assert.Contains("--in-place", errors, StringComparison.Ordinal);
        AssertSourcesUnchanged();
    }

    [Fact]
    public async Task Output_ThatIsAnotherInput_IsRejected()
    {
        _folder.Write("in/sub/sub/b.JPEG", Photo);

        var (exitCode, errors) = await RunAsync(_folder["in/sub"], _folder["in"], "--width", "50");

        Assert.Equal(2, exitCode);
        Assert.Matches(@"would overwrite the input file '[^']*in/sub/b\.JPEG'", errors);
        AssertSourcesUnchanged();
    }

    [Fact]
    public async Task Output_ThatIsTheWatermark_IsRejectedEvenInPlace()
    {
        string[] common = ["--watermark", _folder["in/a.jpg"], "--width", "50"];

        var (exitCode, _) = await RunAsync([_folder["in/sub/b.JPEG"], _folder["in/a.jpg"], .. common]);
        var (inPlace, errors) = await RunAsync([_folder["in"], "--in-place", .. common]);

        Assert.Equal((2, 2), (exitCode, inPlace));
        Assert.Contains("would overwrite the watermark", errors, StringComparison.Ordinal);
        AssertSourcesUnchanged();
    }

    [Theory]
    [InlineData("in/a.jpg", null)]
    [InlineData("in/a.jpg", "in/a.jpg")]
    [InlineData("link.jpg", null)]
    public async Task InPlace_WithAFile_ReplacesItAndKeepsItsMode(string input, string? output)
    {
        File.SetUnixFileMode(_folder["in/a.jpg"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        string[] paths = output is null ? [_folder[input]] : [_folder[input], _folder[output]];

        var (exitCode, errors) = await RunAsync([.. paths, "--in-place", "--width", "50"]);

        Assert.True(exitCode == 0, errors);
        Assert.Equal(50u, GetWidth("in/a.jpg"));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder["in/a.jpg"]));
        Assert.NotNull(File.ResolveLinkTarget(_folder["link.jpg"], returnFinalTarget: false));
        Assert.Equal(["in/a.jpg", "in/sub/b.JPEG"], GetSourceFiles());
    }

    [Fact]
    public async Task Output_ThatIsReadOnly_IsReplacedAndKeepsItsMode()
    {
        _folder.Write("out.jpg", Photo);
        File.SetUnixFileMode(_folder["out.jpg"], UnixFileMode.UserRead);
        string[] convert = [TestFiles.Executable, "convert", _folder["in/a.jpg"], _folder["out.jpg"], "--width", "50"];

        // Drop CAP_DAC_OVERRIDE, which would otherwise let root write to any file.
        string[] command = Environment.IsPrivilegedProcess
            ? ["setpriv", "--bounding-set", "-dac_override", .. convert]
            : convert;
        var result = await ChildProcess.RunAsync(new(command[0], command[1..]));

        Assert.Equal(0, result.ExitCode);
        Assert.Equal(50u, GetWidth("out.jpg"));
        Assert.Equal(UnixFileMode.UserRead, File.GetUnixFileMode(_folder["out.jpg"]));
    }

    [Fact]
    public async Task InPlace_WithADirectory_ReplacesConvertibleImagesAndKeepsTheRest()
    {
        var bad = BadImage.Named("cut-jpeg");
        _folder.Write("in/bad.jpg", bad);
        _folder.Write("in/stuck.jpg", Photo);

        // Block the temporary file's path so that the write fails. The source image must remain intact.
        Directory.CreateDirectory(_folder["in/.stuck.jpg.part"]);

        var (exitCode, errors) = await RunAsync(
            _folder["in/"], _folder["linked"], "--in-place", "--width", "50", "--format", "jpeg");

        Assert.Equal(1, exitCode);
        Assert.Contains("2 converted, 2 failed", errors, StringComparison.Ordinal);
        Assert.Equal((50u, 50u), (GetWidth("in/a.jpg"), GetWidth("in/sub/b.JPEG")));
        Assert.Equal(bad, File.ReadAllBytes(_folder["in/bad.jpg"]));
        Assert.Equal(Photo, File.ReadAllBytes(_folder["in/stuck.jpg"]));
    }

    [Theory]
    [InlineData("in", "out")]
    [InlineData("in/a.jpg", "in/other.jpg")]
    [InlineData("in", null, "--format", "webp")]
    [InlineData("in/a.jpg", null, "--format", "webp")]
    public async Task InPlace_WhenAResultWouldHaveAnotherPath_IsRejected(
        string input, string? output, params string[] more)
    {
        string[] paths = output is null ? [_folder[input]] : [_folder[input], _folder[output]];

        var (exitCode, errors) = await RunAsync([.. paths, "--in-place", .. more]);

        Assert.Equal(2, exitCode);
        Assert.Contains("--in-place cannot change a file's location", errors, StringComparison.Ordinal);
        AssertSourcesUnchanged();
        Assert.False(Directory.Exists(_folder["out"]));
    }

    [Theory]
    [InlineData("in/")]
    [InlineData("linked")]
    [InlineData("above")]
    public async Task JobsSubmit_WhenResultsWouldOverwriteSources_IsRejectedBeforeSubmitting(string output)
    {
        // With the parent directory as the output, the result of in/in/a.jpg would overwrite in/a.jpg.
        _folder.Write("in/in/a.jpg", Photo);
        var target = output == "above" ? _folder.Path : _folder[output];

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
        [
            "jobs", "submit", _folder["in/"], "--output", target, "--server", "http://127.0.0.1:9", "--watch",
            "--transform", "width=50",
        ]);

        Assert.Equal(2, exitCode);
        Assert.Matches("must differ from the input directory|A result would overwrite", errors);
        AssertSourcesUnchanged();
    }

    private void AssertSourcesUnchanged()
    {
        Assert.All(GetSourceFiles(), file => Assert.Equal(Photo, File.ReadAllBytes(_folder[file])));
        Assert.Contains("in/a.jpg", GetSourceFiles());
    }

    private IEnumerable<string> GetSourceFiles() =>
        _folder.Files.Where(file => file.StartsWith("in/", StringComparison.Ordinal));

    private uint GetWidth(string file) => new MagickImageInfo(File.ReadAllBytes(_folder[file])).Width;

    private static async Task<(int ExitCode, string Errors)> RunAsync(params string[] arguments)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["convert", .. arguments]);
        return (exitCode, errors);
    }
}
