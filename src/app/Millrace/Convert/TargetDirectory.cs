using System.Collections.Concurrent;
using System.CommandLine;
using System.Runtime.InteropServices;
using Millrace.Hosting;

namespace Millrace.Convert;

/// <summary>A directory that a command writes into. Detects the links that lead out of it. Thread-safe.</summary>
/// <param name="followsLinks">Whether the user has passed <see cref="FollowLinks"/>.</param>
internal sealed partial class TargetDirectory(string root, bool followsLinks)
{
    private const int PathBytesMax = 4096; // PATH_MAX

    private readonly ConcurrentDictionary<string, string> _resolved = [];

    public static Option<bool> FollowLinks { get; } = new("--follow-links")
    {
        Description = "Also replace files outside the output directory to which its symbolic links lead.",
    };

    /// <summary>
    /// Returns the file that writing to a path creates or replaces. Writing replaces a link at the end of a path, so
    /// only the links among its directories are resolved.
    /// </summary>
    public string Resolve(string file) =>
        Path.Join(ResolveDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!), Path.GetFileName(file));

    /// <summary>Returns the absolute path of the directory itself, without links.</summary>
    public string ResolveRoot() => ResolveDirectory(Path.TrimEndingDirectorySeparator(Path.GetFullPath(root)));

    /// <summary>Keeps one item for each output file. Links can give an input and its output several names.</summary>
    /// <exception cref="UsageException">Two different inputs have the same output file.</exception>
    public List<T> RemoveRepeats<T>(IEnumerable<T> items, Func<T, string> getInput, Func<T, string> getOutput)
    {
        var files = items.GroupBy(item => Resolve(getOutput(item))).ToList();
        foreach (var file in files)
        {
            var first = getInput(file.First());
            if (file.Skip(1).Select(getInput).FirstOrDefault(input => !FileIdentity.AreSame(input, first)) is { } other)
            {
                throw new UsageException(
                    $"'{first}' and '{other}' would both be written to '{file.Key}'. Rename one of them.");
            }
        }
        return files.ConvertAll(file => file.First());
    }

    /// <summary>Rejects a write that would replace a file outside the directory, unless the user allows it.</summary>
    /// <exception cref="IOException">The file must not be replaced.</exception>
    public void CheckWrite(string file)
    {
        if (followsLinks || !File.Exists(file)) return;
        var real = Resolve(file);
        if (real.StartsWith(ResolveRoot().TrimEnd('/') + "/", StringComparison.Ordinal)) return;
        throw new IOException(
            $"A link leads to '{real}', which is outside '{root}'. To replace that file, add {FollowLinks.Name}.");
    }

    // A directory that does not exist yet is created in its resolved parent.
    private string ResolveDirectory(string directory)
    {
        if (_resolved.TryGetValue(directory, out var known)) return known;
        return _resolved[directory] = GetRealPath(directory)
            ?? Path.Join(ResolveDirectory(Path.GetDirectoryName(directory)!), Path.GetFileName(directory));
    }

    private static unsafe string? GetRealPath(string path)
    {
        var buffer = stackalloc byte[PathBytesMax];
        return Marshal.PtrToStringUTF8(realpath(path, buffer));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial nint realpath(string path, byte* resolved);
}
