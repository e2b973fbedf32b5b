using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>
/// Serializes the operation of a request and its arguments as one text. Tickets carry this text between versions, and
/// ETags and poison fingerprints are computed from it, so the format must not change.
/// </summary>
public static class OperationSerializer
{
    // Parameter names never contain a colon, so this prefix cannot conflict with the text of a transform.
    private const string InspectPrefix = "tell:";

    /// <summary>Returns the text of a request. The text excludes <see cref="ConversionRequest.Further"/>.</summary>
    public static string Write(ConversionRequest request) =>
        request.Operation == KernelOperation.Inspect ? Write(request.Info) : request.Transform.ToString();

    /// <summary>Returns the text of an inspection.</summary>
    public static string Write(InfoRequest info) => InspectPrefix + info;

    /// <summary>Creates the request that a text describes. Returns null if the text is invalid.</summary>
    public static ConversionRequest? Read(string text, ReadOnlyMemory<byte> source, ReadOnlyMemory<byte> watermark)
    {
        if (!text.StartsWith(InspectPrefix, StringComparison.Ordinal))
            return TransformParser.Parse(text).Value is { } parsed ? new(source, parsed.Transform, watermark) : null;
        return InfoRequest.Read(text[InspectPrefix.Length..]) is { } info
            ? ConversionRequest.CreateInspection(source, info)
            : null;
    }
}
