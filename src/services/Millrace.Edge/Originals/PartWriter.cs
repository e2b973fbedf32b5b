using Millrace.Core.Buffers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>
/// Stores the body of one request as parts of a resumable upload. The file's last part is only kept in memory, because
/// a client that saw the full offset would report success before the file has been checked and stored.
/// </summary>
internal sealed class PartWriter(
    UnfinishedUploads uploads, string tenant, UploadId id, UploadProgress start, IByteGrant memory) : IDisposable
{
    /// <summary>The size of a part, which is what a client has to send again after an edge has crashed.</summary>
    public const int PartBytes = 256 * 1024;

    private const int PartsMax = 10_000;

    private readonly byte[] _buffer = ImageBuffers.Rent(PartBytes);
    private UploadProgress _stored = start;
    private int _buffered;

    /// <summary>The end of the file, after its last byte has arrived. Valid until this instance is disposed.</summary>
    public ReadOnlyMemory<byte> LastPart => _buffer.AsMemory(0, _buffered);

    private long Received => _stored.Offset + _buffered;

    public static Problem TooLong(UploadId id) => new(
        ProblemKinds.TooManyBytes, $"The body exceeds the upload's length of {id.Length} bytes. Create a new upload.");

    /// <summary>Reads a body and returns the new offset. If reading fails, the bytes before that are kept.</summary>
    public async Task<Result<long, Problem>> CopyAsync(Stream body, CancellationToken cancellationToken)
    {
        if (memory.Reserve(PartBytes) is { } full) return full;
        bool hasEnded;
        do
        {
            hasEnded = await FillAsync(body, cancellationToken);
            if (Received == id.Length)
                return await body.ReadAsync(new byte[1], cancellationToken) == 0 ? Received : TooLong(id);
            if (await FlushAsync() is { } problem) return problem;
        }
        while (!hasEnded);
        return Received;
    }

    public void Dispose() => ImageBuffers.Return(_buffer);

    // Reads one part, and returns whether the body has ended before it was complete.
    private async Task<bool> FillAsync(Stream body, CancellationToken cancellationToken)
    {
        var size = (int)Math.Min(PartBytes, id.Length - _stored.Offset);
        try
        {
            while (_buffered < size)
            {
                var read = await body.ReadAsync(_buffer.AsMemory(_buffered..size), cancellationToken);
                if (read == 0) return true;
                _buffered += read;
            }
            return false;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            await FlushAsync();
            throw;
        }
    }

    private async Task<Problem?> FlushAsync()
    {
        if (_buffered == 0) return null;
        if (_stored.PartCount >= PartsMax)
            return new(ProblemKinds.BadRequest, $"The upload has {PartsMax} parts. Start again with larger requests.");
        if (!await uploads.AppendAsync(tenant, id, _stored.Offset, _buffer.AsMemory(0, _buffered)))
            return Problem.Create(TusProblems.OffsetMismatch);
        _stored = _stored.Add(_buffered);
        _buffered = 0;
        return null;
    }
}
