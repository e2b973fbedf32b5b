using System.Text;
using ImageMagick;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>End-to-end tests of <c>millrace convert</c>.</summary>
public sealed class ConvertTests : IDisposable
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("out.webp", MagickFormat.WebP)]
    [InlineData("out.JPG", MagickFormat.Jpeg)]
    [InlineData("deep/er/out.png", MagickFormat.Png)]
    [InlineData("out.heic", MagickFormat.Heic)]
    [InlineData("out.jxl", MagickFormat.Jxl)]
    [InlineData("out.bmp", MagickFormat.Bmp3)]
    [InlineData("out.ico", MagickFormat.Ico)]
    public async Task File_ToFile_UsesTheFormatOfTheExtension(string output, MagickFormat format)
    {
        var (exitCode, said, errors) = await RunAsync(
            TestFiles.PhotoPath("exif6-seeding.jpg"), _folder[output], "--width", "100");

        Assert.True(exitCode == 0, errors);
        Assert.Empty(said);
        var found = new MagickImageInfo(_folder[output]);
        Assert.Equal((format, 100u), (found.Format, found.Width));
        Assert.True(found.Height > found.Width, "The EXIF orientation was not applied.");
        Assert.Equal([output], _folder.Files);
    }

    [Fact]
    public async Task File_IntoADirectory_KeepsItsNameAndGetsTheFormatsExtension()
    {
        var input = _folder.Write("in/a.jpg", Photo);
        Directory.CreateDirectory(_folder["out"]);

        await RunAsync(input, _folder["out"], "--width", "50");
        await RunAsync(input, _folder["out"], "--width", "50", "--format", "webp");

        Assert.Equal(["in/a.jpg", "out/a.jpg", "out/a.webp"], _folder.Files);
    }

    [Fact]
    public async Task Stdin_ToStdout_WritesOnlyTheImage()
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["convert", "-", "-", "--width", "50", "--format", "png"], Photo);

        Assert.True(exitCode == 0, errors);
        Assert.Equal((MagickFormat.Png, 50u), (new MagickImageInfo(output).Format, new MagickImageInfo(output).Width));
    }

    [Fact]
    public async Task Directory_ToDirectory_ConvertsAllImagesAndReportsFailures()
    {
        _folder.Write("in/a.jpg", Photo);
        _folder.Write("in/sub/b.JPEG", Photo);
        _folder.Write("in/sub/deep/c.png", TestFiles.Photo("other/kodak23.png"));
        _folder.Write("in/notes.txt", [1]);
        _folder.Write("in/bad.jpg", BadImage.Named("cut-jpeg"));
        _folder.Write("in/empty.png", []);

        var (exitCode, _, errors) = await RunAsync(_folder["in"], _folder["out"], "--width", "50", "--format", "webp");

        Assert.Equal(1, exitCode);
        Assert.Equal(
            ["out/a.webp", "out/sub/b.webp", "out/sub/deep/c.webp"],
            _folder.Files.Where(file => file.StartsWith("out", StringComparison.Ordinal)));
        Assert.Contains("bad.jpg: The image is damaged", errors, StringComparison.Ordinal);
        Assert.Contains("empty.png: The image is empty", errors, StringComparison.Ordinal);
        Assert.Contains("3 converted, 3 failed", errors, StringComparison.Ordinal);
    }

    // The names contain "ä" in both its precomposed and its decomposed Unicode form.
    [Fact]
    public async Task Directory_WithUnusualFileNames_SkipsNothingSilently()
    {
        string[] names = ["My holiday.JFIF", "scan", "b\u00e4r.Jpg", "ba\u0308r 2.jpeg"];
        foreach (var name in names) _folder.Write("in/" + name, Photo);
        _folder.Write("in/chart.pcx", [10, 5, 1, 8, .. new byte[124]]);
        _folder.Write("in/raw.DNG", [.. "II*\0"u8, .. new byte[60]]);
        _folder.Write("in/notes.txt", "to do"u8.ToArray());

        var (exitCode, _, errors) = await RunAsync(_folder["in"], _folder["out"], "--width", "50", "--format", "webp");

        Assert.Equal(1, exitCode);
        var made = _folder.Files.Where(file => file.StartsWith("out", StringComparison.Ordinal));
        Assert.Equal(
            names.Select(name => "out/" + Path.ChangeExtension(name, ".webp")).Order(StringComparer.Ordinal),
            made.Order(StringComparer.Ordinal));
        Assert.Contains("chart.pcx: ", errors, StringComparison.Ordinal);
        Assert.Contains("raw.DNG: ", errors, StringComparison.Ordinal);
        Assert.Contains("Skipped files that are not images: ", errors, StringComparison.Ordinal);
        Assert.Contains("notes.txt", errors, StringComparison.Ordinal);
    }

    // The second run has nothing to convert but must report the same outcome.
    [Theory]
    [InlineData("notes.txt", 1)]
    [InlineData(".DS_Store", 0)]
    [InlineData("._a.jpg", 0)]
    [InlineData("thumbs.db", 0)]
    public async Task Directory_WithANonImageFile_FailsUnlessItIsASystemFile(string name, int expected)
    {
        _folder.Write("in/a.jpg", Photo);
        _folder.Write("in/" + name, [0, 5, 22, 7]);

        for (var run = 0; run < 2; run++)
        {
            var (exitCode, _, errors) =
                await RunAsync(_folder["in"], _folder["out"], "--width", "50", "--continue");

            Assert.Equal(expected, exitCode);
            Assert.Equal(expected == 1, errors.Contains(name, StringComparison.Ordinal));
        }
        Assert.Equal(["out/a.jpg"], _folder.Files.Where(file => file.StartsWith("out", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Svg_WithScript_IsSanitizedWithAWarning()
    {
        _folder.Write("in.svg", "<svg><script>evil()</script></svg>"u8.ToArray());

        var (exitCode, _, errors) = await RunAsync(_folder["in.svg"], _folder["out.svg"]);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("svg-script", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("evil", File.ReadAllText(_folder["out.svg"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Source_InAReadOnlyFormat_GetsTheExtensionOfTheOutputFormat()
    {
        _folder.Write("in/drawing.svg", "<svg xmlns='http://www.w3.org/2000/svg' width='40' height='30'/>"u8.ToArray());

        var (exitCode, _, errors) = await RunAsync(_folder["in"], _folder["out"], "--width", "20");

        Assert.True(exitCode == 0, errors);
        Assert.Equal(["in/drawing.svg", "out/drawing.png"], _folder.Files);
    }

    [Fact]
    public async Task Directory_ContainingTheOutputDirectory_DoesNotConvertItsOwnResults()
    {
        _folder.Write("in/a.jpg", Photo);

        for (var run = 0; run < 2; run++)
            await RunAsync(_folder["in"] + "/", _folder["in/small"] + "/", "--width", "50");

        Assert.Equal(["in/a.jpg", "in/small/a.jpg"], _folder.Files);
    }

    // Phones often save several files with the same base name. The second run overwrites the results of the first.
    [Theory]
    [InlineData("", "a.PNG", "a.svg.png", "b.jpg")]
    [InlineData("webp", "a.PNG.webp", "a.svg.webp", "b.webp")]
    public async Task Directory_WithEqualBaseNames_UsesStableDistinctNames(string format, params string[] expected)
    {
        _folder.Write("in/a.PNG", TestFiles.Photo("other/kodak23.png"));
        _folder.Write("in/a.svg", "<svg xmlns='http://www.w3.org/2000/svg' width='40' height='30'/>"u8.ToArray());
        _folder.Write("in/b.jpg", Photo);
        string[] options = format.Length > 0 ? ["--width", "20", "--format", format] : ["--width", "20"];

        for (var run = 0; run < 2; run++)
        {
            var (exitCode, _, errors) = await RunAsync([_folder["in"], _folder["out"], .. options]);

            Assert.True(exitCode == 0, errors);
            Assert.Single(errors.Split('\n'), line => line.Contains("name collisions", StringComparison.Ordinal));
            Assert.Equal(
                expected.Select(name => "out/" + name),
                _folder.Files.Where(file => file.StartsWith("out", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public async Task Directory_WithAnUnresolvableNameCollision_IsRejectedBeforeConverting()
    {
        _folder.Write("in/a.jpg", Photo);
        _folder.Write("in/a.png", TestFiles.Photo("other/kodak23.png"));
        _folder.Write("in/a.png.jpg", Photo);

        var (exitCode, _, errors) = await RunAsync(_folder["in"], _folder["out"], "--format", "jpeg");

        Assert.Equal(2, exitCode);
        Assert.Contains("would both be written to", errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["out"]));
    }

    [Fact]
    public async Task Watermark_FromAFile_IsApplied()
    {
        using var mark = new MagickImage(MagickColors.Red, 20, 20);
        var path = _folder.Write("mark.png", mark.ToByteArray(MagickFormat.Png));

        var (exitCode, _, errors) = await RunAsync(
            TestFiles.PhotoPath("p16-fossa.jpg"), _folder["out.png"], "--width", "100", "--watermark", path,
            "--watermark-gravity", "north-west");

        Assert.True(exitCode == 0, errors);
        using var found = new MagickImage(_folder["out.png"]);
        Assert.Equal([255, 0, 0], found.GetPixels().ToByteArray(10, 10, 1, 1, PixelMapping.RGB));
    }

    public static TheoryData<int, string, string> InvalidInputs() => new()
    {
        { 2, "width: '0' is not allowed", "PHOTO|OUT|--width|0" },
        { 2, "format: 'auto' is not allowed", "PHOTO|OUT|--format|auto" },
        { 2, "format: 'psd' is not allowed", "PHOTO|EMPTY/out.psd" },
        { 2, "--widht", "PHOTO|OUT|--widht|5" },
        { 2, "is not a file or directory", "/nowhere/a.jpg|OUT" },
        { 2, "No images were found in", "EMPTY|OUT" },
        { 2, "/nowhere/mark.png", "PHOTO|OUT|--watermark|/nowhere/mark.png" },
        { 2, "watermark-gravity", "PHOTO|OUT|--watermark-gravity|south" },
        { 2, "--kernels", "PHOTO|OUT|--kernels|0" },
        { 2, "output", "PHOTO" },
        { 2, "--in-place", "PHOTO|--in-place|--width|1,2" },
        { 2, "stdout", "PHOTO|-|--width|1,2" },
        { 2, "stdin", "-|--in-place" },
        { 2, "--continue", "PHOTO|--in-place|--continue" },
        { 1, "PHOTO: ", "PHOTO|FILE/out.webp" },
        { 1, "PHOTO: ", "PHOTO|/proc/out.webp" },
        { 1, "Text is not supported", "TEXT|OUT" },
    };

    [Theory]
    [MemberData(nameof(InvalidInputs))]
    public async Task InvalidInput_IsReportedAndLeavesNoFiles(int expected, string named, string arguments)
    {
        Directory.CreateDirectory(_folder["empty"]);
        var file = _folder.Write("file", "This is no image."u8.ToArray());
        var photo = TestFiles.PhotoPath("p16-fossa.jpg");
        var list = arguments.Replace("PHOTO", photo, StringComparison.Ordinal)
            .Replace("FILE", file, StringComparison.Ordinal).Replace("TEXT", file, StringComparison.Ordinal)
            .Replace("OUT", _folder["out.webp"], StringComparison.Ordinal)
            .Replace("EMPTY", _folder["empty"], StringComparison.Ordinal);

        var (exitCode, output, errors) = await RunAsync(list.Split('|'));

        Assert.True(exitCode == expected, $"exit code {exitCode}: {errors}");
        Assert.Empty(output);
        Assert.Contains(named.Replace("PHOTO", photo, StringComparison.Ordinal), errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("--sandbox", errors, StringComparison.Ordinal);
        Assert.Equal(["file"], _folder.Files);
    }

    [Fact]
    public async Task Help_NamesEveryParameter()
    {
        var (exitCode, output, _) = await MillraceProcess.RunAsync(["convert", "--help"]);

        Assert.Equal(0, exitCode);
        Assert.Contains("--watermark-opacity", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
        Assert.Contains("millrace convert photo.jpg", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Image_OverTheByteLimit_IsReported()
    {
        var path = _folder.Write("long.jpg", Photo);
        using (var file = File.OpenHandle(path, access: FileAccess.Write)) RandomAccess.SetLength(file, 513L << 20);

        var (exitCode, _, errors) = await RunAsync(path, _folder["out.webp"]);

        Assert.Equal(1, exitCode);
        Assert.Contains("bytes", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Image_FarOverTheByteLimit_IsRejectedWithoutBeingRead()
    {
        var path = _folder.Write("long.jpg", Photo);
        using (var file = File.OpenWrite(path)) file.SetLength(3L << 30);

        var (exitCode, _, errors) = await RunAsync(path, _folder["out.webp"]);

        Assert.Equal(1, exitCode);
        Assert.Contains("exceeds the size limit", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Directory_WithContinue_ConvertsOnlyMissingOrOutdatedResults()
    {
        string[] convert = [_folder["in"], _folder["out"], "--width", "50", "--continue"];
        foreach (var name in new[] { "done", "missing", "changed" }) _folder.Write($"in/{name}.jpg", Photo);
        foreach (var name in new[] { "done", "changed" }) _folder.Write($"out/{name}.jpg", Photo);
        File.SetLastWriteTimeUtc(_folder["out/changed.jpg"], DateTime.UnixEpoch);

        var (exitCode, _, errors) = await RunAsync(convert);
        var (again, _, nothing) = await RunAsync(convert);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("2 converted, 0 failed", errors, StringComparison.Ordinal);
        Assert.Equal(Photo, File.ReadAllBytes(_folder["out/done.jpg"]));
        Assert.Equal((0, "millrace: All output files are already up to date."), (again, nothing.Trim()));
    }

    [Fact]
    public async Task Image_LargerThanTheServersDefaultLimit_IsConverted()
    {
        var path = _folder.Write("long.jpg", [.. Photo, .. new byte[129 << 20]]);

        var (exitCode, _, errors) = await RunAsync(path, _folder["out.webp"], "--width", "50");

        Assert.True(exitCode == 0, errors);
    }

    [Fact]
    public async Task Image_TruncatedWithOnDamageKeep_IsConvertedWithAWarning()
    {
        var path = _folder.Write("half.jpg", Photo[..(Photo.Length / 2)]);

        var (exitCode, _, errors) = await RunAsync(path, _folder["out.webp"], "--on-damage", "keep");

        Assert.True(exitCode == 0, errors);
        Assert.Contains("half.jpg: The image is damaged. The readable part", errors, StringComparison.Ordinal);
    }

    private static Task<(int ExitCode, byte[] Output, string Errors)> RunAsync(params string[] arguments) =>
        MillraceProcess.RunAsync(["convert", .. arguments]);
}
