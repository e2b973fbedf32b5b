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
/// <param name="Omission">Why visible content will be missing, or null if none will.</param>
internal sealed record PreparedSvg(byte[] Bytes, ImageWarnings Warnings, string? Omission);

/// <summary>
/// Prepares an SVG or SVGZ file for rendering. Embedded images are checked against the limits, and those that librsvg
/// cannot draw correctly are converted to PNG.
/// </summary>
internal sealed class SvgPreparer
{
    // The memory for an embedded image: its decoded pixels, the PNG as Base64 text, and the copies in librsvg.
    private const int BytesPerPixel = 24;

    private static readonly EmbeddedImage Unreadable = new("data:,", SvgGap.EmbeddedImage);

    private readonly ImageLimits _limits;
    private readonly SvgReader _reader;
    private readonly SvgNormalizer _normalizer = new(new SvgFonts());
    private readonly Predicate<string> _matters;
    private ImageWarnings _warnings;
    private long _pixels;

    private SvgPreparer(ImageLimits limits, Predicate<string> matters) =>
        (_limits, _matters, _reader) = (limits, matters, new SvgReader(limits.BytesMax, limits.MemoryBytesMax));

    /// <param name="matters">Selects the reasons of <see cref="SvgGap"/> that count as an omission.</param>
    /// <exception cref="VipsException">The file is damaged or exceeds a limit.</exception>
    public static PreparedSvg Prepare(byte[] bytes, ImageLimits limits, Predicate<string> matters) =>
        new SvgPreparer(limits, matters).Prepare(bytes, 0);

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
                var image = PrepareImage(DataUrl.Decode(element.Get(name)), nesting);
                element.Attributes[name] = image.Url;
                if (image.Omission is { } reason) document.Gaps.Add(new(element, reason));
                if (image.Omission == SvgGap.EmbeddedImage) _warnings |= ImageWarnings.SvgEmbeddedImage;
            }
        }
        var prepared = document.ToBytes();
        return new(prepared, _warnings, SvgOmissions.Find(document, _matters));
    }

    private EmbeddedImage PrepareImage(byte[] content, int nesting)
    {
        if (HeaderProbe.Read(content).Value is not { Format: not ImageFormat.Pdf } header) return Unreadable;
        try
        {
            if (header.Format != ImageFormat.Svg) return PrepareRaster(content, header);
            if (nesting == SvgDocument.NestingMax) return Unreadable;
            var nested = Prepare(content, nesting + 1);
            return new(DataUrl.Encode(nested.Bytes, ImageFormat.Svg), nested.Omission);
        }
        catch (VipsException exception) when (IsUnreadable(exception))
        {
            return Unreadable;
        }
    }

    private static bool IsUnreadable(VipsException exception) =>
        exception is not ImageDecodeException known
        || known.Failure is ConversionFailure.Damaged or ConversionFailure.UnsupportedFormat;

    private EmbeddedImage PrepareRaster(byte[] content, ImageHeader header)
    {
        CheckLimits(header);
        if (!ExternalCodecs.CanRead(header.Format)) return Unreadable;
        if (Encode(content, header) is { } url) return new(url, Omission: null);
        if (ImageRepair.Apply(content, header) is not { } repaired) return Incomplete(content, header);
        return Encode(repaired, header) is { } repairedUrl ? new(repairedUrl, null) : Incomplete(content, header);
    }

    // librsvg draws what it can of a damaged PNG or JPEG, and reports nothing.
    private static EmbeddedImage Incomplete(byte[] content, ImageHeader header) =>
        header.Format is ImageFormat.Png or ImageFormat.Jpeg
            ? new(DataUrl.Encode(content, header.Format), SvgGap.EmbeddedImage)
            : Unreadable;

    // Returns a data URL, or null if the image is damaged.
    private static string? Encode(byte[] content, ImageHeader header)
    {
        try
        {
            using var source = SourceImage.Open(content, header, Transform.None, framesUsed: 1);
            if (header.Format is ImageFormat.Png or ImageFormat.Jpeg && !source.IsOriented && !source.NeedsTransform)
            {
                using var image = source.Read(source.Width, source.Height);
                _ = image.Avg();
                source.Verify();
                return DataUrl.Encode(content, header.Format);
            }
            using var picture = Scaler.Scale(source, Transform.None);
            var png = picture.Image.PngsaveBuffer(compression: 1, keep: Enums.ForeignKeep.None);
            source.Verify();
            return DataUrl.Encode(png, ImageFormat.Png);
        }
        catch (VipsException exception) when (IsUnreadable(exception))
        {
            return null;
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
            FormattableString.Invariant($"The images embedded in the SVG have more than {pixelsMax:N0} pixels in ")
            + "total (Limits:PixelsMax and Limits:MemoryBytesMax). Reduce their size.");
    }

    private sealed record EmbeddedImage(string Url, string? Omission);
}
