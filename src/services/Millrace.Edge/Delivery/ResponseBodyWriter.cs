using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Delivery.Cache;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Sends response bodies. A body holds memory that other requests may be waiting for, so if a client is slow, the rest
/// of the body moves to a separate buffer or a temporary file, and the original is released. Thread-safe.
/// </summary>
internal sealed partial class ResponseBodyWriter(
    IOptions<ImageCacheOptions> cache, TimeProvider time, ILogger<ResponseBodyWriter> log)
{
    // The server copies each write to the connection's buffer, so this is also the memory used per connection.
    private const int ChunkBytes = 128 * 1024;
    private const int BufferedBodyBytesMax = 4 << 20;

    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(500);

    private readonly FairLimiter _memory = new(64L << 20);
    private readonly FairLimiter _disk = new(4L << 30);
    private readonly FailureBackoff _failures = new(failuresMax: 1, time);
    private readonly string _directory = cache.Value.IsOn ? cache.Value.Folder : Path.GetTempPath();

    /// <param name="owner">
    /// Keeps <paramref name="bytes"/> valid. It is disposed before any long wait for the client.
    /// </param>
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
            if (!await CompletesInTimeAsync(flush, start))
            {
                await SendToSlowClientAsync(context, tenant, flush, bytes, owner);
                return;
            }
        }
    }

    private async Task<bool> CompletesInTimeAsync(Task flush, long start)
    {
        var remaining = SlowAfter - time.GetElapsedTime(start);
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
        using var inMemory = rest.Length <= BufferedBodyBytesMax ? _memory.TryEnter(tenant, rest.Length) : null;
        using var onDisk = inMemory is null ? _disk.TryEnter(tenant, rest.Length) : null;
        await using var copy = inMemory is not null ? new MemoryStream(rest.ToArray())
            : onDisk is not null ? await TrySpoolAsync(rest)
            : null;
        owner.Dispose();
        if (copy is null)
        {
            LogAborted(context.TraceIdentifier, tenant);
            context.Abort();
        }
        await flush;
        if (copy is not null) await copy.CopyToAsync(context.Response.Body, ChunkBytes, context.RequestAborted);
    }

    private async Task<Stream?> TrySpoolAsync(ReadOnlyMemory<byte> bytes)
    {
        var path = Path.Combine(_directory, Path.GetRandomFileName());
        FileStream? file = null;
        try
        {
            EnsureFreeSpace(bytes.Length);
            file = new FileStream(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
            // The open file stays readable, and its space is freed even if the process is killed.
            File.Delete(path);
            await file.WriteAsync(bytes);
            file.Position = 0;
            _failures.RecordSuccess();
            return file;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (file is not null) await file.DisposeAsync();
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
