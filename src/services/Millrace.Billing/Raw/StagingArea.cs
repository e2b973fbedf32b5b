using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using Millrace.Core.Objects;
using Millrace.Primitives.Files;

namespace Millrace.Billing.Raw;

/// <summary>
/// Downloads objects to the local disk and verifies their hashes. Files are named by hash, so files from an earlier run
/// are reused. Corrupt objects are reported and moved to a separate directory for inspection.
/// </summary>
internal sealed class StagingArea(IObjectStore store, BillingOptions options)
{
    private const int BufferBytes = 128 * 1024;
    /// <summary>
    /// Downloads objects concurrently. Completed downloads remain on disk if the operation is cancelled.
    /// </summary>
    /// <param name="downloads">The object keys and their expected SHA-256 hashes.</param>
    /// <returns>The local path or an error message for each object.</returns>
    /// <exception cref="ObjectStoreException">
    /// The store is unavailable. Corrupt objects do not cause an exception.
    /// </exception>
    public async Task<IReadOnlyList<StagedObject>> DownloadAsync(
        IReadOnlyList<(ObjectKey Key, string Hash)> downloads, IProgress<StagingProgress>? progress,
        CancellationToken cancellationToken)
    {
        var (staged, done) = (new StagedObject[downloads.Count], 0);
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = options.StoreParallelism,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, downloads.Count, parallel, async (index, token) =>
        {
            staged[index] = await DownloadAsync(downloads[index].Key, downloads[index].Hash, index, token);
            progress?.Report(new StagingProgress(Interlocked.Increment(ref done), downloads.Count));
        });
        return staged;
    }

    /// <summary>Returns a local path for writing a totals file before it is uploaded.</summary>
    public string GetTemporaryPath(string name) => Path.Combine(GetDirectory(), name);

    /// <summary>Deletes the downloaded files with the specified hashes.</summary>
    public void Remove(IEnumerable<string> hashes)
    {
        foreach (var hash in hashes) File.Delete(GetPath(hash));
    }

    private async Task<StagedObject> DownloadAsync(
        ObjectKey key, string hash, int index, CancellationToken cancellationToken)
    {
        var path = GetPath(hash);
        if (File.Exists(path)) return new(key, hash, path, null);

        // Include the index in the name, because two objects with identical content may be downloaded concurrently.
        var part = string.Create(CultureInfo.InvariantCulture, $"{path}.{index}.part");
        try
        {
            await using var stored = await store.GetAsync(key, range: null, cancellationToken);
            if (stored is null) return new(key, hash, null, $"'{key}' is missing, although its manifest exists.");
            using var draft = new DraftFile(part);
            var found = await CopyAsync(stored.Content, draft.Stream, cancellationToken);
            if (found == hash)
            {
                // Later runs trust the final name, so a power failure must not leave a partial file under it.
                draft.Publish(path, Durability.OldOrNew);
                return new(key, hash, path, null);
            }
            var folder = Directory.CreateDirectory(Path.Combine(options.WorkFolder!, "set-aside")).FullName;
            var aside = Path.Combine(folder, $"{found}.parquet");
            draft.Publish(aside, Durability.OldOrNew);
            return new(key, hash, null,
                $"'{key}' is corrupt: its SHA-256 hash is {found}; expected {hash}. A copy was saved as '{aside}'.");
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
        {
            return new(key, hash, null, $"'{key}' cannot be read: {exception.Message}");
        }
    }

    private static async Task<string> CopyAsync(Stream content, Stream file, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            while (await content.ReadAsync(buffer, cancellationToken) is > 0 and var read)
            {
                hash.AppendData(buffer, 0, read);
                await file.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            }
            return Convert.ToHexStringLower(hash.GetCurrentHash());
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // A cleaner of temporary files can remove the directories between two billing rounds.
    private string GetDirectory() =>
        Directory.CreateDirectory(Path.Combine(options.TemporaryFolder, "staged")).FullName;

    private string GetPath(string hash) => Path.Combine(GetDirectory(), $"{hash}.parquet");
}

/// <summary>The result of downloading one object.</summary>
/// <param name="Hash">The expected SHA-256 hash.</param>
/// <param name="Path">The local path, or null if the download failed.</param>
/// <param name="Fault">The error message, or null if the download succeeded.</param>
internal sealed record StagedObject(ObjectKey Key, string Hash, string? Path, string? Fault);

/// <summary>The progress of a set of downloads.</summary>
/// <param name="Done">Number of objects processed so far.</param>
/// <param name="Total">Total number of objects.</param>
public readonly record struct StagingProgress(int Done, int Total);
