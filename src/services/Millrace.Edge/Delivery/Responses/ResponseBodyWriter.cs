using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Buffers;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;

namespace Millrace.Edge.Delivery.Responses;

/// <summary>
/// Sends response bodies. A body holds memory or a connection that other requests may be waiting for. If a client is
/// slow, the rest of the body therefore moves to a separate buffer or a temporary file, and the original is released.
/// Thread-safe.
/// </summary>
internal sealed partial class ResponseBodyWriter(
    IOptions<ImageCacheOptions> cache, TimeProvider time, ILogger<ResponseBodyWriter> log) : IResponseBodyWriter
{
    // The server copies each write to the connection's buffer, so this is also the memory used per connection.
    private const int ChunkBytes = 128 * 1024;
    private const int BufferedBodyBytesMax = 4 << 20;

    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(500);

    // A connection to the object store is less scarce than memory, and most downloads should not be written to disk.
    private static readonly TimeSpan StoredSlowAfter = TimeSpan.FromSeconds(5);

    // A write can wait until the client has read more than a megabyte of the socket's buffer, so this is generous.
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(5);

    private readonly FairLimiter _memory = new(ProcessMemory.Limit(64L << 20, divisor: 16));
    private readonly SpoolQuota _spool = new(GetDirectory(cache.Value), ProcessMemory.Limit(4L << 30, divisor: 8));
    private readonly FailureBackoff _failures = new(failuresMax: 1, time);
    private readonly string _directory = GetDirectory(cache.Value);

    public async ValueTask WriteAsync(HttpContext context, string tenant, ReadOnlyMemory<byte> bytes, IDisposable owner)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var length = Math.Min(bytes.Length, ChunkBytes);
            var write = context.Response.BodyWriter.WriteAsync(bytes[..length], context.RequestAborted);
            bytes = bytes[length..];
            if (bytes.IsEmpty)
            {
                // The first write can start the response asynchronously, before it has copied the data.
                if (context.Response.HasStarted) owner.Dispose();
                await write;
                return;
            }
            var flush = write.AsTask();
            if (!await CompletesWithinAsync(flush, SlowAfter - time.GetElapsedTime(start)))
            {
                await SendToSlowClientAsync(context, tenant, flush, bytes, owner);
                return;
            }
        }
    }

    public async Task CopyAsync(HttpContext context, string tenant, StoredObject stored)
    {
        var start = time.GetTimestamp();
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        try
        {
            var rest = context.Response.ContentLength!.Value;
            while (await stored.Content.ReadAsync(buffer, context.RequestAborted) is > 0 and var read)
            {
                rest -= read;
                var flush = context.Response.Body.WriteAsync(buffer, 0, read, context.RequestAborted);
                if (await CompletesWithinAsync(flush, StoredSlowAfter - time.GetElapsedTime(start))) continue;
                await SendToSlowClientAsync(context, tenant, flush, stored, rest);
                return;
            }
        }
        catch (ObjectStoreException) when (context.Response.HasStarted)
        {
            // The response has started, so aborting the connection is the only way to signal that it is incomplete.
            context.Abort();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private static string GetDirectory(ImageCacheOptions cache) => cache.IsOn ? cache.Folder : Path.GetTempPath();

    private async Task<bool> CompletesWithinAsync(Task flush, TimeSpan remaining)
    {
        if (remaining <= TimeSpan.Zero) return false;
        try
        {
            await flush.WaitAsync(remaining, time);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private async Task SendToSlowClientAsync(
        HttpContext context, string tenant, Task flush, ReadOnlyMemory<byte> rest, IDisposable owner)
    {
        using var stall = new CancellationTokenSource(StallTimeout, time);
        using var inMemory = rest.Length <= BufferedBodyBytesMax ? _memory.TryEnter(tenant, rest.Length) : null;
        using var onDisk = inMemory is null ? _spool.TryEnter(tenant, rest.Length) : null;
        await using var file = onDisk is null ? null : TryCreateSpool(rest.Length);
        Stream? copy = inMemory is null ? null : new MemoryStream(rest.ToArray());
        if (file is not null) copy = await TryFillAsync(file, () => file.WriteAsync(rest).AsTask());
        owner.Dispose();
        await SendRestAsync(context, tenant, flush, copy, stall);
    }

    // Without space for a copy, the download continues from the store.
    private async Task SendToSlowClientAsync(
        HttpContext context, string tenant, Task flush, StoredObject stored, long restBytes)
    {
        using var stall = new CancellationTokenSource(StallTimeout, time);
        using var onDisk = _spool.TryEnter(tenant, restBytes);
        await using var file = onDisk is null ? null : TryCreateSpool(restBytes);
        var rest = stored.Content;
        if (file is not null)
        {
            rest = await TryFillAsync(file, () => stored.Content.CopyToAsync(file, context.RequestAborted));
            await stored.DisposeAsync();
        }
        await SendRestAsync(context, tenant, flush, rest, stall);
    }

    /// <param name="rest">The data that follows the pending write, or null if it is lost.</param>
    private async Task SendRestAsync(
        HttpContext context, string tenant, Task flush, Stream? rest, CancellationTokenSource stall)
    {
        using var abort = stall.Token.Register(context.Abort);
        if (rest is null)
        {
            LogAborted(context.TraceIdentifier, tenant);
            context.Abort();
        }
        await flush;
        if (rest is null) return;
        await using var body = new ProgressStream(context.Response.Body, _ => stall.CancelAfter(StallTimeout));
        await rest.CopyToAsync(body, ChunkBytes, context.RequestAborted);
    }

    private FileStream? TryCreateSpool(long bytes)
    {
        var path = Path.Combine(_directory, Path.GetRandomFileName());
        FileStream? file = null;
        try
        {
            EnsureFreeSpace(bytes);
            file = new FileStream(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
            // The open file stays readable, and its space is freed even if the process is killed.
            File.Delete(path);
            return file;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            file?.Dispose();
            if (_failures.RecordFailure()) LogUnwritable(_directory, exception);
            return null;
        }
    }

    /// <returns>The file at its start, or null if it could not be written.</returns>
    private async Task<Stream?> TryFillAsync(FileStream file, Func<Task> write)
    {
        try
        {
            await write();
            file.Position = 0;
            _failures.RecordSuccess();
            return file;
        }
        catch (IOException exception) when (exception is not ObjectStoreException)
        {
            if (_failures.RecordFailure()) LogUnwritable(_directory, exception);
            return null;
        }
    }

    // The disk may also hold usage records and jobs, so slow clients must not be able to fill it.
    private void EnsureFreeSpace(long bytes)
    {
        var disk = new DriveInfo(Directory.CreateDirectory(_directory).FullName);
        if (disk.AvailableFreeSpace - bytes < Math.Min(cache.Value.FreeBytesMin, disk.TotalSize) / 2)
            throw new IOException("The disk is almost full.");
    }

    [LoggerMessage(3113, LogLevel.Warning,
        "Closed the connection of request {Job} from tenant {Tenant}, because the client is slow and there is no space "
        + "to buffer its response")]
    private partial void LogAborted(string job, string tenant);

    [LoggerMessage(3114, LogLevel.Warning,
        "Cannot buffer responses for slow clients in {Folder}. Make sure that the directory is writable and has free "
        + "space")]
    private partial void LogUnwritable(string folder, Exception exception);
}
