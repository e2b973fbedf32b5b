using System.Text.Json;
using Millrace.Primitives.Files;

namespace Millrace.Jobs;

/// <summary>
/// Records submitted and completed jobs as JSON lines in the output directory, so that the command can resume after any
/// interruption. Thread-safe.
/// </summary>
internal sealed class BatchJournal : IDisposable
{
    /// <summary>The name of the journal file in the output directory.</summary>
    public const string FileName = ".millrace-jobs";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, JournalEntry> _entries = new(StringComparer.Ordinal);
    private readonly FileStream _file;
    private readonly StreamWriter _writer;

    private BatchJournal(FileStream file)
    {
        _file = file;
        var reader = new StreamReader(file);
        var isWhole = true;
        while (reader.ReadLine() is { } line) isWhole = TryLoadLine(line);
        _writer = new StreamWriter(file);
        // Terminate a truncated last line so that it does not corrupt the next entry.
        if (!isWhole) _writer.WriteLine();
    }

    /// <summary>Opens or creates the journal in a directory.</summary>
    /// <exception cref="IOException">
    /// Another process is using the directory, or the journal is not writable.
    /// </exception>
    public static BatchJournal Open(string folder)
    {
        ChangedDirectories.CreateAndFlush(folder);
        var path = Path.Combine(folder, FileName);
        try
        {
            return new(new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read));
        }
        catch (IOException exception) when (File.Exists(path))
        {
            throw new IOException($"Another process is using '{folder}', or the progress file in that directory is not "
                + "writable.", exception);
        }
    }

    /// <summary>Returns the entry for an idempotency key, or null if there is none.</summary>
    public JournalEntry? Find(string key)
    {
        lock (_lock) return _entries.GetValueOrDefault(key);
    }

    /// <summary>Appends an entry, which survives a crash of the process.</summary>
    public void Append(JournalEntry entry)
    {
        lock (_lock)
        {
            _entries[entry.Key] = entry;
            _writer.WriteLine(JsonSerializer.Serialize(entry));
            _writer.Flush();
        }
    }

    /// <summary>Makes the entries survive a power failure.</summary>
    public void Flush()
    {
        DiskFlush.FlushFile(_file.SafeFileHandle);
        DiskFlush.FlushDirectory(Path.GetDirectoryName(_file.Name)!);
    }

    public void Dispose() => _writer.Dispose();

    private bool TryLoadLine(string line)
    {
        try
        {
            var entry = JsonSerializer.Deserialize<JournalEntry>(line);
            if (entry is { Key.Length: > 0 }) _entries[entry.Key] = entry;
            return true;
        }
        catch (JsonException)
        {
            // The line was truncated by a crash. Its image is resubmitted with the same key and maps to the same job.
            return false;
        }
    }
}

/// <summary>The journal entry for an image.</summary>
/// <param name="Key">The idempotency key.</param>
/// <param name="Path">The image path relative to the input directory.</param>
/// <param name="Job">The ID of the submitted job.</param>
/// <param name="Files">The result paths relative to the output directory, or null if they are not written yet.</param>
internal sealed record JournalEntry(string Key, string Path, Guid Job, IReadOnlyList<string>? Files = null);
