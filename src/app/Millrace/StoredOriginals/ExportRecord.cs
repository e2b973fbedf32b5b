using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Millrace.Primitives.Files;

namespace Millrace.StoredOriginals;

/// <summary>
/// The hashes that the files of a directory had when they last equaled their originals. The record is a JSON object
/// with one member for each exported source, which maps relative paths to hashes. Thread-safe.
/// </summary>
internal sealed class ExportRecord
{
    public const string FileName = ".millrace-export";

    private readonly string _root;
    private readonly string _source;
    private readonly Dictionary<string, Dictionary<string, string>> _saved;
    private readonly ConcurrentDictionary<string, string> _hashes;

    /// <param name="root">The directory, without links.</param>
    /// <param name="source">Identifies the tenant and the folder. The entries of other sources are preserved.</param>
    /// <exception cref="InvalidDataException">The record is damaged.</exception>
    public ExportRecord(string root, string source)
    {
        _root = root;
        _source = SyncRun.Hash(Encoding.UTF8.GetBytes(source));
        _saved = Read();
        _hashes = new(_saved.GetValueOrDefault(_source) ?? []);
    }

    public string FilePath => Path.Join(_root, FileName);

    public bool Has(string file, string hash) => _hashes.GetValueOrDefault(Path.GetRelativePath(_root, file)) == hash;

    public void Add(string file, string hash) => _hashes[Path.GetRelativePath(_root, file)] = hash;

    /// <summary>Writes the record if it has changed, without the files that no longer exist.</summary>
    public void Save()
    {
        var current = _hashes.Where(file => File.Exists(Path.Join(_root, file.Key))).ToDictionary();
        if (current.ToHashSet().SetEquals(_saved.GetValueOrDefault(_source) ?? [])) return;
        _saved[_source] = current;
        AtomicFile.Write(FilePath, JsonSerializer.SerializeToUtf8Bytes(_saved), Durability.Full);
    }

    private Dictionary<string, Dictionary<string, string>> Read()
    {
        if (!File.Exists(FilePath)) return [];
        try
        {
            return JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, string>>>(
                File.ReadAllBytes(FilePath)) ?? [];
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{FilePath}' is damaged. Delete it, and run the export again.", exception);
        }
    }
}
