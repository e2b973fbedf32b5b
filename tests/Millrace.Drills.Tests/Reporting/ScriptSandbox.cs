using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Drills.Tests.Reporting;

/// <summary>
/// A temporary repository with selected scripts from this one. Stubs in its bin directory replace the programs that the
/// scripts call.
/// </summary>
internal sealed class ScriptSandbox : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("millrace-scripts-").FullName;

    /// <param name="scripts">Paths or patterns of the scripts to copy from this repository.</param>
    public ScriptSandbox(params string[] scripts)
    {
        foreach (var path in scripts.SelectMany(script => Directory.GetFiles(Checkout.Root, script)))
            Write(Path.GetRelativePath(Checkout.Root, path), File.ReadAllText(path));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    /// <summary>Writes an executable file.</summary>
    public void Write(string name, string text)
    {
        var path = Path.Combine(_root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>Runs a script and returns its exit code and combined stdout and stderr.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(string script, params string[] arguments)
    {
        var start = new ProcessStartInfo("bash", ["-c", "exec \"$@\" 2>&1", "run", script, .. arguments])
        {
            WorkingDirectory = _root,
        };
        start.Environment["PATH"] = $"{_root}/bin:{Environment.GetEnvironmentVariable("PATH")}";
        var (exitCode, output, _) = await ChildProcess.RunAsync(start);
        return (exitCode, output);
    }
}
