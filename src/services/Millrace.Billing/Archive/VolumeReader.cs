using System.Security.Cryptography;
using Millrace.Core.Objects;

namespace Millrace.Billing.Archive;

/// <summary>Reads a volume in a single pass and verifies the hashes of the volume and of each file in it.</summary>
internal static class VolumeReader
{
    private const int FileBytesMax = 1024 * 1024 * 1024;
    private const int BufferBytes = 128 * 1024;

    /// <summary>Reads and verifies a volume.</summary>
    /// <param name="take">Optional callback, invoked for each file that passes verification.</param>
    /// <returns>One message for each error. Empty if the volume is intact.</returns>
    /// <exception cref="ObjectStoreException">The cold store is unavailable.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        IObjectStore cold, ArchiveVolume volume, Func<ArchiveFile, byte[], Task>? take,
        CancellationToken cancellationToken)
    {
        await using var stored = await cold.GetAsync(ObjectKey.Parse(volume.Key), range: null, cancellationToken);
        if (stored is null) return [$"The volume '{volume.Key}' is missing."];
        if (stored.Head.Length != volume.Bytes)
            return [$"The volume '{volume.Key}' is {stored.Head.Length} bytes long; expected {volume.Bytes} bytes."];
        var faults = new List<string>();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var place = 0L;
        foreach (var file in volume.Files)
        {
            await SkipAsync(stored.Content, hash, file.Offset - place, cancellationToken);
            if (file.Bytes > FileBytesMax)
                throw new InvalidDataException($"'{file.Key}' exceeds the size limit of {FileBytesMax} bytes.");
            var bytes = new byte[file.Bytes];
            await stored.Content.ReadExactlyAsync(bytes, cancellationToken);
            hash.AppendData(bytes);
            place = file.Offset + file.Bytes;
            if (SmallObjects.Hash(bytes) != file.Hash)
                faults.Add($"'{file.Key}' in '{volume.Key}' was altered: its SHA-256 hash does not match {file.Hash}.");
            else if (take is not null) await take(file, bytes);
        }
        await SkipAsync(stored.Content, hash, volume.Bytes - place, cancellationToken);
        if (faults.Count == 0 && Convert.ToHexStringLower(hash.GetCurrentHash()) != volume.Hash)
            faults.Add($"The tar headers or padding of '{volume.Key}' were altered. The archived files are intact.");
        return faults;
    }

    private static async Task SkipAsync(
        Stream content, IncrementalHash hash, long bytes, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferBytes];
        while (bytes > 0)
        {
            var some = buffer.AsMemory(0, (int)Math.Min(bytes, BufferBytes));
            await content.ReadExactlyAsync(some, cancellationToken);
            hash.AppendData(some.Span);
            bytes -= some.Length;
        }
    }
}
