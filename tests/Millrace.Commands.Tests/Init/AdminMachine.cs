using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Init;

/// <summary>
/// Runs setup scripts in a temporary directory, without remote hosts. Of the commands passed to ssh, only those that
/// check a seal file run, with <c>lib/</c> in place of <c>/var/lib/</c>. Health checks succeed without connecting.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class AdminMachine : IDisposable
{
    public AdminMachine()
    {
        AddProgram("millrace", $"""[ "$1" = health ] || exec '{TestFiles.Executable}' "$@" """);
        AddProgram("ssh", $"""
            [ "$1" != -n ] || exit 0
            case $2 in
              *'cmp - $seal'* | *'for seal in'*) sh -c "$(printf %s "$2" | sed 's|/var/lib/|{Folder["lib"]}/|')" ;;
              *) cat >/dev/null ;;
            esac
            """);
        Folder.Write("millrace.deb", []);
    }

    public TemporaryDirectory Folder { get; } = new();

    /// <summary>Runs a shell script that stops at the first failure.</summary>
    public async Task<(int ExitCode, string Errors)> RunAsync(string script)
    {
        var start = new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = Folder.Path };
        start.Environment["PATH"] = $"{Folder["bin"]}:{start.Environment["PATH"]}";
        var (exitCode, _, errors) = await ChildProcess.RunAsync(start);
        return (exitCode, errors);
    }

    public string Read(string name) => File.ReadAllText(Folder[name]);

    public void Dispose() => Folder.Dispose();

    private void AddProgram(string name, string script) => File.SetUnixFileMode(
        Folder.Write("bin/" + name, Encoding.UTF8.GetBytes($"#!/bin/sh\n{script}\n")),
        UnixFileMode.UserRead | UnixFileMode.UserExecute);
}
