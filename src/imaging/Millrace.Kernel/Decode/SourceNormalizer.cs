using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Webp;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Repairs an encoded image before libvips loads it and normalizes the loaded pixels. Later steps receive only
/// grayscale, RGB, CMYK or Lab, with at most one extra channel, and with an ICC profile if the colors are not sRGB.
/// </summary>
internal sealed class SourceNormalizer
{
    private readonly SourceFile _file;
    private readonly ColorDescription? _coding;
    private readonly AvifNormalizer? _avif;
    private readonly List<TiffLayout>? _tiffPages;
    private readonly bool _hasHiddenFrame;
    private readonly int _firstPage;

    private SourceNormalizer(SourceFile file, byte[] bytes, Transform transform)
    {
        (_file, var header) = (file, file.Header);
        (_firstPage, var pages) = transform.GetPageRange(header) ?? (0, 1);
        _coding = HeaderProbe.ReadColor(bytes, header.Format);
        Bytes = bytes;
        switch (header.Format)
        {
            case ImageFormat.Avif:
                _avif = new AvifNormalizer(bytes, transform.Thumbnail);
                Bytes = _avif.Bytes;
                break;
            case ImageFormat.Tiff:
                _tiffPages = ReadTiffPages(bytes, _firstPage, pages);
                Bytes = TiffRelabeling.Apply(bytes, _tiffPages);
                break;
            case ImageFormat.Gif when GifCanvas.InsertFrame(bytes) is { } longer:
                (Bytes, _hasHiddenFrame) = (longer, true);
                break;
        }
    }

    /// <summary>The bytes to pass to libvips.</summary>
    public byte[] Bytes { get; }

    /// <summary>Whether libvips must load the image for random access.</summary>
    public bool NeedsRandomAccess => _avif is { NeedsRandomAccess: true };

    /// <summary>Repairs an encoded image and determines how to normalize its pixels.</summary>
    /// <param name="file">The image, which is not modified. It must not be disposed before the last load.</param>
    /// <param name="pixels">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
    /// <param name="transform">The transform, which selects the pages or the embedded thumbnail.</param>
    public static SourceNormalizer Create(SourceFile file, DecodeCache? pixels, Transform transform)
    {
        var (bytes, header) = (file.Bytes, file.Header);
        var repaired = header.Format switch
        {
            ImageFormat.Jpeg => JpegRepair.Apply(bytes),
            ImageFormat.Gif => GifRepair.Apply(bytes),
            ImageFormat.Webp => WebpRepair.Apply(bytes),
            _ => bytes,
        };
        if (header.Format == ImageFormat.Jpeg && (header.Progressive || HeaderProbe.Is12BitJpeg(repaired)))
        {
            var sequential = pixels is null
                ? SequentialTranscoder.Rewrite(repaired)
                : pixels.GetSequentialJpeg(repaired);
            // libvips supports only 8-bit JPEG.
            if (sequential is null && HeaderProbe.Is12BitJpeg(repaired))
                throw ImageDecodeException.Damaged("12-bit JPEG");
            repaired = sequential ?? repaired;
        }
        return new SourceNormalizer(file, repaired, transform);
    }

    /// <summary>Returns the option that makes libvips load a page, to append to other options.</summary>
    /// <param name="page">The position among the selected pages.</param>
    public string GetPageOption(int page = 0)
    {
        var index = _tiffPages?[page].Index ?? (_firstPage + page + (_hasHiddenFrame ? 1 : 0));
        return index == 0 ? "" : FormattableString.Invariant($",page={index}");
    }

    /// <summary>Opens the first selected page of a GIF or TIFF with the sample format of the file.</summary>
    public Image Describe()
    {
        var opened = Vips.Load(Bytes, "fail_on=none" + GetPageOption(), Enums.Access.Sequential);
        using var picture = new WorkingImage(opened, frames: 1);
        if (_tiffPages is not null) TiffNormalizer.Restore(picture, _tiffPages[0]);
        return picture.Image.Copy();
    }

    /// <summary>Normalizes an image that libvips has loaded. Takes ownership of <paramref name="opened"/>.</summary>
    /// <param name="page">The position among the selected pages.</param>
    public Image Apply(Image opened, int page = 0)
    {
        using var picture = new WorkingImage(_file.AddPixels(opened), frames: 1);
        if (_tiffPages?[page] is { } layout)
        {
            TiffNormalizer.Restore(picture, layout);
            picture.Apply(image => TiffNormalizer.LimitDepth(image, layout));
        }
        if (_hasHiddenFrame) picture.Apply(FrameTiming.RemoveFirstDelay);
        picture.Apply(DropExtraChannels);
        _avif?.Apply(picture);
        if (_coding is { } coding && IccProfileBuilder.Build(coding) is { } profile)
        {
            picture.Apply(EnsureRgb);
            picture.Apply(image => Colors.WithProfile(image, profile));
        }
        return picture.Image.Copy();
    }

    private static List<TiffLayout> ReadTiffPages(byte[] bytes, int first, int count)
    {
        var pages = TiffLayout.ReadPages(bytes, first, count);
        if (pages.Count < count) throw ImageDecodeException.Damaged("TIFF");
        return pages.Select(TiffSupport.Check).FirstOrDefault(error => error is not null) is { } unsupported
            ? throw ImageDecodeException.Unsupported(unsupported.Reason)
            : pages;
    }

    // Of the extra channels that a file does not explain, only the first can be alpha.
    private static Image DropExtraChannels(Image image)
    {
        var colors = image.Interpretation switch
        {
            Enums.Interpretation.Bw or Enums.Interpretation.Grey16 => 1,
            Enums.Interpretation.Cmyk => 4,
            _ => 3,
        };
        return image.Bands > colors + 1 ? image.ExtractBand(0, n: colors + 1) : image;
    }

    // The generated profile is an RGB profile, so grayscale images must be converted to RGB.
    private static Image EnsureRgb(Image image) => image.Bands >= 3
        ? image
        : image.Colourspace(image.Interpretation == Enums.Interpretation.Grey16
            ? Enums.Interpretation.Rgb16
            : Enums.Interpretation.Srgb);
}
