using Millrace.Imaging.Info;

namespace Millrace.Imaging.Tests.Info;

/// <summary>Compares hashes with the output of the npm packages blurhash 2.0.5 and thumbhash 0.1.1.</summary>
public sealed class HashTests
{
    [Theory]
    [InlineData(7, 1, 1, "00EWYC")]
    [InlineData(1, 4, 3, "LK7NnjU{Z8ojDfigizc-oMj@gJi~")]
    public void Blurhash_MatchesReferenceImplementation(int red, int across, int down, string hash) =>
        Assert.Equal(hash, Blurhash.Encode(CreatePixels(20, 32, hasAlpha: false, red), across, down));

    [Theory]
    [InlineData(32, 20, false, "JhUKLIxQZ4l2d4iHh4dwRgh5eA==")]
    [InlineData(20, 32, false, "ZPUJNAhgNnZ5h3d3eHdkYAdtiw==")]
    [InlineData(24, 24, true, "JQWGFQYXYIeFh5p4h1GACk6LZWiXYweCdA==")]
    public void Thumbhash_MatchesReferenceImplementation(int width, int height, bool hasAlpha, string hash) =>
        Assert.Equal(hash, Convert.ToBase64String(Thumbhash.Encode(CreatePixels(width, height, hasAlpha))));

    [Fact]
    public void Hashes_WithSinglePixelOrTransparentImage_AreNotEmpty()
    {
        Assert.Equal(28, Blurhash.Encode(CreatePixels(1, 1, hasAlpha: false), 4, 3).Length);
        Assert.NotEmpty(Thumbhash.Encode(new PixelView(new byte[4 * 6], 3, 2)));
    }

    private static PixelView CreatePixels(int width, int height, bool hasAlpha, int red = 7)
    {
        var bytes = new byte[4 * width * height];
        for (var y = 0; y < height; y++)
        {
            for (var x = 0; x < width; x++)
            {
                var at = 4 * (y * width + x);
                (bytes[at], bytes[at + 1]) = ((byte)(x * red + y * 3), (byte)(x * x + y * 5));
                (bytes[at + 2], bytes[at + 3]) = ((byte)(200 + x * 2 - y), (byte)(hasAlpha ? x * 11 + y * 13 : 255));
            }
        }
        return new PixelView(bytes, width, height);
    }
}
