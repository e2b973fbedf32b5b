using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests that a camera raw file is rejected instead of being converted as its thumbnail.</summary>
public sealed class CameraRawTests(Kernels kernels)
{
    private const ushort SubfileType = 254;
    private const ushort Subdirectories = 330;
    private const int ColorFilterArray = 32_803;

    private static TiffFile Thumbnail => TiffFile.Plain(2, [200, 100, 50]);

    [Theory]
    [InlineData("dng")]
    [InlineData("nef")]
    [InlineData("arw")]
    [InlineData("pef")]
    [InlineData("cr2")]
    public async Task TiffWithSensorData_IsRejected(string kind)
    {
        var source = kind switch
        {
            "dng" => Thumbnail.With(50_706, 1).With(Subdirectories, 8).ToArray(),
            "nef" => Thumbnail.With(SubfileType, 1).With(Subdirectories, 8).ToArray(),
            "arw" => WithSubdirectory(TiffFile.Plain(ColorFilterArray, [9])),
            "pef" => TiffFile.Join(Thumbnail, TiffFile.Plain(1, [9]).With(259, 65_535)),
            _ => [.. Thumbnail.ToArray()[..8], .. "CR\x02\0"u8, .. Thumbnail.ToArray()[12..]],
        };

        await AssertRejectedAsync(source);
    }

    [Theory]
    [InlineData("IIRO\b\0\0\0")]
    [InlineData("IIU\0\b\0\0\0")]
    [InlineData("FUJIFILMCCD-RAW 0201")]
    [InlineData("\0\0\0\u0010ftypcrx \0\0\0\u0001")]
    public Task OtherRawFormat_IsRejected(string signature) =>
        AssertRejectedAsync([.. Encoding.ASCII.GetBytes(signature), .. new byte[100]]);

    [Fact]
    public async Task TiffWithSmallerCopyInSubdirectory_IsConverted()
    {
        var source = WithSubdirectory(TiffFile.Plain(2, [1, 2, 3]).With(SubfileType, 1));

        ColorAssert.Near(new(200, 100, 50), (await kernels.RasterAsync(source, "format=png"))[5, 5]);
    }

    // Moves the link to the second directory from the page chain to the SubIFDs tag.
    private static byte[] WithSubdirectory(TiffFile child)
    {
        var link = Thumbnail.With(Subdirectories, 0).ToArray().Length - 4;
        var offset = BitConverter.ToInt32(TiffFile.Join(Thumbnail.With(Subdirectories, 0), child), link);
        var file = TiffFile.Join(Thumbnail.With(Subdirectories, offset), child);
        file.AsSpan(link, 4).Clear();
        return file;
    }

    private async Task AssertRejectedAsync(byte[] source)
    {
        var outcome = await kernels.TryAsync(source, "format=png");

        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        Assert.Contains("DNG", outcome.Reason, StringComparison.Ordinal);
    }
}
