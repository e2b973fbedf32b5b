using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>Handles info requests, which return image metadata instead of an image.</summary>
internal static class ImageInspector
{
    private const string ExifField = "exif-data";
    private const string IptcField = "iptc-data";
    private const string XmpField = "xmp-data";

    // Hashes and colors are computed from a thumbnail of this size. A larger one gives no visible improvement.
    private const int Side = 100;

    private const InfoParts AllParts = (InfoParts)(((int)InfoParts.Thumbhash << 1) - 1);

    private static readonly Transform Small = Transform.None with
    {
        Width = Side,
        Height = Side,
        Format = ImageFormat.Png,
    };

    /// <summary>A request for all metadata, used by <see cref="WarmUp"/>.</summary>
    public static InfoRequest FullRequest { get; } = new(AllParts, 8, 4, 3);

    /// <summary>Returns the requested metadata as JSON.</summary>
    /// <param name="decode">Decodes and scales the image.</param>
    /// <exception cref="VipsException">The image is damaged.</exception>
    public static ConversionOutcome Inspect(SourceFile file, InfoRequest request, Func<Transform, WorkingImage> decode)
    {
        var (bytes, header) = (file.Bytes, file.Header);
        var found = header.Format.IsVector()
            ? InspectVector(bytes, header, request)
            : InspectRaster(file, request);
        if (header.HasUncountedFrames) found = found with { Pages = JxlDecoder.CountFrames(bytes) };
        if (request.Parts.HasFlag(InfoParts.Faces))
            found = found with { Faces = FaceSearch.FindAll(new() { Page = request.Page }, header, decode) };
        return ConversionOutcome.From(ConvertedImage.FromMetadata(found, header), default);
    }

    private static ImageMetadata InspectRaster(SourceFile file, InfoRequest request)
    {
        var small = Small with { Page = request.Page, FramesMax = 1 };
        using var readable = ExternalCodecs.Open(file, framesUsed: 1, small.GetPageRange(file.Header));
        var inner = readable.Header;
        var isSelected = small.GetPageRange(inner) is not null;
        var options = isSelected ? FormattableString.Invariant($"page={request.Page}") : "";
        using var image = inner.Format is ImageFormat.Gif or ImageFormat.Tiff
            ? SourceNormalizer.Create(readable, pixels: null, small).Describe()
            : readable.AddPixels(Vips.Load(readable.Bytes, options, Enums.Access.Sequential));
        var found = Read(image, request);
        if (isSelected) found = found with { Width = image.Width, Height = image.Height };
        if (request.Parts.HasFlag(InfoParts.Transparency))
            found = found with { HasTransparency = image.HasAlpha() && IsTransparent(readable, small) };
        if (!request.NeedsPixels) return found;
        using var source = SourceImage.Open(readable, small, framesUsed: 1);
        using var picture = Scaler.Scale(source, small);
        found = AnalyzePixels(picture, request, found);
        source.Verify();
        return found;
    }

    private static ImageMetadata InspectVector(byte[] bytes, ImageHeader header, InfoRequest request)
    {
        using var source = VectorRenderer.Open(bytes, header.Format, request.Page);
        using var picture = VectorScaler.Scale(source, Small);
        var found = Read(picture.Image, request);
        if (source is PdfRenderer pdf)
        {
            var (size, _, _) = VectorGeometry.PlanScale(Transform.None, pdf.Bounds);
            found = found with
            {
                Width = size.ScaledWidth,
                Height = size.ScaledHeight,
                Pages = pdf.PageCount,
                PageRotation = pdf.Rotation,
            };
        }
        if (request.Parts.HasFlag(InfoParts.Transparency))
            found = found with { HasTransparency = IsTransparent(picture.Image) };
        return request.NeedsPixels ? AnalyzePixels(picture, request, found) : found;
    }

    private static ImageMetadata Read(Image image, InfoRequest request)
    {
        var has = request.Parts.HasFlag;
        return new ImageMetadata
        {
            Orientation = image.Contains("orientation") && image.Get("orientation") is int turn ? turn : 1,
            ColorSpace = has(InfoParts.ColorSpace) ? GetColorSpaceName(image.Interpretation) : null,
            Bands = has(InfoParts.Bands) ? image.Bands : null,
            SampleFormat = has(InfoParts.SampleFormat) ? image.Format.ToString().ToLowerInvariant() : null,
            HasAlpha = has(InfoParts.Alpha) ? image.HasAlpha() : null,
            Exif = has(InfoParts.Exif) ? ReadExif(image) : null,
            Iptc = has(InfoParts.Iptc) ? GetBlob(image, IptcField) : null,
            Xmp = has(InfoParts.Xmp) ? GetBlob(image, XmpField) : null,
        };
    }

    private static Dictionary<string, string> ReadExif(Image image)
    {
        var names = image.GetFields().Where(ExifFields.IsField);
        var fields = names.ToDictionary(name => name, name => $"{image.Get(name)}");
        ExifResolution.Restore(fields, GetBlob(image, ExifField));
        return fields;
    }

    private static ImageMetadata AnalyzePixels(WorkingImage picture, InfoRequest request, ImageMetadata found)
    {
        picture.Apply(Colors.ToRgb);
        picture.Apply(Colors.WithAlpha);
        picture.Apply(Colors.ToBytes);
        var pixels = new PixelView(picture.Image.WriteToMemory<byte>(), picture.Width, picture.Height);
        var has = request.Parts.HasFlag;
        return found with
        {
            Palette = request.PaletteMax > 0
                ? [.. Palette.Compute(pixels, request.PaletteMax).Select(each => each.Color)]
                : null,
            Average = has(InfoParts.Average) ? pixels.Average(has(InfoParts.OpaqueAverage)) : null,
            DominantColors = has(InfoParts.DominantColors)
                ? DominantColors.Compute(pixels, has(InfoParts.AllDominantColors))
                : null,
            Blurhash = request.BlurhashX > 0 ? Blurhash.Encode(pixels, request.BlurhashX, request.BlurhashY) : null,
            Thumbhash = has(InfoParts.Thumbhash) ? Thumbhash.Encode(pixels) : null,
        };
    }

    private static bool IsTransparent(SourceFile file, Transform transform)
    {
        using var source = SourceImage.Open(file, transform, framesUsed: 1);
        using var image = source.Read(source.Width, source.Height);
        var isTransparent = IsTransparent(image);
        source.Verify();
        return isTransparent;
    }

    private static bool IsTransparent(Image image)
    {
        if (!image.HasAlpha()) return false;
        using var alpha = image.ExtractBand(image.Bands - 1);
        return alpha.Min() < (image.Format == Enums.BandFormat.Ushort ? ushort.MaxValue : byte.MaxValue);
    }

    private static string GetColorSpaceName(Enums.Interpretation space) =>
        space == Enums.Interpretation.Bw ? "b-w" : space.ToString().ToLowerInvariant();

    private static byte[]? GetBlob(Image image, string field) =>
        image.Contains(field) ? image.Get(field) as byte[] : null;
}
