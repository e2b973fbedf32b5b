using System.Diagnostics;
using System.Text.RegularExpressions;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Flushing;

/// <summary>
/// Follows a command's system calls, and finds what a power failure could take from a directory tree. Unlike a test on
/// a real file system, it also notices a missing flush that the flush of another file would hide.
/// </summary>
internal sealed partial class DiskTrace(string root)
{
    private const string Calls = "/^(write|pwrite64|fsync|fdatasync|(rename|mkdir|unlink)(at2?)?)$";

    private readonly HashSet<string> _files = [];
    private readonly HashSet<string> _directories = [];
    private readonly List<string> _faults = [];
    private int _writes;

    /// <summary>Runs a command that must succeed, write below a directory, and flush everything in time.</summary>
    /// <param name="unflushed">Files that another program has just written, and on which the command relies.</param>
    public static async Task AssertFlushesAsync(
        string root, IEnumerable<string> arguments, IEnumerable<string>? unflushed = null,
        params (string Name, string Value)[] environment)
    {
        using var logs = new TemporaryDirectory();
        string[] variables = [.. environment.Select(each => $"--env={each.Name}={each.Value}")];
        string[] options =
        [
            "--follow-forks", "--detach-on=execve", "--successful-only", "--decode-fds=path", $"--trace={Calls}",
            $"--output={logs["calls"]}", .. variables,
        ];
        var start = new ProcessStartInfo("strace", [.. options, TestFiles.Executable, .. arguments]);
        (await ChildProcess.RunAsync(start, TimeSpan.FromMinutes(3))).EnsureSuccess("millrace");

        var trace = new DiskTrace(root);
        trace._files.UnionWith(unflushed ?? []);
        foreach (var line in File.ReadLines(logs["calls"])) trace.Apply(line);
        Assert.NotEqual(0, trace._writes);
        Assert.Empty(trace._faults.Concat(trace.Unflushed.Select(path => $"'{path}' was not flushed")));
    }

    private IEnumerable<string> Unflushed => _files.Concat(_directories);

    private void Apply(string line)
    {
        var call = Call().Match(line).Groups[1].Value;
        List<string> paths = [.. Argument().Matches(line).Select(match => match.Groups[1].Value).Where(IsInside)];
        switch (call, paths)
        {
            case ("write" or "pwrite", _) when Descriptor().Match(line).Groups[1].Value is var file && IsInside(file):
                _files.Add(file);
                _writes++;
                break;
            case ("fsync" or "fdatasync", [var path]):
                _files.Remove(path);
                _directories.Remove(path);
                break;
            case ("rename", [var draft, var file]):
                if (_files.Remove(draft)) _faults.Add($"'{file}' got its name before its content was flushed");
                _directories.Add(Path.GetDirectoryName(file)!);
                break;
            case ("mkdir", [var directory]):
                _directories.Add(Path.GetDirectoryName(directory)!);
                break;
            case ("unlink", [var file]):
                Delete(file);
                break;
        }
    }

    private void Delete(string file)
    {
        _files.Remove(file);
        if (Path.GetExtension(file) != ".jpg") return;
        _faults.AddRange(Unflushed.Select(path => $"'{file}' was deleted before '{path}' was flushed"));
        _directories.Add(Path.GetDirectoryName(file)!);
    }

    private bool IsInside(string path) => path.StartsWith(root, StringComparison.Ordinal);

    [GeneratedRegex(@"^\d+ +([a-z]+?)(?:at2?|64)?\(")]
    private static partial Regex Call();

    [GeneratedRegex("""[<"](/[^>"]*)[>"]""")]
    private static partial Regex Argument();

    [GeneratedRegex(@"\(\d+<([^>]*)>")]
    private static partial Regex Descriptor();
}
