using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Storage.Files;

/// <summary>Copies object content from streams to files.</summary>
internal sealed class ContentTransfer(ContentFiles files, DiskThreads disk, DiskSpaceGuard room)
{
    private const int BufferBytes = 512 * 1024;

    /// <summary>Reads a stream whose length must equal the buffer's length.</summary>
    /// <exception cref="ArgumentException">The stream is longer than the buffer.</exception>
    /// <exception cref="EndOfStreamException">The stream is shorter than the buffer.</exception>
    public static async Task ReadAsync(Stream content, Memory<byte> bytes, CancellationToken cancellationToken)
    {
        var read = await content.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
        if (read < bytes.Length) throw CreateTooShortException(read, bytes.Length);
        if (await content.ReadAsync(new byte[1], cancellationToken) > 0)
            throw CreateTooLongException(bytes.Length, nameof(content));
    }

    /// <summary>Writes a stream to a new file.</summary>
    /// <returns>
    /// The durable file, which no row references yet. The file is protected from orphan cleanup until it is disposed.
    /// </returns>
    public Task<WrittenFile> WriteAsync(string id, Stream content, long length, CancellationToken cancellationToken) =>
        length <= BufferBytes
            ? WriteSmallAsync(id, content, (int)length, cancellationToken)
            : WriteChunkedAsync(id, content, length, cancellationToken);

    // Creates, writes and flushes the file in one dispatch to the disk threads instead of three.
    private async Task<WrittenFile> WriteSmallAsync(
        string id, Stream content, int length, CancellationToken cancellationToken)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        await ReadAsync(content, buffer.AsMemory(0, length), cancellationToken);
        var written = await disk.RunAsync(
            () =>
            {
                var file = CreateFile(id, length);
                try
                {
                    RandomAccess.Write(file, buffer.AsSpan(0, length), 0);
                    return Flush(id, file);
                }
                catch
                {
                    Discard(id, file);
                    throw;
                }
            },
            cancellationToken);

        // Return the buffer only on success. After a timeout or cancellation, a disk thread may still be using it.
        ArrayPool<byte>.Shared.Return(buffer);
        return written;
    }

    private async Task<WrittenFile> WriteChunkedAsync(
        string id, Stream content, long length, CancellationToken cancellationToken)
    {
        var file = await disk.RunAsync(() => CreateFile(id, length), cancellationToken);
        try
        {
            await CopyAsync(content, file, length, cancellationToken);
            return await disk.RunAsync(() => Flush(id, file), cancellationToken);
        }
        catch
        {
            disk.Post(() => Discard(id, file));
            throw;
        }
    }

    private async Task CopyAsync(
        Stream content, SafeFileHandle file, long length, CancellationToken cancellationToken)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        for (var written = 0L; ;)
        {
            var read = await content.ReadAtLeastAsync(buffer, buffer.Length, false, cancellationToken);
            if (written + read > length) throw CreateTooLongException(length, nameof(content));
            var at = written;
            written += await disk.RunAsync(
                () =>
                {
                    RandomAccess.Write(file, buffer.AsSpan(0, read), at);
                    return read;
                },
                cancellationToken);
            if (read == buffer.Length) continue;
            if (written < length) throw CreateTooShortException(written, length);
            break;
        }
        ArrayPool<byte>.Shared.Return(buffer);
    }

    private SafeFileHandle CreateFile(string id, long length) =>
        room.CheckSpace(length) is { } refusal ? throw refusal : files.Create(id);

    private WrittenFile Flush(string id, SafeFileHandle file)
    {
        files.Flush(id, file);
        return new WrittenFile(id, file);
    }

    // Deletes the partial file immediately, because the failure may have been caused by a full disk.
    private void Discard(string id, SafeFileHandle file)
    {
        file.Dispose();
        files.Remove(id);
    }

    private static EndOfStreamException CreateTooShortException(long read, long length) =>
        new($"The content ended after {read} of {length} bytes.");

    private static ArgumentException CreateTooLongException(long length, string name) =>
        new($"The content is longer than the declared {length} bytes.", name);
}

/// <summary>A durable content file that is held open until its row is committed.</summary>
internal sealed class WrittenFile(string id, SafeFileHandle handle) : IDisposable
{
    /// <summary>The file ID that the object's row references.</summary>
    public string Id => id;

    public void Dispose() => handle.Dispose();
}
