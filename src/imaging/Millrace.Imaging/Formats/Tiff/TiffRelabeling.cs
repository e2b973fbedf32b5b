using static Millrace.Imaging.Formats.Tiff.TiffLayout;

namespace Millrace.Imaging.Formats.Tiff;

/// <summary>
/// Changes the tags of the TIFF pages that libvips rejects or misreads, so that it decompresses their data as something
/// that it knows. No data moves. The kernel then restores the meaning of the samples.
/// </summary>
public static class TiffRelabeling
{
    private const int Long = 4;
    private const int Unsigned = 1;

    // A private tag without a meaning.
    private const int IgnoredTag = 65_000;

    // libtiff requires these to agree with the number of samples: ExtraSamples, SMinSampleValue and SMaxSampleValue.
    private static ReadOnlySpan<ushort> PerSampleTags => [ExtraSamplesTag, 340, 341];

    /// <summary>
    /// Returns whether the page becomes one gray channel, in which tiled planes lie below each other, and a packed
    /// sample consists of several pixels of <see cref="GetDigitBits"/>.
    /// </summary>
    public static bool BecomesGray(TiffLayout page) => page.IsPacked || page.HasTiledPlanes;

    /// <summary>Returns whether the page becomes RGB, because libvips would not convert its colors.</summary>
    public static bool BecomesRgb(TiffLayout page) => page is { IsJpeg: false }
        and ({ Photometric: TiffPhotometric.YCbCr, IsSubsampled: false }
            or { Photometric: TiffPhotometric.CieLab or TiffPhotometric.IccLab, BitsPerSample: 8 });

    /// <summary>Returns the largest depth that libvips unpacks and that divides a packed sample: 1, 2 or 4.</summary>
    public static int GetDigitBits(TiffLayout page) => 1 << int.TrailingZeroCount(page.BitsPerSample);

    /// <summary>Returns the distance in rows between tiled planes.</summary>
    public static long GetPlaneRows(TiffLayout page) => RoundUp(page.Height, page.TileHeight);

    /// <param name="pages">Pages that <see cref="TiffSupport"/> accepts.</param>
    /// <returns>A changed copy, or the same array if libvips reads all of the pages correctly.</returns>
    public static byte[] Apply(byte[] tiff, IReadOnlyList<TiffLayout> pages)
    {
        if (!pages.Any(IsChanged)) return tiff;
        var changed = tiff.ToArray();
        foreach (var page in pages)
        {
            if (page.IsDeclaredSigned) Set(changed, page, SampleFormatTag, Unsigned);
            if (page.JpegStream is var (start, length)) DeclareJpeg(changed, page, start, length);
            else if (BecomesGray(page)) DeclareGray(changed, page);
            else if (BecomesRgb(page)) Set(changed, page, PhotometricTag, (int)TiffPhotometric.Rgb);
        }
        return changed;
    }

    /// <summary>Returns the number of gray pixels that a pixel of a packed page becomes in each plane.</summary>
    internal static long CountDigits(TiffLayout page) =>
        page.BitsPerSample / GetDigitBits(page) * (page.IsPlanar ? 1L : page.Samples);

    private static bool IsChanged(TiffLayout page) =>
        BecomesGray(page) || BecomesRgb(page) || page.IsDeclaredSigned || page.JpegStream is not null;

    private static long RoundUp(long length, int tile) => tile > 0 ? (length + tile - 1) / tile * tile : length;

    // A strip of the current JPEG compression can be a complete JPEG file.
    private static void DeclareJpeg(byte[] tiff, TiffLayout page, long start, long length)
    {
        Set(tiff, page, CompressionTag, TiffLayout.Jpeg);
        Set(tiff, page, OffsetsTag, start);
        Set(tiff, page, LengthsTag, length);
        Set(tiff, page, RowsTag, page.Height);
        // Many old files declare RGB, although their data is YCbCr.
        if (page.Samples == 3) Set(tiff, page, PhotometricTag, (int)TiffPhotometric.YCbCr);
    }

    private static void DeclareGray(byte[] tiff, TiffLayout page)
    {
        Set(tiff, page, PhotometricTag, (int)TiffPhotometric.Gray);
        Set(tiff, page, SamplesTag, 1);
        Set(tiff, page, PlanesTag, 1);
        foreach (var tag in PerSampleTags) Remove(tiff, page, tag);
        if (page.HasTiledPlanes) Set(tiff, page, HeightTag, GetPlaneRows(page) * page.Samples);
        if (!page.IsPacked) return;
        Set(tiff, page, BitsTag, GetDigitBits(page));
        // libvips rejects a tile that is much wider than the image.
        Set(tiff, page, WidthTag, RoundUp(page.Width, page.TileWidth) * CountDigits(page));
        Set(tiff, page, TileWidthTag, page.TileWidth * CountDigits(page));
    }

    // Gives an existing entry one value.
    private static void Set(byte[] tiff, TiffLayout page, ushort tag, long value)
    {
        var reader = TiffDirectory.Open(tiff);
        if (TiffDirectory.FindEntry(reader, page.Directory, tag) is not { } entry) return;
        var fieldBytes = TiffDirectory.GetFieldBytes(reader);
        TiffEntry.WriteNumber(tiff, entry.Position + 2, size: 2, Long);
        TiffEntry.WriteNumber(tiff, entry.Position + 4, fieldBytes, 1);
        TiffEntry.WriteNumber(tiff, entry.Position + 4 + fieldBytes, size: 4, Math.Min(value, uint.MaxValue));
    }

    private static void Remove(byte[] tiff, TiffLayout page, ushort tag)
    {
        if (TiffDirectory.FindEntry(TiffDirectory.Open(tiff), page.Directory, tag) is { } entry)
            TiffEntry.WriteNumber(tiff, entry.Position, size: 2, IgnoredTag + tag);
    }
}
