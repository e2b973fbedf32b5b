using ImageMagick;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Describes a result as ImageMagick operations on the source, which are independent of the kernel.</summary>
/// <param name="Area">The area of the source as WIDTHxHEIGHT+LEFT+TOP.</param>
/// <param name="Finish">The operations after resizing.</param>
internal sealed record ExpectedImage(string Area, uint Width, uint Height, Action<MagickImage>? Finish = null)
{
    // Two Lanczos implementations differ by less than this. A shift by one pixel causes a larger error.
    private const double ErrorMax = 0.015;

    public void AssertMatches(byte[] source, byte[] result, string url)
    {
        using var expected = new MagickImage(source);
        expected.Crop(new MagickGeometry(Area));
        expected.ResetPage();
        expected.FilterType = FilterType.Lanczos;
        expected.Resize(new MagickGeometry(Width, Height) { IgnoreAspectRatio = true });
        Finish?.Invoke(expected);
        using var actual = new MagickImage(result);
        Assert.Equal((url, expected.Width, expected.Height), (url, actual.Width, actual.Height));
        var error = expected.Compare(actual, ErrorMetric.RootMeanSquared, Channels.RGB);
        Assert.True(error < ErrorMax, $"{url} differs from the expected image by {error}.");
    }
}
