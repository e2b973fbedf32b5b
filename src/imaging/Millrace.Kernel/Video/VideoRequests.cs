using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Info;
using Millrace.Imaging.KernelProtocol;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Video;

/// <summary>Answers a request for a video with the result for one of its frames.</summary>
internal static class VideoRequests
{
    // An info request for these parts needs a frame.
    private const InfoParts FrameParts = InfoParts.ColorSpace | InfoParts.Bands | InfoParts.SampleFormat
        | InfoParts.Alpha | InfoParts.Transparency | InfoParts.Faces;

    /// <summary>Describes FFmpeg for <see cref="KernelHello.Build"/>, if it is in use.</summary>
    public static string DescribeBuild() =>
        IsAvailable ? $"; {OptionalCodec.VideoInput.Library} {FFmpegLibrary.Version}" : "";

    public static bool IsAvailable =>
        FFmpegLibrary.Version is not null && !OptionalCodecs.IsDisabled(ImageFormat.Mp4, isEncoder: false);

    /// <param name="convert">Converts or inspects an image.</param>
    /// <exception cref="ImageDecodeException">The frame cannot be decoded.</exception>
    public static ConversionOutcome Convert(
        ConversionRequest request, ImageHeader header, DecodeBudget budget,
        Func<ConversionRequest, SourceFile, ConversionOutcome> convert)
    {
        if (!IsAvailable)
        {
            throw ImageDecodeException.Unsupported(
                $"Video is not available on this server. The operator must run: {KernelBuild.InstallVideo}.");
        }
        var (isInspection, info) = (request.Operation == KernelOperation.Inspect, request.Info);
        var found = new ImageMetadata { Orientation = ImageShape.Upright };
        if (!isInspection || info.NeedsPixels || (info.Parts & FrameParts) != 0)
        {
            using var demuxer = new VideoDemuxer(request.Source, header.Format);
            var still = (isInspection ? info.Still : request.Transform.Still) ?? VideoStill.Default;
            var track = VideoProbe.ReadTrack(request.Source.Span)!;
            var plan = new FramePlanner(request.Source, header.Format, track, demuxer.Track.TimeBase, still, budget)
                .Plan();
            using var frame = Decode(demuxer, track, plan, budget);
            var transform = request.Transform with { Format = request.Transform.GetOutputFormat(header.Format) };
            var outcome = convert(request with { Source = frame.Bytes, Transform = transform }, frame);
            if (outcome.Image is not { } image) return outcome;
            if (!isInspection) return ConversionOutcome.From(WithSource(image, header), default);
            found = ImageMetadata.Read(image.Bytes.Span)!;
        }
        using var edited = new VideoDemuxer(request.Source, header.Format, appliesEdits: true);
        var video = VideoDescription.Read(edited.Container, new VideoFile(request.Source.Span).Length);
        return ConversionOutcome.From(ConvertedImage.FromMetadata(found with { Video = video }, header), default);
    }

    private static unsafe SourceFile Decode(
        VideoDemuxer demuxer, VideoTrack track, FramePlan plan, DecodeBudget budget)
    {
        using var decoder = new FrameDecoder(demuxer, track, budget);
        var frame = decoder.Decode(plan);
        var aspect =
            FFmpegLibrary.av_guess_sample_aspect_ratio(demuxer.Container.Address, demuxer.Track.Address, frame);
        // The frame can differ from what the container declares.
        track = track with { Width = frame->Width, Height = frame->Height, PixelAspect = aspect.Value ?? 1 };
        var (width, height) = track.GetSquareSize();
        var check = SourceCheck.Check(new ImageHeader(ImageFormat.Png, (int)width, (int)height), 1, budget.Limits);
        return check.Failure is { } failure
            ? throw new ImageDecodeException(failure, check.Reason)
            : FrameWriter.Write(frame, decoder.GetColor(height), track);
    }

    private static ConvertedImage WithSource(ConvertedImage image, ImageHeader source) =>
        new(image.Bytes, image.Format, image.Width, image.Height, image.Frames, source, release: null)
        {
            Warnings = image.Warnings,
            Route = image.Route,
        };
}
