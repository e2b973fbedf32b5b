using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Primitives.Files;

namespace Millrace.Convert;

/// <summary>
/// Reads an image once and writes all of its sizes. Sizes that need the same decoded pixels go to a kernel together.
/// </summary>
internal sealed class ImageConverter(
    ConvertKernels kernels, byte[] watermark, long bytesMax, FileBatch batch, Report report)
{
    /// <summary>The output directory, or null if the output is a file.</summary>
    public TargetDirectory? Target { get; init; }

    /// <summary>Null unless the results replace their sources.</summary>
    public InPlaceRule? InPlace { get; init; }

    /// <summary>Converts one input. The report has each item's outcome once the batch has been flushed.</summary>
    public async Task ConvertAsync(string input, IReadOnlyList<WorkItem> items, CancellationToken cancellationToken)
    {
        if (await ReadAsync(input, items, cancellationToken) is not { } source) return;
        report.AddInput(source.Length);
        await kernels.PrepareAsync(source, items, cancellationToken);
        var header = items.Count > 1 ? HeaderProbe.Read(source).Value : null;
        Transform?[] left = [.. items.Select(item => item.Transform)];
        for (var first = 0; first < left.Length; first++)
        {
            if (left[first] is not { } transform) continue;
            var others = header is { } known ? SharedDecode.FindCompatible(known, left, first) : [];
            var request = new ConversionRequest(source, transform, watermark)
            {
                Further = [.. others.Select(other => left[other]!)],
            };
            var outcomes = await kernels.ConvertAsync(request, cancellationToken);
            foreach (var (index, outcome) in others.Prepend(first).Zip(outcomes))
            {
                // A size that failed as part of a group is converted again as the first of a later request.
                if (index != first && outcome.Image is null) continue;
                await WriteAsync(items[index], source, outcome, cancellationToken);
                left[index] = null;
            }
        }
    }

    private async Task<byte[]?> ReadAsync(
        string input, IReadOnlyList<WorkItem> items, CancellationToken cancellationToken)
    {
        var reason = "Camera RAW files are not supported. Export the image as TIFF or JPEG.";
        try
        {
            if (!ImageFileExtensions.IsRaw(Path.GetExtension(input)))
                return await ImageFile.ReadAsync(input, bytesMax, cancellationToken);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            reason = exception.Message;
        }
        foreach (var item in items) report.AddFailure(item.Input, reason);
        return null;
    }

    private async Task WriteAsync(
        WorkItem item, byte[] source, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        outcome = outcome.LimitBytes(item.Transform.BytesMax);
        using var image = outcome.Image;
        if (image is null)
        {
            report.AddFailure(item.Input, outcome.Reason);
            return;
        }
        if (InPlace is null && item.Transform.KeepAnimation(image.Source) != item.Transform)
        {
            report.AddFailure(
                item.Input, "An animated AVIF cannot be written. Add --format webp, or --animation first.");
            return;
        }
        try
        {
            Target?.CheckWrite(item.Output);
            var bytes = InPlace?.Apply(source, image, item.Transform) ?? image.Bytes;
            var onFinished = CreateReporter(item.Input, bytes.Length, image.IsDamaged, image.Warnings);
            if (InPlace is null) await ImageFile.WriteAsync(batch, item.Output, bytes, onFinished, cancellationToken);
            else await ImageFile.ReplaceAsync(batch, item.Output, bytes, onFinished, cancellationToken);
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            report.AddFailure(item.Input, exception.Message);
        }
    }

    private Action<Exception?> CreateReporter(string input, int size, bool isDamaged, ImageWarnings warnings) =>
        error =>
        {
            if (error is not null)
            {
                report.AddFailure(input, error.Message);
                return;
            }
            report.AddSuccess(0, size);
            if (isDamaged) report.AddDamaged(input);
            report.AddWarnings(input, warnings);
        };
}
