using Millrace.Imaging.Formats.Tiff;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>Restores a page after <see cref="TiffRelabeling"/>, and applies the tags that libvips ignores.</summary>
internal static class TiffNormalizer
{
    /// <summary>Gives the page its colors, at most one alpha channel, and square pixels.</summary>
    public static void Restore(WorkingImage picture, TiffLayout page)
    {
        if (page.IsSigned) picture.Apply(image => RemoveSign(image, page));
        if (TiffRelabeling.BecomesGray(page)) RestoreChannels(picture, page);
        if (page.ExtraSamples > 0) picture.Apply(image => KeepAlpha(image, page));
        if (TiffRelabeling.BecomesRgb(page)) picture.Apply(image => TiffColors.Convert(image, page.Photometric));
        if (page.SquareSize != (page.Width, page.Height)) picture.Apply(image => Stretch(image, page));
    }

    /// <summary>
    /// Reduces wider samples to 16 bits, which is the most that libvips can convert with a profile. Floating-point
    /// samples without a profile stay, because they are linear light.
    /// </summary>
    public static Image LimitDepth(Image image, TiffLayout page)
    {
        double? white = image.Format switch
        {
            Enums.BandFormat.Uint => uint.MaxValue,
            _ when page.IsFloat && (page.Photometric == TiffPhotometric.Cmyk || Colors.HasMatchingProfile(image)) => 1,
            _ => null,
        };
        if (white is null) return image;
        using var reduced = Scale(image, ushort.MaxValue / white.Value, Enums.BandFormat.Ushort);
        return Label(reduced, page);
    }

    // The samples use the whole range of their type, so inverting the sign bit makes the lowest number 0.
    private static Image RemoveSign(Image image, TiffLayout page) =>
        image.BooleanConst(Enums.OperationBoolean.Eor, [1 << (page.BitsPerSample - 1)]);

    private static void RestoreChannels(WorkingImage picture, TiffLayout page)
    {
        if (page.IsPacked) picture.Apply(image => Unpack(image, page));
        picture.Apply(image => page.HasTiledPlanes ? JoinPlanes(image, page) : image.Bandfold(page.Samples));
        picture.Apply(image => image.ExtractArea(0, 0, (int)page.Width, image.Height));
        if (page.Photometric == TiffPhotometric.InvertedGray) picture.Apply(InvertGray);
        picture.Apply(image => Label(image, page));
        if (page.IsPremultiplied) picture.Apply(image => Unpremultiply(image, page));
    }

    // libvips has expanded each digit of a sample to the range of a byte. The first digit is the highest.
    private static Image Unpack(Image image, TiffLayout page)
    {
        var digitBits = TiffRelabeling.GetDigitBits(page);
        var count = page.BitsPerSample / digitBits;
        var weights = new double[1, count];
        for (var i = 0; i < count; i++)
            weights[0, i] = ((1 << digitBits) - 1.0) / byte.MaxValue * (1 << (digitBits * (count - 1 - i)));
        using var digits = image.Bandfold(count);
        using var matrix = Image.NewFromArray(weights);
        using var samples = digits.Recomb(matrix);
        return Scale(samples, ushort.MaxValue / ((1 << page.BitsPerSample) - 1.0), Enums.BandFormat.Ushort);
    }

    // The decoder caches only two rows of tiles, which the planes would take from each other.
    private static Image JoinPlanes(Image image, TiffLayout page)
    {
        var rows = (int)TiffRelabeling.GetPlaneRows(page);
        using var joined = new WorkingImage(ReadPlane(0), frames: 1);
        for (var index = 1; index < page.Samples; index++)
        {
            using var plane = ReadPlane(index);
            joined.Apply(earlier => earlier.Bandjoin(plane));
        }
        return joined.Image.Copy();

        Image ReadPlane(int index)
        {
            using var plane = image.ExtractArea(0, index * rows, image.Width, (int)page.Height);
            return plane.Tilecache(image.Width, page.TileHeight, maxTiles: 2);
        }
    }

    private static Image InvertGray(Image image)
    {
        using var gray = image.ExtractBand(0);
        if (image.Bands == 1) return gray.Invert();
        using var inverted = gray.Invert();
        using var extra = image.ExtractBand(1, n: image.Bands - 1);
        return inverted.Bandjoin(extra);
    }

    private static Image Unpremultiply(Image image, TiffLayout page)
    {
        var opaque = page.IsFloat ? 1 : Math.Pow(2, page.IsPacked ? 16 : page.BitsPerSample) - 1;
        using var straight = image.Unpremultiply(opaque, image.Bands - page.ExtraSamples + page.AlphaIndex);
        return page.IsFloat ? straight.Copy() : Scale(straight, 1, image.Format);
    }

    // libvips takes any extra channel for alpha, even a saved selection or a spot color.
    private static Image KeepAlpha(Image image, TiffLayout page)
    {
        var count = image.Bands - page.ExtraSamples;
        if (count < 1 || page is { ExtraSamples: 1, AlphaIndex: 0 }) return image;
        using var kept = new WorkingImage(image.ExtractBand(0, n: count), frames: 1);
        if (page.AlphaIndex is { } index)
        {
            using var alpha = image.ExtractBand(count + index);
            kept.Apply(colors => colors.Bandjoin(alpha));
        }
        return count == 1 ? Label(kept.Image, page) : kept.Image.Copy();
    }

    // The offsets align the centers of the pixels.
    private static Image Stretch(Image image, TiffLayout page)
    {
        var (width, height) = ((int)page.SquareSize.Width, (int)page.SquareSize.Height);
        var (across, down) = ((double)width / image.Width, (double)height / image.Height);
        using var bilinear = Interpolate.NewFromName("bilinear");
        using var stretched = image.Affine(
            [across, 0, 0, down], interpolate: bilinear, oarea: [0, 0, width, height], idx: (1 - (1 / across)) / 2,
            idy: (1 - (1 / down)) / 2, extend: Enums.Extend.Copy);
        var resolution = Math.Max(image.Xres, image.Yres);
        return stretched.Copy(xres: resolution, yres: resolution);
    }

    private static Image Scale(Image image, double factor, Enums.BandFormat format)
    {
        // A cast truncates.
        using var scaled = image.Linear([factor], [0.5]);
        return scaled.Cast(format);
    }

    private static Image Label(Image image, TiffLayout page) => image.Copy(
        interpretation: (page.Photometric, image.Format) switch
        {
            (TiffPhotometric.Cmyk, _) => Enums.Interpretation.Cmyk,
            (TiffPhotometric.Rgb, Enums.BandFormat.Ushort) => Enums.Interpretation.Rgb16,
            (TiffPhotometric.Rgb, _) => page.IsFloat ? Enums.Interpretation.Scrgb : Enums.Interpretation.Srgb,
            (_, Enums.BandFormat.Ushort) => Enums.Interpretation.Grey16,
            _ => Enums.Interpretation.Bw,
        });
}
