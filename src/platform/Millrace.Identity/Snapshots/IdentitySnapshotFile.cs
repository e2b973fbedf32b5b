using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Millrace.Core.Identity;
using Millrace.Identity.Feed;
using Millrace.Primitives.Files;

namespace Millrace.Identity.Snapshots;

/// <summary>
/// Persists the identity table to local disk, so that the process can start while the management service is down. The
/// file contains one <see cref="IdentitySerializer"/> page per line, followed by a line with the SHA-256 of the
/// preceding lines. The file is replaced atomically and is ignored entirely if any part is invalid. A second file
/// records the time of the last contact with the management service. Supports a single writer.
/// </summary>
internal sealed class IdentitySnapshotFile(string folder)
{
    private const string SnapshotFileName = "identity.copy";
    private const string LastContactFileName = "identity.heard";
    private const string ChecksumPrefix = "sha256 ";

    private string SnapshotPath => Path.Combine(folder, SnapshotFileName);

    private string LastContactPath => Path.Combine(folder, LastContactFileName);

    /// <summary>Writes all entries of a table to the snapshot file.</summary>
    /// <param name="table">
    /// The table, which may change during the write. The file records the position at the start of the write.
    /// </param>
    /// <param name="heardAt">The time of the last contact with the management service.</param>
    /// <param name="cancellationToken">Cancels the write and leaves the existing file unchanged.</param>
    /// <exception cref="IOException">The write failed. The existing file is unchanged.</exception>
    public async Task WriteAsync(IdentityTable table, DateTimeOffset heardAt, CancellationToken cancellationToken)
    {
        PrivateDirectory.Create(folder);
        await ReplaceAsync(SnapshotPath, async stream =>
        {
            using var sum = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            var (reaches, history) = table.Position;
            var view = table.RegionView;
            var page = new IdentityPage
            {
                Entries = [],
                Reaches = reaches,
                Head = reaches,
                At = heardAt,
                LiveEdges = view.LiveEdges,
                IsLast = false,
            };
            foreach (var entries in table.GetEntries().Chunk(IdentityPages.EntriesMax))
            {
                foreach (var piece in IdentityPages.Split(page with { Entries = entries }))
                    await WriteLineAsync(stream, sum, piece with { Reaches = reaches, IsLast = false });
            }
            page = page with { Regions = view.Regions, ReaderRegion = view.ReaderRegion };
            await WriteLineAsync(stream, sum, page with { History = history, IsLast = true });
            byte[] end = [.. GetChecksumLine(sum), (byte)'\n'];
            await stream.WriteAsync(end, cancellationToken);
        }, cancellationToken);
        await WriteLastContactAsync(heardAt, cancellationToken);
    }

    /// <summary>
    /// Records the time of the last contact with the management service without rewriting the snapshot.
    /// </summary>
    /// <exception cref="IOException">The write failed.</exception>
    public Task WriteLastContactAsync(DateTimeOffset heardAt, CancellationToken cancellationToken)
    {
        var text = heardAt.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture) + "\n";
        return ReplaceAsync(
            LastContactPath, async stream => await stream.WriteAsync(Encoding.ASCII.GetBytes(text), cancellationToken),
            cancellationToken);
    }

    /// <summary>Reads the snapshot file. Invalid content is reported in the result, not as an exception.</summary>
    public async Task<SnapshotFileResult> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return File.Exists(SnapshotPath) ? await ReadFileAsync(cancellationToken) : new(null, default, "");
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return new(null, default, exception.Message);
        }
    }

    private async Task<SnapshotFileResult> ReadFileAsync(CancellationToken cancellationToken)
    {
        using var sum = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await using var stream = File.OpenRead(SnapshotPath);
        var table = new IdentityTable();
        var (heardAt, isWhole) = (default(DateTimeOffset), false);
        var lines = new LineReader(stream);
        var unreadBytes = stream.Length;
        while (await lines.ReadAsync(cancellationToken) is { } line)
        {
            unreadBytes -= line.Length + 1;
            if (isWhole)
            {
                return unreadBytes == 0 && line.AsSpan().SequenceEqual(GetChecksumLine(sum))
                    ? new(table, Max(heardAt, ReadLastContact()), "")
                    : new(null, default, "The checksum does not match.");
            }
            var page = IdentitySerializer.ReadPage(line);
            if (!page.IsSuccess) return new(null, default, "The file contains an invalid line. " + page.Error);
            sum.AppendData(line);
            sum.AppendData("\n"u8);
            (heardAt, isWhole) = (page.Value.At, page.Value.IsLast);
            table.Apply(isWhole ? page.Value : page.Value with { Reaches = 0 });
        }
        return new(null, default, "The file is truncated.");
    }

    private static byte[] GetChecksumLine(IncrementalHash sum) =>
        Encoding.ASCII.GetBytes(ChecksumPrefix + System.Convert.ToHexStringLower(sum.GetHashAndReset()));

    private DateTimeOffset ReadLastContact()
    {
        if (!File.Exists(LastContactPath)) return default;
        var text = File.ReadLines(LastContactPath).FirstOrDefault("");
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
                ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
                : default;
    }

    private static async Task WriteLineAsync(FileStream stream, IncrementalHash sum, IdentityPage page)
    {
        var text = IdentitySerializer.Write(page);
        sum.AppendData(text);
        sum.AppendData("\n"u8);
        await stream.WriteAsync(text);
        await stream.WriteAsync("\n"u8.ToArray());
    }

    private static async Task ReplaceAsync(
        string path, Func<FileStream, Task> write, CancellationToken cancellationToken)
    {
        // The file contains secrets: URL signing pairs and, on webhook senders, webhook secrets.
        using var draft = new DraftFile(path + AtomicFile.DraftSuffix, AtomicFile.OwnerOnly);
        await write(draft.Stream);
        cancellationToken.ThrowIfCancellationRequested();
        draft.Publish(path, Durability.OldOrNew);
    }

    private static DateTimeOffset Max(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;
}

/// <summary>The result of reading the snapshot file.</summary>
/// <param name="Table">The table, or null if the file is missing or invalid.</param>
/// <param name="HeardAt">
/// The time of the last contact with the management service, according to the local clock.
/// </param>
/// <param name="Reason">Why the file was rejected. Empty if the file is valid or missing.</param>
internal readonly record struct SnapshotFileResult(IdentityTable? Table, DateTimeOffset HeardAt, string Reason);
