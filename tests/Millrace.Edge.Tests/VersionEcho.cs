using System.Buffers.Binary;
using System.Text.Json;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests;

/// <summary>
/// A fake converter whose result shows which source image and watermark it was made from. The width of a test image
/// serves as its version number. The result is JSON with the same <c>width</c> field as an info response.
/// </summary>
internal static class VersionEcho
{
    private const int PngWidthOffset = 16;

    public static Task<ConversionOutcome> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var echo = Converters.Success(request);
        if (request.Operation == KernelOperation.Inspect) return Task.FromResult(echo);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(new
        {
            width = GetVersion(request.Source.Span),
            watermark = GetVersion(request.Watermark.Span),
            transform = request.Transform.ToString(),
        });
        var header = new ImageHeader(ImageFormat.Png, 40, 30);
        return Task.FromResult(
            ConversionOutcome.From(new ConvertedImage(bytes, echo.Image!.Format, 40, 30, 1, header, null), default));
    }

    /// <summary>Returns the width of a PNG, or 0 if there is no image.</summary>
    public static int GetVersion(ReadOnlySpan<byte> png) =>
        png.IsEmpty ? 0 : BinaryPrimitives.ReadInt32BigEndian(png[PngWidthOffset..]);
}
