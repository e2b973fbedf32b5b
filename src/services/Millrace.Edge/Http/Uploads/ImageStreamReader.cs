using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Uploads;

/// <summary>Reads an image from a stream other than the request body, such as a file or an HTTP response.</summary>
internal static class ImageStreamReader
{
    /// <summary>
    /// The first reservation for a stream of unknown length. A longer stream then waits for the maximum image size,
    /// and these bytes are not counted while it waits.
    /// </summary>
    private const int UnknownLengthBytes = 512 * 1024;

    /// <summary>Reads and hashes a stream to its end.</summary>
    /// <param name="content">The stream, which the caller must dispose.</param>
    /// <param name="length">The declared length in bytes, or null if unknown.</param>
    /// <param name="grant">Limits the buffered bytes. An <see cref="IWaitingByteGrant"/> waits for memory.</param>
    public static Task<Result<Upload, Problem>> ReadAsync(
        Stream content, long? length, IByteGrant grant, CancellationToken cancellationToken) =>
        ReadAsync([], content, length, grant, cancellationToken);

    /// <summary>Reads the rest of a stream whose first bytes have been read. The length includes them.</summary>
    public static async Task<Result<Upload, Problem>> ReadAsync(
        byte[] head, Stream content, long? length, IByteGrant grant, CancellationToken cancellationToken)
    {
        var bytesMax = grant.Limits.BytesMax;
        if (length > bytesMax) return HashedBuffer.TooManyBytes(bytesMax);
        var waiting = grant as IWaitingByteGrant;
        if (waiting is not null) await waiting.WaitAsync(length ?? UnknownLengthBytes, cancellationToken);
        if (grant.Reserve(length ?? HashedBuffer.InitialBytes) is { } full) return full;
        var buffer = new HashedBuffer(bytesMax, length, isReserved: length is not null);
        var isTaken = false;
        try
        {
            buffer.Append(head);
            var problem = await FillAsync(buffer, content, grant, cancellationToken);
            if (problem is not null) return problem;
            waiting?.Shrink(buffer.Bytes.Length);
            isTaken = true;
            return new Upload(buffer, null);
        }
        finally
        {
            if (!isTaken) buffer.Dispose();
        }
    }

    private static async ValueTask<Problem?> FillAsync(
        HashedBuffer buffer, Stream content, IByteGrant grant, CancellationToken cancellationToken)
    {
        var problem = await buffer.FillAsync(content, 0, grant, cancellationToken);
        if (grant is not IWaitingByteGrant waiting || problem?.Kind != ProblemKinds.BytesFull) return problem;
        await waiting.WaitAsync(grant.Limits.BytesMax, cancellationToken);
        return await buffer.FillAsync(content, 0, grant, cancellationToken);
    }
}
