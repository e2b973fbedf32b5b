using System.Security.Cryptography;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>Builds the image metadata response for info URLs and <c>POST /v1/images:info</c>.</summary>
internal static class InfoResponse
{
    public const string MediaType = "application/json";

    /// <summary>
    /// Computes the requested checksums of a source file, in hexadecimal, by algorithm name. Returns an empty
    /// dictionary if <paramref name="info"/> is null.
    /// </summary>
    public static IReadOnlyDictionary<string, string> ComputeHashes(ReadOnlyMemory<byte> source, InfoUrl? info) =>
        (info?.Hashes ?? []).ToDictionary(name => name, name => System.Convert.ToHexStringLower(
            CryptographicOperations.HashData(new HashAlgorithmName(name.ToUpperInvariant()), source.Span)));

    /// <summary>Serializes the response body.</summary>
    /// <param name="header">The probed header of the source image.</param>
    /// <param name="sourceBytes">The size of the source file.</param>
    /// <param name="hashes">The result of <see cref="ComputeHashes"/>.</param>
    /// <param name="found">The kernel's result, which always includes location data.</param>
    /// <param name="includeLocation">Whether the response may contain GPS coordinates and place names.</param>
    /// <exception cref="InvalidDataException">The kernel's result is not valid image metadata.</exception>
    public static byte[] Write(
        InfoUrl info, ImageHeader header, long sourceBytes, IReadOnlyDictionary<string, string> hashes,
        ConvertedImage found, bool includeLocation)
    {
        var metadata = ImageMetadata.Read(found.Bytes.Span)
            ?? throw new InvalidDataException("The kernel did not return valid image metadata.");
        sourceBytes = metadata.Video?.FileBytes ?? sourceBytes;
        if (header.HasUncountedFrames && metadata.Pages is { } frames) header = header with { Frames = frames };
        if (info.Report is { } report) return report.Write(header, sourceBytes);
        return InfoSerializer.Write(info.Parts, header, sourceBytes, metadata, hashes, includeLocation);
    }
}
