using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.FastPath;

/// <summary>An opaque 8-bit RGB or grayscale TIFF, which <see cref="TiffRows"/> or libvips decodes.</summary>
internal sealed class TiffSource(byte[] bytes, ImageHeader header, SampleLayout layout) : IPlanarSource
{
    public (int Width, int Height) Size => layout.OrientedSize;

    public ReadOnlyMemory<byte> Profile { get; private init; }

    // Only a few strips or rows of tiles are in memory.
    public int PixelBytes => 1;

    public static TiffSource? Open(byte[] bytes, ImageHeader header) => Read(bytes, header, source =>
    {
        using var image = source.Read(source.Width, source.Height);
        // An error in the directories must not depend on which decoder reads the pixels.
        DecoderWarnings.Check();
        return image is { Format: Enums.BandFormat.Uchar }
            and ({ Bands: 3, Interpretation: Enums.Interpretation.Srgb }
                or { Bands: 1, Interpretation: Enums.Interpretation.Bw })
            ? new TiffSource(
                bytes, header,
                new(image.Width, image.Height) { IsGray = image.Bands == 1, Orientation = source.Orientation })
            {
                Profile = Colors.GetProfile(image),
            }
            : null;
    });

    public CopyrightNotices ReadNotices() => Read(bytes, header, source =>
    {
        using var image = source.Read(source.Width, source.Height);
        return SourceMetadata.ReadNotices(image);
    }) ?? CopyrightNotices.None;

    public PlanarImage? Resize(Framing framing) =>
        Resize(framing, new TiffRows(bytes, layout.Width, layout.Height, layout.IsGray ? 1 : 3).Read)
        ?? Read(bytes, header, source => Resize(framing, consumer =>
        {
            source.ReadRows(consumer);
            return true;
        }));

    private PlanarImage? Resize(Framing framing, Func<Action<ReadOnlySpan<byte>>, bool> readRows)
    {
        using var resizer = SampleResizer.Create(layout, framing);
        return resizer is not null
            && readRows(layout.IsGray ? row => resizer.AddSamples(0, row) : row => resizer.AddPixels(row, 3))
            ? resizer.Finish()
            : null;
    }

    // Returns null if the file is corrupt.
    private static T? Read<T>(byte[] bytes, ImageHeader header, Func<SourceImage, T?> read) where T : class
    {
        try
        {
            using var source = SourceImage.Open(bytes, header, Transform.None, framesUsed: 1);
            return read(source);
        }
        catch (VipsException)
        {
            return null;
        }
    }
}
