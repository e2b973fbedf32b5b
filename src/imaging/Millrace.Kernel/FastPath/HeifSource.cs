using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.FastPath;

/// <summary>An opaque 8-bit AVIF or HEIC with the BT.601 matrix, which is decoded tile by tile.</summary>
internal sealed class HeifSource(byte[] bytes, ImageHeader header, HeifImage image) : IPlanarSource
{
    // The smoothing filters of HEVC take a fifth of the decoding time. Their effect is invisible after this reduction,
    // unless the image is so strongly compressed that it has large blocks.
    private const int UnfilteredReductionMin = 4;
    private const int UnfilteredPixelsPerByteMax = 32;

    // The pixels of a tile may exceed those of the image by this factor.
    private const int TileOverhang = 2;

    private readonly SampleLayout _layout = new(image.Width, image.Height) { Orientation = image.Orientation };

    public (int Width, int Height) Size => _layout.OrientedSize;

    public ReadOnlyMemory<byte> Profile { get; private set; } = image.Profile;

    // The decoder's planes and tables, and the row of tiles.
    public int PixelBytes => 6;

    public static HeifSource? Open(byte[] bytes, ImageHeader header)
    {
        if (HeifImage.Read(bytes, header) is not { } image || !image.Tiles.All(tile => Has8Bits(header, tile)))
            return null;
        return image.Color is not { } color || IsSupported(color) ? new(bytes, header, image) : null;
    }

    public CopyrightNotices ReadNotices() => CopyrightNotices.Read(
        BoxedExif.Read(image.FindItems(bytes, "Exif"u8).FirstOrDefault().ToArray()),
        image.FindItems(bytes, "mime"u8).Find(item => item.Span.IndexOf("RDF"u8) >= 0).Span, []);

    public PlanarImage? Resize(Framing framing)
    {
        var skipsFilters = framing.GetReduction(Size) >= UnfilteredReductionMin
            && header.PixelsPerFrame <= UnfilteredPixelsPerByteMax * image.Tiles.Sum(tile => (long)tile.Data.Length);
        var pixelsMax = TileOverhang * header.PixelsPerFrame;
        TileAssembler? assembler = null;
        try
        {
            return new TileQueue(image.Tiles, Decode, Add).DecodeAll() ? assembler!.Finish() : null;
        }
        finally
        {
            assembler?.Dispose();
        }

        bool Decode(HeifTile tile, TileConsumer consumer) => header.Format == ImageFormat.Avif
            ? Av1Decoder.Decode([tile.Data], pixelsMax, consumer)
            : De265Decoder.Decode(tile, skipsFilters, consumer);

        bool Add(DecodedTile tile) =>
            tile.Bits == 8 && (assembler ??= CreateAssembler(tile, framing))?.Add(tile) == true;
    }

    // Checks the declared depth, so that deep images are not decoded twice.
    private static bool Has8Bits(ImageHeader header, HeifTile tile) => header.Format == ImageFormat.Avif
        ? tile.Configuration is [_, _, var flags, ..] && (flags & 0x40) == 0
        : tile.Configuration.Length > 17 && (tile.Configuration[17] & 7) == 0;

    // Matrices 5 and 6 are BT.601, and decoders also use it if the matrix is unspecified (2).
    private static bool IsSupported(CodePoints color) => color.Matrix is 2 or 5 or 6
        && ColorDescription.FromCodePoints(color.Primaries, color.Transfer) is null or { Curve: TransferCurve.Srgb };

    private TileAssembler? CreateAssembler(DecodedTile first, Framing framing)
    {
        var color = image.Color ?? first.Color;
        if (!IsSupported(color) || !TileAssembler.Fits(image, first)) return null;
        if (!image.IsGrid && (first.Width, first.Height) != (header.Width, header.Height)) return null;
        if (Profile.IsEmpty && ColorDescription.FromCodePoints(color.Primaries, color.Transfer) is { } description)
            Profile = IccProfileBuilder.Build(description);
        var layout = _layout with
        {
            IsGray = first.ChromaFormat == 0,
            Sampling = first.GetSampling(1),
            IsLimitedRange = !color.IsFullRange,
        };
        return SampleResizer.Create(layout, framing) is { } resizer ? new(image, first, resizer) : null;
    }
}
