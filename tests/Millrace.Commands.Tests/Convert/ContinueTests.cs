using System.Text;
using ImageMagick;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>Tests which results <c>millrace convert --continue</c> keeps.</summary>
public sealed class ContinueTests : IDisposable
{
    private const uint Side = 200;

    private static readonly Dictionary<string, Func<byte[], byte[]>> Damages = new()
    {
        ["half"] = bytes => bytes[..(bytes.Length / 2)],
        ["short"] = bytes => bytes[..^3],
        ["zeros"] = bytes => new byte[bytes.Length],
        ["zero-tail"] = bytes => [.. bytes[..^100], .. new byte[100]],
        ["zero-page"] = bytes => [.. bytes[..4096], .. new byte[4096], .. bytes[8192..]],
    };

    private readonly TemporaryDirectory _folder = new();

    public static TheoryData<string> Formats => [.. ImageFormats.ResultFormats.Select(format => format.Extension())];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task Continue_ReplacesDamagedResultsAndKeepsAnIntactOne(string extension)
    {
        var (source, kind) = extension == ".svg" ? (CreateSvg(), ".svg") : (CreateNoise(), ".png");
        string[] convert = ["convert", _folder["in"], _folder["out"], "--format", extension[1..], "--continue"];
        _folder.Write("in/intact" + kind, source);
        var (firstCode, _, first) = await MillraceProcess.RunAsync(convert);
        Assert.True(firstCode == 0, first);
        var intact = File.ReadAllBytes(_folder["out/intact" + extension]);
        foreach (var (name, damage) in Damages)
        {
            _folder.Write($"in/{name}{kind}", source);
            _folder.Write($"out/{name}{extension}", damage(intact));
        }

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(convert);

        Assert.True(exitCode == 0, errors);
        Assert.All(Damages.Keys, name => Assert.Equal(intact, File.ReadAllBytes(_folder[$"out/{name}{extension}"])));

        // An icon ends with zeros anyway.
        var damaged = Damages.Values.Count(damage => !damage(intact).SequenceEqual(intact));
        Assert.Contains($"{damaged} converted, 0 failed", errors, StringComparison.Ordinal);
    }

    // Noise makes every result longer than two pages.
    private static byte[] CreateNoise()
    {
        var pixels = new byte[Side * Side * 3];
        new Random(1).NextBytes(pixels);
        using var image = new MagickImage(pixels, new PixelReadSettings(Side, Side, StorageType.Char, "RGB"));
        return image.ToByteArray(MagickFormat.Png);
    }

    private static byte[] CreateSvg() => Encoding.UTF8.GetBytes(
        """<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9">"""
        + string.Concat(Enumerable.Repeat("""<rect width="1" height="1"/>""", 400)) + "</svg>");
}
