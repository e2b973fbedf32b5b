using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Primitives.Files;

namespace Millrace.Metering.Journal;

/// <summary>
/// The directory of one epoch, which contains the epoch's identity, journal files and shipping progress. Reading is
/// safe while another thread writes.
/// </summary>
internal sealed class EpochDirectory
{
    private const string NameFile = "epoch.json";

    // The errno value ENOSPC, which .NET reports in HResult.
    private const int NoSpace = 28;

    private EpochDirectory(string path, EpochName name) => (Path, Name) = (path, name);

    /// <summary>The path of the directory.</summary>
    public string Path { get; }

    /// <summary>The epoch's recorder, number and start time.</summary>
    public EpochName Name { get; }

    /// <summary>Creates an epoch directory. The directory is durable when this method returns.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public static EpochDirectory Create(string parent, EpochName name)
    {
        var path = System.IO.Path.Combine(parent, name.Epoch.ToString(CultureInfo.InvariantCulture));
        Directory.CreateDirectory(path);
        var text = JsonSerializer.SerializeToUtf8Bytes(name, EpochJson.Default.EpochName);
        AtomicFile.Write(System.IO.Path.Combine(path, NameFile), text, Durability.Full);
        DiskFlush.FlushDirectory(parent);
        return new EpochDirectory(path, name);
    }

    /// <summary>
    /// Lists the epochs in a directory, oldest first. Deletes incompletely created epoch directories that contain no
    /// journal files.
    /// </summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    /// <exception cref="InvalidDataException">
    /// An epoch has journal files, but its <c>epoch.json</c> is missing or invalid.
    /// </exception>
    public static IReadOnlyList<EpochDirectory> ListAll(string parent)
    {
        var found = new List<EpochDirectory>();
        foreach (var path in Directory.EnumerateDirectories(parent))
        {
            if (ParseEpochNumber(path) is null) continue;
            if (Read(path) is { } epoch) found.Add(epoch);
            else if (Directory.EnumerateFiles(path, "*" + JournalFile.Extension).Any())
                throw CreateUnreadableException(path);
            else Directory.Delete(path, recursive: true);
        }
        return [.. found.OrderBy(epoch => epoch.Name.Epoch)];
    }

    /// <summary>Returns the numbers of the journal files in ascending order.</summary>
    public IReadOnlyList<int> GetFileNumbers() =>
    [
        .. Directory.EnumerateFiles(Path, "*" + JournalFile.Extension)
            .Select(file => System.IO.Path.GetFileNameWithoutExtension(file))
            .Select(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : -1)
            .Where(number => number >= 0)
            .Order(),
    ];

    /// <summary>
    /// Returns the sequence number of a file's first record, or null if the file has no valid header.
    /// </summary>
    public long? GetFirstSequence(int number)
    {
        using var scan = JournalScanner.Open(Path, number, Name.Epoch);
        return scan?.Position.Sequence + 1;
    }

    /// <summary>
    /// Finds the last complete record of an inactive epoch and truncates any data after that record. Unreadable data is
    /// usually an interrupted write, but can be damaged records, so its file is kept beside the epoch's directory.
    /// </summary>
    /// <returns>The last sequence number (0 if there are no records) and the number of bytes truncated.</returns>
    public (long Last, long BytesCut) Recover()
    {
        var cut = 0L;
        foreach (var number in GetFileNumbers().Reverse())
        {
            using var scan = JournalScanner.Open(Path, number, Name.Epoch);
            if (scan is null)
            {
                var (path, unreadable) = (JournalFile.GetPath(Path, number), CountTrailingBytes(number, 0));
                if (unreadable > 0) File.Move(path, GetDamagedPath(number), overwrite: true);
                else File.Delete(path);
                cut += unreadable;
                continue;
            }
            while (scan.MoveNext())
            {
            }
            return (scan.Position.Sequence, cut + Truncate(scan.Position));
        }
        return (0, cut);
    }

    /// <summary>
    /// Deletes the files that contain only records up to the specified sequence number. The last file is always
    /// retained.
    /// </summary>
    /// <returns>True if any file was deleted.</returns>
    public bool RemoveThrough(long sequence)
    {
        var files = GetFileNumbers();
        var removed = false;
        for (var i = 0; i + 1 < files.Count && GetFirstSequence(files[i + 1]) <= sequence + 1; i++)
        {
            File.Delete(JournalFile.GetPath(Path, files[i]));
            removed = true;
        }
        return removed;
    }

    public void Remove() => Directory.Delete(Path, recursive: true);

    public long GetBytesBefore(int number) => GetFileNumbers().Where(file => file < number)
        .Sum(file => new FileInfo(JournalFile.GetPath(Path, file)) is { Exists: true } found ? found.Length : 0);

    private long Truncate(JournalPosition end)
    {
        var path = JournalFile.GetPath(Path, end.Number);
        if (new FileInfo(path).Length == end.Offset) return 0;
        var behind = CountTrailingBytes(end.Number, end.Offset);
        if (behind > 0) KeepCopy(path, GetDamagedPath(end.Number));
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite);
        RandomAccess.SetLength(file, end.Offset);
        Disk.Flush(file);
        return behind;
    }

    private static void KeepCopy(string path, string copy)
    {
        try
        {
            File.Copy(path, copy, overwrite: true);
        }
        catch (IOException exception) when (exception.HResult == NoSpace)
        {
            // The process must start, because shipping its journal frees space. The caller logs the truncation.
            File.Delete(copy);
        }
    }

    private string GetDamagedPath(int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Path}-{number}.damaged");

    // Counts the bytes after an offset, excluding the trailing zeros of a preallocated file.
    private long CountTrailingBytes(int number, long offset)
    {
        using var file = File.OpenRead(JournalFile.GetPath(Path, number));
        file.Position = offset;
        var (buffer, behind) = (new byte[64 * 1024], 0L);
        while (file.Read(buffer) is > 0 and var read)
        {
            var last = buffer.AsSpan(0, read).LastIndexOfAnyExcept((byte)0);
            if (last >= 0) behind = file.Position - read + last + 1 - offset;
        }
        return behind;
    }

    private static long? ParseEpochNumber(string path) =>
        long.TryParse(System.IO.Path.GetFileName(path), CultureInfo.InvariantCulture, out var number) ? number : null;

    private static EpochDirectory? Read(string path)
    {
        var file = System.IO.Path.Combine(path, NameFile);
        if (!File.Exists(file)) return null;
        try
        {
            var name = JsonSerializer.Deserialize(File.ReadAllBytes(file), EpochJson.Default.EpochName);
            return name is null ? null : new EpochDirectory(path, name);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static InvalidDataException CreateUnreadableException(string path) => new(
        $"'{path}' contains usage records, but its {NameFile} cannot be read. Restore that file, or move the "
        + "directory elsewhere.");
}

/// <summary>The identity of an epoch, as stored in <c>epoch.json</c>.</summary>
/// <param name="Epoch">The epoch number, derived from the startup time in Unix milliseconds.</param>
/// <param name="BeganAt">When the epoch started, according to the recorder's clock.</param>
internal sealed record EpochName(string Recorder, long Epoch, DateTimeOffset BeganAt);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(EpochName))]
internal sealed partial class EpochJson : JsonSerializerContext;
