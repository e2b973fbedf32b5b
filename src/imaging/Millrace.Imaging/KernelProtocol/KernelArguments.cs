using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// Serializes the text body of a request frame. For a conversion, the text lists the canonical transforms, separated by
/// <see cref="KernelFrames.TransformSeparator"/>. For an inspection, the text is an <see cref="InfoRequest"/>.
/// </summary>
public static class KernelArguments
{
    /// <summary>Returns the text body for a request.</summary>
    public static string Write(ConversionRequest request) => request.Operation == KernelOperation.Inspect
        ? request.Info.ToString()
        : string.Join(KernelFrames.TransformSeparator, request.Further.Prepend(request.Transform));

    /// <summary>Creates the request that a frame describes. Returns null if the text is invalid.</summary>
    public static ConversionRequest? Read(KernelOperation operation, string text, byte[] source, byte[] watermark)
    {
        if (operation == KernelOperation.Inspect)
            return InfoRequest.Read(text) is { } info ? ConversionRequest.CreateInspection(source, info) : null;
        var lines = text.Split(KernelFrames.TransformSeparator);
        var transforms = lines.Select(line => TransformParser.Parse(line).Value?.Transform)
            .OfType<Transform>().ToList();
        return transforms.Count == lines.Length
            ? new ConversionRequest(source, transforms[0], watermark) { Further = transforms[1..] }
            : null;
    }
}
