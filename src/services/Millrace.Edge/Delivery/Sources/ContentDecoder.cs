using System.IO.Compression;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Decodes a source according to its Content-Encoding.</summary>
internal static class ContentDecoder
{
    /// <summary>Returns a stream of the decoded content, or null if the content is not encoded.</summary>
    public static Stream? Create(Stream content, IEnumerable<string> codings)
    {
        // Browsers also ignore unknown codings. Object stores often have values such as "aws-chunked" or "UTF-8".
        foreach (var coding in codings.Select(each => each.Trim().ToLowerInvariant()))
        {
            if (coding is "gzip" or "x-gzip") return new GZipStream(content, CompressionMode.Decompress, true);
            if (coding is "br") return new BrotliStream(content, CompressionMode.Decompress, true);
        }
        return null;
    }

    /// <summary>Returns whether a decoder throws this exception for content that is not in its coding.</summary>
    public static bool IsFailure(Exception exception) => exception is InvalidDataException or InvalidOperationException;
}
