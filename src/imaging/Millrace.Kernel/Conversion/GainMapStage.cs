using System.Numerics;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Encode;
using Millrace.Kernel.Hdr;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Takes a gain map through the same steps as its image, at the same resolution. Whatever is blurred in the image is
/// blurred in the gain map, and whatever covers the image has no gain.
/// </summary>
/// <param name="detail">The pixels of the encoded gain map per output pixel, along each side.</param>
internal sealed class GainMapStage(WorkingImage map, GainCoding coding, double detail) : IDisposable
{
    private const int Quality = 85;

    // At the image's resolution, the gain map would add about half to the size of the file.
    private const double DetailMax = 0.5;

    // The border that interpolation can read.
    private const int Margin = 2;

    // A larger difference between the aspect ratios means that the gain map belongs to other pixels.
    private const double AspectErrorMax = 0.1;

    private Color Neutral => map.Image.Bands == 1
        ? new(coding.Channels[1].Neutral, coding.Channels[1].Neutral, coding.Channels[1].Neutral)
        : new(coding.Channels[0].Neutral, coding.Channels[1].Neutral, coding.Channels[2].Neutral);

    /// <summary>Returns null if the gain map is unreadable, or if the result cannot have one.</summary>
    /// <param name="picture">The scaled image, before any filter.</param>
    public static GainMapStage? Start(
        WorkingImage picture, byte[] source, Transform transform, RouteFacts facts, ImageLimits limits)
    {
        if (facts.Format != ImageFormat.Jpeg || !ConversionSteps.AllHave(StepTraits.KeepsGainMap, transform))
            return null;
        try
        {
            var orientation = transform.AutoOrient ? facts.Source.Shape?.Orientation : null;
            using var found = GainMapReader.Read(source, facts.Source);
            return found is null ? null : Decode(found, picture, orientation ?? ImageShape.Upright, limits);
        }
        catch (VipsException)
        {
            // The image is complete without its gain map, and the result gets a warning.
            return null;
        }
    }

    /// <summary>Applies the blurs, the canvas and the corners of a transform.</summary>
    public void Follow(Transform transform)
    {
        var corners = transform.Corners is { } rounded ? rounded with { Color = null } : null;
        var neutral = transform with { Background = Neutral, Fill = null, Corners = corners };
        new StepTarget(map, neutral, () => ImageFormat.Jpeg)
            .Apply(ConversionSteps.GetActive(transform).Where(step => step.ChangesGainMap));
    }

    /// <summary>Removes the gain under a watermark, in proportion to its opacity.</summary>
    public void Cover(WatermarkOverlay overlay)
    {
        using var alpha = overlay.Content.Image.ExtractBand(overlay.Content.Image.Bands - 1);
        using var mask = alpha.Embed(overlay.X, overlay.Y, map.Width, map.Height);
        using var neutral = map.Image.NewFromImage(Colors.ToBandValues(Neutral, map.Image.Bands));
        map.Apply(image => mask.Ifthenelse(neutral, image, blend: true));
    }

    /// <summary>Encodes the image and appends the gain map. Both count toward the transform's size limit.</summary>
    public EncodedImage Encode(WorkingImage picture, Transform transform, RouteFacts facts)
    {
        map.Apply(image => Resampling.Resize(image, Reduce(image.Width), Reduce(image.Height), Interpolation.Linear));
        var gainMap = UltraHdrWriter.Describe(
            map.Image.JpegsaveBuffer(
                q: Quality, optimizeCoding: true, subsampleMode: Enums.ForeignSubsample.Off,
                keep: Enums.ForeignKeep.None),
            coding);
        if (transform.BytesMax - gainMap.Length - UltraHdrWriter.OverheadBytes is { } left)
            transform = transform with { BytesMax = Math.Max(1, left) };
        var made = Encoder.Encode(picture, transform, facts);
        return made with { Bytes = UltraHdrWriter.Join(made.Bytes, gainMap) };

        int Reduce(int side) => (int)Math.Ceiling(side * detail);
    }

    public void Dispose() => map.Dispose();

    private static GainMapStage? Decode(GainMapFile found, WorkingImage picture, int orientation, ImageLimits limits)
    {
        var header = found.File.Header;
        if (SourceCheck.Check(header, framesUsedMax: 1, limits).Failure is not null) return null;
        var (width, height) = new ImageShape(header.Width, header.Height, orientation).GetUprightSize();
        var aspect = (double)width * picture.SourceSize.Height / height / picture.SourceSize.Width;
        if (Math.Abs(aspect - 1) > AspectErrorMax) return null;
        var matrix = picture.FromFractions;
        var (across, down) = (double.Hypot(matrix.M11, matrix.M12), double.Hypot(matrix.M21, matrix.M22));
        using var scaler = new SourceScaler(found.File, limits, pixels: null, keepsDamaged: false);
        using var reduced = scaler.CreatePreview(Orientations.ToTransform(orientation) with
        {
            Width = (int)Math.Ceiling(across),
            Height = (int)Math.Ceiling(down),
            Fit = Fit.Fill,
            Color = ColorPolicy.Keep,
            Format = ImageFormat.Jpeg,
        });
        if (found.Curve is { } curve) reduced.Apply(image => Convert(image, curve));
        var map = new WorkingImage(Align(reduced.Image, picture), frames: 1)
        {
            SourceSize = picture.SourceSize,
            FromSource = picture.FromSource,
            Faces = picture.Faces,
            Plan = picture.Plan,
        };
        return new(map, found.Coding, Math.Min(DetailMax, Math.Max(width / across, height / down)));
    }

    private static Image Convert(Image image, byte[] curve)
    {
        using var table = Image.NewFromMemoryCopy<byte>(curve, curve.Length, 1, 1, Enums.BandFormat.Uchar);
        using var gray = image.ExtractBand(0);
        using var converted = gray.Maplut(table);
        return converted.Copy(interpretation: Enums.Interpretation.Bw);
    }

    // Crops, turns and enlarges the whole gain map to the pixels of the image.
    private static Image Align(Image whole, WorkingImage picture)
    {
        using var padded = whole.Embed(
            Margin, Margin, whole.Width + (2 * Margin), whole.Height + (2 * Margin), extend: Enums.Extend.Copy);
        var matrix = Matrix3x2.CreateTranslation(-Margin, -Margin)
            * Matrix3x2.CreateScale(1f / whole.Width, 1f / whole.Height) * picture.FromFractions;
        using var aligned = Resampling.Map(padded, matrix, picture.Width, picture.Height, "bilinear");
        return aligned.CopyMemory();
    }
}
