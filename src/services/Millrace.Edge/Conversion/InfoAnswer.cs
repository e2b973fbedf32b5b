using System.Security.Cryptography;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>What is told of an image in the place of a result: by a URL, or where the image is the body.</summary>
internal static class InfoAnswer
{
    public const string MediaType = "application/json";

    /// <summary>The transform by which a kernel tells it.</summary>
    public static Transform TransformOf(PictureInfoUrl info) => Transform.Telling(info.ToRequest().ToString());

    /// <summary>Hashes of a source in hexadecimal, by name.</summary>
    /// <param name="source">Its bytes.</param>
    /// <param name="info">Names them; null: none.</param>
    public static IReadOnlyDictionary<string, string> Hash(ReadOnlyMemory<byte> source, PictureInfoUrl? info) =>
        (info?.Hashes ?? []).ToDictionary(name => name, name => System.Convert.ToHexStringLower(
            CryptographicOperations.HashData(new HashAlgorithmName(name.ToUpperInvariant()), source.Span)));

    /// <summary>The answer's body.</summary>
    /// <param name="call">Its header, bytes and hashes are known.</param>
    /// <param name="info">What was asked for.</param>
    /// <param name="found">What a kernel has answered.</param>
    /// <exception cref="InvalidDataException">It does not describe an image.</exception>
    public static byte[] Write(ConvertCall call, PictureInfoUrl info, ConvertedImage found) => InfoText.Write(
        info.Parts, call.Header!, call.BytesIn,
        ImageFacts.Read(found.Bytes.Span) ?? throw new InvalidDataException("A kernel has told nothing of an image."),
        call.Hashes);
}
