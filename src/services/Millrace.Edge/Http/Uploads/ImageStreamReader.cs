using Millrace.Edge.Admission;

namespace Millrace.Edge.Http.Uploads;

/// <summary>The result of reading an image: either the data or an error.</summary>
internal readonly record struct UploadReadResult(Upload? Upload, Problem? Problem);

/// <summary>Reads an image from a stream other than the request body, such as a file or an HTTP response.</summary>
internal static class ImageStreamReader
{
    /// <summary>Reads and hashes a stream to its end.</summary>
    /// <param name="content">The stream, which the caller must dispose.</param>
    /// <param name="length">The declared length in bytes, or null if unknown.</param>
    /// <param name="grant">Limits the number of buffered bytes.</param>
    public static async Task<UploadReadResult> ReadAsync(
        Stream content, long? length, IByteGrant grant, CancellationToken cancellationToken)
    {
        var bytesMax = grant.Limits.BytesMax;
        if (length > bytesMax) return new(null, HashedBuffer.TooManyBytes(bytesMax));
        if (grant.Reserve(length ?? HashedBuffer.InitialBytes) is { } full) return new(null, full);
        var buffer = new HashedBuffer(bytesMax, length);
        var isTaken = false;
        try
        {
            var problem = await buffer.FillAsync(content, 0, grant, cancellationToken);
            if (problem is not null) return new(null, problem);
            isTaken = true;
            return new(new Upload(buffer, null), null);
        }
        finally
        {
            if (!isTaken) buffer.Dispose();
        }
    }
}
