using System.Buffers;
using System.Security.Cryptography;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Leases;

namespace Millrace.Worker.Jobs;

/// <summary>Reads job source images from the object store and writes job results to it.</summary>
internal sealed class JobImageStore(IObjectStore store, LeaseMetrics metrics, TimeProvider time)
{
    /// <summary>Reads a stored image into a pooled buffer.</summary>
    /// <returns>Null if the object is missing or its length or hash does not match the job record.</returns>
    /// <exception cref="IOException">The object store request failed.</exception>
    public async Task<RentedBytes?> ReadAsync(JobSource source, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        await using var found = await store.GetAsync(source.Key, range: null, cancellationToken);
        if (found is null || found.Head.Length != source.Bytes || source.Bytes > Array.MaxLength) return null;
        var bytes = new RentedBytes((int)source.Bytes);
        try
        {
            await found.Content.ReadExactlyAsync(bytes.Writable, cancellationToken);
            metrics.RecordFetch(time.GetElapsedTime(start));
            if (ComputeHash(bytes.Bytes.Span) == source.ContentHash) return bytes;
        }
        catch
        {
            bytes.Dispose();
            throw;
        }
        bytes.Dispose();
        return null;
    }

    /// <summary>Stores a result image.</summary>
    /// <param name="key">The object key, which must be unique to this attempt.</param>
    /// <param name="image">The image. The caller retains ownership.</param>
    /// <param name="cancellationToken">Cancels the write. The object may still be stored.</param>
    /// <exception cref="IOException">The object store request failed.</exception>
    public async Task<JobResult> WriteAsync(ObjectKey key, ConvertedImage image, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();

        // If the object already exists, an earlier attempt of this same write succeeded but its response was lost.
        await store.PutAsync(key, image.Bytes, PutMode.Create, cancellationToken);
        metrics.RecordDelivery(time.GetElapsedTime(start));
        return new JobResult(
            key, image.Bytes.Length, ComputeHash(image.Bytes.Span), image.Format, image.Width, image.Height,
            image.Frames)
        {
            IsDamaged = image.IsDamaged,
            Warnings = image.Warnings,
        };
    }

    /// <summary>Deletes the results of an attempt whose outcome is not used.</summary>
    public async Task DeleteAsync(IEnumerable<TransformOutcome> transforms, CancellationToken cancellationToken)
    {
        foreach (var transform in transforms)
        {
            if (transform.Result is { } result) await store.DeleteAsync(result.Key, cancellationToken);
        }
    }

    private static string ComputeHash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}

/// <summary>A pooled buffer that is returned to the pool when it is disposed.</summary>
internal sealed class RentedBytes(int length) : IDisposable
{
    private byte[] _array = ArrayPool<byte>.Shared.Rent(length);

    public ReadOnlyMemory<byte> Bytes => _array.AsMemory(0, length);

    internal Memory<byte> Writable => _array.AsMemory(0, length);

    public void Dispose()
    {
        if (_array.Length > 0) ArrayPool<byte>.Shared.Return(_array);
        _array = [];
    }
}
