using Millrace.Imaging.Privacy;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Formats;

public sealed class MetadataEraserTests
{
    private static readonly byte[] GifStart = [.. "GIF89a"u8, 1, 0, 1, 0, 0, 0, 0];
    private static readonly byte[] GifEnd = [0x2C, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2, 2, 0x44, 1, 0, 0x3B];

    [Fact]
    public void Erase_Gif_ClearsCommentsAndIptcButNotTheLoopCount()
    {
        byte[] loop = [0x21, 0xFF, 11, .. "NETSCAPE2.0"u8, 3, 1, 0, 0, 0];
        byte[] file =
        [
            .. GifStart, .. loop, 0x21, 0xFF, 11, .. "MGKIPTC0000"u8, 3, .. "Tur"u8, 2, .. "ku"u8, 0,
            0x21, 0xFE, 4, .. "mine"u8, 0, .. GifEnd,
        ];

        MetadataEraser.Erase(file, MetadataPolicy.Copyright);

        byte[] iptc = [0x21, 0xFF, 11, .. new byte[11], 3, 0, 0, 0, 2, 0, 0, 0];
        Assert.Equal([.. GifStart, .. loop, .. iptc, 0x21, 0xFE, 4, 0, 0, 0, 0, 0, .. GifEnd], file);
    }

    // Some editors overwrite a screenshot with its cropped version, and leave the rest of the old file.
    [Fact]
    public void Erase_Png_ClearsWhatFollowsTheImage()
    {
        byte[] png = [0x89, .. "PNG\r\n\x1A\n"u8, 0, 0, 0, 0, .. "IEND"u8, 0xAE, 0x42, 0x60, 0x82];
        byte[] file = [.. png, .. "rest"u8];

        MetadataEraser.Erase(file, MetadataPolicy.Copyright);

        Assert.Equal([.. png, 0, 0, 0, 0], file);
    }
}
