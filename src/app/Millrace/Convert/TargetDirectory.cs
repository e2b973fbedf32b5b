using System.Collections.Concurrent;
using System.CommandLine;
using System.Runtime.InteropServices;
using Millrace.Hosting;

namespace Millrace.Convert;

/// <summary>A directory that a command writes into. Detects the links that lead out of it. Thread-safe.</summary>
/// <param name="expectsLinks">Whether the user has passed <see cref="FollowLinks"/>.</param>
internal sealed partial class TargetDirectory(string root, bool expectsLinks)
{
    private const int PathBytesMax = 4096; // PATH_MAX

    private readonly ConcurrentDictionary<string, string> _resolved = [];
    private readonly ConcurrentBag<string> _replacedOutside = [];

    public static Option<bool> FollowLinks { get; } = new("--follow-links")
    {
        Description = "Do not warn when a file outside the output directory is replaced through a symbolic link.",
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

    /// <summary>Notes a path that is about to be written, for <see cref="PrintWarning"/>.</summary>
    public void NoteWrite(string file)
    {
        if (expectsLinks || !File.Exists(file)) return;
        var inside = ResolveRoot().TrimEnd('/') + "/";
        var real = Resolve(file);
        if (!real.StartsWith(inside, StringComparison.Ordinal)) _replacedOutside.Add(real);
    }

    /// <summary>Prints to stderr the names of the files outside the directory that the writes replace.</summary>
    public void PrintWarning()
    {
        if (_replacedOutside.IsEmpty) return;
        var names = Report.ListNames([.. _replacedOutside.Order(StringComparer.Ordinal)]);
        Console.Error.WriteLine($"millrace: warning: this command replaces files outside '{root}' through a link: "
            + $"{names}. If that is intended, add {FollowLinks.Name} to hide this warning.");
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
