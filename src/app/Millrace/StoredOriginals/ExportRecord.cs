using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Millrace.Client;
using Millrace.Primitives.Files;

namespace Millrace.StoredOriginals;

/// <summary>What an <see cref="ExportRecord"/> shows about a file's content.</summary>
internal enum ExportEvidence
{
    /// <summary>The content was not exported from this tenant and folder, or a backup was restored since.</summary>
    None,

    /// <summary>The content was exported without a history ID, so a backup may have been restored since.</summary>
    UnknownHistory,

    /// <summary>The server has had the content, and has not been restored since.</summary>
    SameHistory,
}

/// <summary>
/// The hashes that the files of a directory had when they last equaled their originals. The record is a JSON object
/// with one member for each exported source, which maps relative paths to hashes. Thread-safe.
/// </summary>
internal sealed class ExportRecord
{
    public const string FileName = ".millrace-export";

    private readonly string _root;
    private readonly string _source;
    private readonly string _sourceWithoutHistory;
    private readonly Dictionary<string, Dictionary<string, string>> _saved;
    private readonly ConcurrentDictionary<string, string> _hashes;

    /// <param name="root">The directory, without links.</param>
    /// <param name="folder">The exported folder.</param>
    /// <param name="history">Null if the server reports none.</param>
    /// <param name="account">Identifies the tenant in entries that were recorded without a history.</param>
    /// <exception cref="InvalidDataException">The record is damaged.</exception>
    public ExportRecord(string root, string folder, OriginalsHistory? history, string account)
    {
        _root = root;
        _sourceWithoutHistory = Hash($"{account}\n{folder}");
        _source = history is null ? _sourceWithoutHistory : Hash($"history\n{history.Id}\n{history.Tenant}\n{folder}");
        _saved = Read();
        _hashes = new(_saved.GetValueOrDefault(_source) ?? []);
    }

    public string FilePath => Path.Join(_root, FileName);

    public bool Has(string file, string hash) => _hashes.GetValueOrDefault(GetName(file)) == hash;

    public ExportEvidence GetEvidence(string file, string hash)
    {
        if (_source != _sourceWithoutHistory && Has(file, hash)) return ExportEvidence.SameHistory;
        var recorded = _saved.GetValueOrDefault(_sourceWithoutHistory)?.GetValueOrDefault(GetName(file));
        return recorded == hash ? ExportEvidence.UnknownHistory : ExportEvidence.None;
    }

    public void Add(string file, string hash) => _hashes[GetName(file)] = hash;

    /// <summary>
    /// Writes the record if it has changed, without the files that no longer exist. A file belongs only to the source
    /// that exported it last, so that earlier histories do not accumulate.
    /// </summary>
    public void Save()
    {
        var current = _hashes.Where(Exists).ToDictionary();
        var others = _saved.Where(source => source.Key != _source).ToDictionary(
            source => source.Key,
            source => source.Value.Where(file => !current.ContainsKey(file.Key) && Exists(file)).ToDictionary());
        var sources = others.Append(new(_source, current)).Where(source => source.Value.Count > 0).ToDictionary();
        if (Flatten(sources).ToHashSet().SetEquals(Flatten(_saved))) return;
        AtomicFile.Write(FilePath, JsonSerializer.SerializeToUtf8Bytes(sources), Durability.Full);
    }

    private static string Hash(string text) => SyncRun.Hash(Encoding.UTF8.GetBytes(text));

    private static IEnumerable<(string, string, string)> Flatten(
        Dictionary<string, Dictionary<string, string>> sources) =>
        sources.SelectMany(source => source.Value.Select(file => (source.Key, file.Key, file.Value)));

    private string GetName(string file) => Path.GetRelativePath(_root, file);

    private bool Exists(KeyValuePair<string, string> entry) => File.Exists(Path.Join(_root, entry.Key));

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
