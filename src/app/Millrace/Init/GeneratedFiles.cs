using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Millrace.Hosting;
using Millrace.Primitives.Files;

namespace Millrace.Init;

/// <summary>
/// Writes the generated files of a region's directory. It records their hashes, so that it never overwrites or deletes
/// a file that the operator has written or edited.
/// </summary>
internal sealed class GeneratedFiles(string directory)
{
    private const string RecordName = ".generated.json";

    private readonly Record _record = ReadRecord(Path.Combine(directory, RecordName));

    /// <summary>The name of the region for which the files were last generated, or null if they never were.</summary>
    public string? Region => _record.Region;

    /// <summary>The files of the previous run.</summary>
    public IEnumerable<string> Previous => _record.Hashes.Keys;

    /// <summary>Makes the directory contain these files, and no others that were generated before.</summary>
    /// <param name="files">The contents without a final newline, keyed by relative path.</param>
    /// <returns>The files that were written, and the edited proxy configurations that are outdated.</returns>
    /// <exception cref="UsageException">Another file was edited. Nothing is written.</exception>
    public (IReadOnlyList<string> Written, IReadOnlyList<string> Kept) Write(
        string region, IReadOnlyDictionary<string, string> files)
    {
        var hashes = files.ToDictionary(file => file.Key, file => Hash(Encoding.UTF8.GetBytes(file.Value + "\n")));
        var differing = files.Keys.Where(name => HashFile(name) != hashes[name]).ToList();
        var edited = differing.Where(IsEdited).ToList();
        var kept = edited.FindAll(name => name.StartsWith(ProxyFiles.DirectoryName + "/", StringComparison.Ordinal));
        if (edited.Count > kept.Count) throw new UsageException([.. edited.Except(kept).Select(DescribeEdit)]);
        var written = differing.Except(kept).ToList();
        kept.RemoveAll(name => hashes[name] == _record.Hashes.GetValueOrDefault(name));
        foreach (var name in written) WriteFile(name, files[name]);
        foreach (var name in kept) WriteFile(name + ".new", files[name]);
        foreach (var name in _record.Hashes.Keys.Except(files.Keys).Where(name => !IsEdited(name))) Delete(name);
        Save(new(region, hashes));
        return (written, kept);
    }

    /// <summary>Records existing files as generated ones, so that the next run replaces them.</summary>
    public void Adopt(string region, IEnumerable<string> names) =>
        Save(new(region, names.ToDictionary(name => name, name => HashFile(name) ?? "")));

    private bool IsEdited(string name) => HashFile(name) is { } hash && hash != _record.Hashes.GetValueOrDefault(name);

    private string DescribeEdit(string name) =>
        $"'{Path.Combine(directory, name)}' must be replaced, but has content that this command did not write. Make "
        + $"your changes in {RegionDirectory.DescriptionName}, {OwnSettings.DirectoryName}/, "
        + $"{RegionSecrets.DirectoryName}/ or a file with another name. "
        + "Then delete this file, and repeat the command.";

    private void WriteFile(string name, string text)
    {
        var path = Path.Combine(directory, name);
        ChangedDirectories.CreateAndFlush(Path.GetDirectoryName(path)!);
        // On a host, the group of the service must be able to read its files, and nobody else.
        var isForHost = name.Count(letter => letter == '/') > 1;
        AtomicFile.Write(path, text, isForHost ? AtomicFile.OwnerOnly | UnixFileMode.GroupRead : AtomicFile.Readable);
    }

    private void Delete(string name)
    {
        if (HashFile(name) is null) return;
        File.Delete(Path.Combine(directory, name));
        for (var parent = Path.GetDirectoryName(name)!; parent.Length > 0; parent = Path.GetDirectoryName(parent)!)
        {
            var path = Path.Combine(directory, parent);
            if (!Directory.EnumerateFileSystemEntries(path).Any()) Directory.Delete(path);
        }
    }

    private string? HashFile(string name) =>
        Path.Combine(directory, name) is var path && File.Exists(path) ? Hash(File.ReadAllBytes(path)) : null;

    private static string Hash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));

    private void Save(Record record) =>
        AtomicFile.Write(Path.Combine(directory, RecordName), JsonSerializer.Serialize(record), AtomicFile.OwnerOnly);

    private static Record ReadRecord(string path)
    {
        if (!File.Exists(path)) return new(null, []);
        try
        {
            return JsonSerializer.Deserialize<Record>(File.ReadAllText(path), JsonSerializerOptions.Strict)
                ?? throw new JsonException();
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{path}' is damaged. Delete it, and repeat the command.", exception);
        }
    }

    private sealed record Record(string? Region, Dictionary<string, string> Hashes);
}
