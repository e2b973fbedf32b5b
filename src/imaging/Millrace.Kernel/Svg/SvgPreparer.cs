using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Svg;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Operations;
using NetVips;

namespace Millrace.Kernel.Svg;

/// <summary>An SVG that is ready for <see cref="SvgRenderer"/>.</summary>
/// <param name="Warnings">The features that will not be drawn.</param>
internal sealed record PreparedSvg(byte[] Bytes, ImageWarnings Warnings);

/// <summary>
/// Prepares an SVG or SVGZ file for rendering. Embedded images are checked against the limits, and those that librsvg
/// cannot draw correctly are converted to PNG.
/// </summary>
internal sealed class SvgPreparer
{
    // The memory for an embedded image: its decoded pixels, the PNG as Base64 text, and the copies in librsvg.
    private const int BytesPerPixel = 24;

    private readonly ImageLimits _limits;
    private readonly SvgReader _reader;
    private readonly SvgNormalizer _normalizer = new();
    private ImageWarnings _warnings;
    private long _pixels;

    private SvgPreparer(ImageLimits limits) => (_limits, _reader) = (limits, new SvgReader(limits.BytesMax));

    /// <exception cref="ImageDecodeException">The file is damaged or exceeds a limit.</exception>
    public static PreparedSvg Prepare(byte[] bytes, ImageLimits limits) => new SvgPreparer(limits).Prepare(bytes, 0);

    private PreparedSvg Prepare(byte[] bytes, int nesting)
    {
        var parsed = _reader.Read(bytes);
        if (!parsed.IsSuccess) throw new ImageDecodeException(parsed.Error.Failure, parsed.Error.Reason);
        var document = parsed.Value;
        _normalizer.Normalize(document);
        if (SvgExpansion.Check(document) is { } excess)
            throw new ImageDecodeException(ConversionFailure.TooManyBytes, excess);
        _warnings |= document.Warnings;
        foreach (var element in document.Root.Flatten().Where(element => element.IsImage))
        {
            foreach (var name in SvgElement.ReferenceAttributes.Where(name => DataUrl.Matches(element.Get(name))))
            {
                var url = PrepareImage(DataUrl.Decode(element.Get(name)), nesting);
                if (url is null) _warnings |= ImageWarnings.SvgEmbeddedImage;
                element.Attributes[name] = url ?? "data:,";
            }
        }
        return new(document.ToBytes(), _warnings);
    }

    // Returns null if the image is unreadable. A browser draws the rest of the document in that case too.
    private string? PrepareImage(byte[] content, int nesting)
    {
        if (HeaderProbe.Read(content).Value is not { Format: not ImageFormat.Pdf } header) return null;
        try
        {
            if (header.Format != ImageFormat.Svg) return PrepareRaster(content, header);
            return nesting < SvgDocument.NestingMax
                ? DataUrl.Encode(Prepare(content, nesting + 1).Bytes, ImageFormat.Svg)
                : null;
        }
        catch (VipsException exception) when (IsUnreadable(exception))
        {
            return null;
        }
    }

    private static bool IsUnreadable(VipsException exception) =>
        exception is not ImageDecodeException known
        || known.Failure is ConversionFailure.Damaged or ConversionFailure.UnsupportedFormat;

    private string? PrepareRaster(byte[] content, ImageHeader header)
    {
        CheckLimits(header);
        if (!ExternalCodecs.CanRead(header.Format)) return null;
        using var source = SourceImage.Open(content, header, Transform.None, framesUsed: 1);
        if (header.Format is ImageFormat.Png or ImageFormat.Jpeg && !source.IsOriented && !source.NeedsTransform)
        {
            // librsvg draws what it can of a damaged image, and reports nothing.
            if (IsDamaged(source)) _warnings |= ImageWarnings.SvgEmbeddedImage;
            return DataUrl.Encode(content, header.Format);
        }
        using var picture = Scaler.Scale(source, Transform.None);
        var png = picture.Image.PngsaveBuffer(compression: 1, keep: Enums.ForeignKeep.None);
        source.Verify();
        return DataUrl.Encode(png, ImageFormat.Png);
    }

    private static bool IsDamaged(SourceImage source)
    {
        try
        {
            using var image = source.Read(source.Width, source.Height);
            _ = image.Avg();
            source.Verify();
            return false;
        }
        catch (VipsException)
        {
            return true;
        }
    }

    private void CheckLimits(ImageHeader header)
    {
        if (SourceCheck.Check(header, framesUsedMax: 1, _limits) is { Failure: { } failure } check)
            throw new ImageDecodeException(failure, "An image embedded in the SVG exceeds a limit. " + check.Reason);
        _pixels += header.PixelsPerFrame;
        var pixelsMax = Math.Min(_limits.PixelsMax, _limits.MemoryBytesMax / BytesPerPixel);
        if (_pixels <= pixelsMax) return;
        throw new ImageDecodeException(
            ConversionFailure.TooManyPixels,
            FormattableString.Invariant(
                $"The images embedded in the SVG have more than {pixelsMax:N0} pixels in total. Reduce their size."));
    }
}
