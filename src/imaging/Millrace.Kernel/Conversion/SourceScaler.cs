using Millrace.Imaging.Conversions;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Conversion;

/// <summary>Decodes and scales one source image on the route that a transform allows, within the limits.</summary>
/// <param name="pixels">The decode cache of the source image, or null for a single result.</param>
/// <param name="keepsDamaged">Whether to accept a partially decoded image.</param>
internal sealed class SourceScaler(SourceFile file, ImageLimits limits, DecodeCache? pixels, bool keepsDamaged)
    : IDisposable
{
    // libvips reads from these while the images are evaluated.
    private readonly List<IDisposable> _sources = [];

    /// <summary>The header with the orientation.</summary>
    public ImageHeader Header { get; } = ShapeProbe.AddShape(file.Header, file.Bytes);

    /// <summary>Whether the source must be intact, and is a file instead of pixels, such as a video frame.</summary>
    public bool IsCompleteFile => !keepsDamaged && file.Pixels is null;

    /// <summary>The features of a drawing that were not rendered. Complete once the image has been evaluated.</summary>
    public ImageWarnings Warnings =>
        _sources.OfType<VectorRenderer>().LastOrDefault()?.FindWarnings() ?? ImageWarnings.None;

    /// <summary>Whether the source image was reduced from PQ or HLG to the standard dynamic range.</summary>
    public bool IsToneMapped => _sources.OfType<SourceImage>().Any(source => source.IsToneMapped);

    public DecodeCache? Cache => pixels;

    public RouteFacts GetFacts(Transform transform) => new(Header, transform.GetOutputFormat(Header.Format))
    {
        IsGraphic = file.Pixels is null && ContentHeuristics.IsGraphic(file.Bytes.Length, Header),
        Rejection = keepsDamaged ? RouteReason.SourceFile : RouteReason.None,
        Frames = Math.Min(Header.Frames, transform.GetMaxOutputFrames(Header.Format)),
        HasDecoder = Header.Format == ImageFormat.Avif
            ? Av1Decoder.IsAvailable
            : OptionalCodecs.Accelerators.Any(codec => codec.Format == Header.Format),
        HasAvifEncoder = OptionalCodecs.IsWorking(OptionalCodec.FastAvifOutput),
        HasAvifTuning = AomEncoder.HasTuning,
        AvifQualityMax = AomEncoder.QualityMax,
    };

    /// <summary>Returns a small image in memory for analysis. The limits on results do not apply to it.</summary>
    public WorkingImage CreatePreview(Transform transform)
    {
        var lifted = limits with { OutputSideMax = Transform.SideMax, OutputPixelsMax = long.MaxValue };
        using var scaler = new SourceScaler(file, lifted, pixels, keepsDamaged);
        var preview = scaler.Scale(transform, faces: []).Picture;
        scaler.Complete(preview);
        return preview;
    }

    /// <summary>Applies the geometric steps. The image is valid until this instance is disposed.</summary>
    /// <exception cref="ImageDecodeException">The conversion is rejected.</exception>
    public (WorkingImage Picture, RouteFacts Facts) Scale(Transform transform, IReadOnlyList<FaceBox> faces)
    {
        var facts = GetFacts(transform);
        if (Header.Format.IsVector()) return (Render(transform, facts.Format, faces), facts);
        var (planes, reason) = PlanarScaler.Scale(file, pixels, transform, facts, faces, IsAllowed);
        return (planes ?? ScaleWithLibvips(transform, facts, faces), facts with { Rejection = reason });

        bool IsAllowed(IPlanarSource source, ScalePlan plan) => CheckOutputSize(
            plan, frames: 1, transform, facts.Format,
            size => ConverterMemory.Estimate(source, transform, facts.Format, size)) is null;
    }

    /// <summary>Evaluates and verifies the image, so that any later failure belongs to another file.</summary>
    public void Complete(WorkingImage picture)
    {
        picture.Materialize();
        Verify();
    }

    /// <inheritdoc cref="SourceImage.Verify"/>
    public void Verify()
    {
        foreach (var source in _sources.OfType<SourceImage>()) source.Verify();
    }

    public void Dispose() => _sources.ForEach(source => source.Dispose());

    private WorkingImage ScaleWithLibvips(Transform transform, RouteFacts facts, IReadOnlyList<FaceBox> faces)
    {
        Reject(CheckMemory(ConverterMemory.EstimateDecoder(Header), ConversionFailure.TooManyPixels));
        using var shaped = file.Share(Header);
        var source = SourceImage.Open(shaped, transform, facts.Frames, pixels, keepsDamaged);
        _sources.Add(source);
        long Estimate(long result) => ConverterMemory.Estimate(source, transform, facts.Format, result);
        Reject(CheckSourceSize(source) ?? CheckMemory(Estimate(0), ConversionFailure.TooManyPixels));
        return Scaler.Scale(
            source, transform, plan => Reject(CheckOutputSize(plan, source.Frames, transform, facts.Format, Estimate)),
            faces);
    }

    private WorkingImage Render(Transform transform, ImageFormat format, IReadOnlyList<FaceBox> faces)
    {
        var source = VectorRenderer.Open(file.Bytes, Header.Format, transform.Page, transform.Pages);
        _sources.Add(source);
        long Estimate(long result) => ConverterMemory.Estimate(source, transform, format, result);
        return VectorScaler.Scale(
            source, transform, plan => Reject(CheckOutputSize(plan, frames: 1, transform, format, Estimate)), faces);
    }

    private static void Reject(ImageDecodeException? error)
    {
        if (error is not null) throw error;
    }

    private ImageDecodeException? CheckSourceSize(SourceImage source)
    {
        var decoded = new ImageHeader(ImageFormat.Jpeg, source.Width, source.Height, source.Frames);
        var check = SourceCheck.Check(decoded, source.Frames, limits);
        return check.Failure is { } failure ? new(failure, check.Reason) : null;
    }

    private ImageDecodeException? CheckOutputSize(
        ScalePlan plan, int frames, Transform transform, ImageFormat format, Func<long, long> estimateMemory)
    {
        var width = (long)plan.CanvasWidth + plan.Padding.Left + plan.Padding.Right;
        var height = (long)plan.CanvasHeight + plan.Padding.Top + plan.Padding.Bottom;
        var scaledPixels = (long)plan.ScaledWidth * plan.ScaledHeight * frames;
        var total = Math.Max(width * height * frames, scaledPixels);
        var sideMax = Math.Min(limits.OutputSideMax, format.SideMax());
        if (Math.Max(width, height) <= sideMax && total <= limits.OutputPixelsMax)
        {
            var palette = ConverterMemory.EstimatePalette(transform, format, width * height);
            return CheckMemory(estimateMemory(total) + palette, ConversionFailure.OutputTooLarge);
        }
        var found = FormattableString.Invariant(
            $"{width} × {height} with {frames} frame(s), or {total / 1e6:0.0} million pixels");
        var allowed = FormattableString.Invariant(
            $"{sideMax} pixels per side and {limits.OutputPixelsMax / 1e6:0.0} million pixels in total");
        return new(
            ConversionFailure.OutputTooLarge,
            $"The output would be {found}. The limit for {format.Title()} is {allowed} "
            + "(Limits:OutputSideMax, Limits:OutputPixelsMax).");
    }

    private ImageDecodeException? CheckMemory(long estimate, ConversionFailure failure)
    {
        // Some decoders make a copy of the file.
        var needed = estimate + (2L * file.Bytes.Length);
        if (needed <= limits.MemoryBytesMax)
        {
            // The largest buffers are mapped separately, so they cannot reuse what earlier images have left.
            if (needed > limits.MemoryBytesMax / 2) ConverterMemory.Release();
            return null;
        }
        var found = FormattableString.Invariant($"The conversion needs about {needed / 1e6:N0} MB of memory; ");
        var allowed = FormattableString.Invariant($"the limit is {limits.MemoryBytesMax / 1e6:N0} MB ");
        return new(
            failure,
            found + allowed + "(Limits:MemoryBytesMax, Worker:Pool:LargeMemoryBytesMax). "
            + "Request a smaller size or another format, and remove any crop.");
    }
}
