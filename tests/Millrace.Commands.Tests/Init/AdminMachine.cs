using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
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
        var (exitCode, _, errors) = await ChildProcess.RunAsync(CreateStart(script));
        return (exitCode, errors);
    }

    /// <summary>Runs a shell script that must succeed, and returns its output.</summary>
    public async Task<string> ExpectAsync(string script)
    {
        var (exitCode, output, errors) = await ChildProcess.RunAsync(CreateStart(script));
        Assert.True(exitCode == 0, $"{exitCode}: {output} {errors}");
        return output;
    }

    public string Read(string name) => File.ReadAllText(Folder[name]);

    public JsonNode ReadJson(string name) =>
        JsonNode.Parse(Read(name), documentOptions: new() { CommentHandling = JsonCommentHandling.Skip })!;

    public void Dispose() => Folder.Dispose();

    private ProcessStartInfo CreateStart(string script)
    {
        var start = new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = Folder.Path };
        start.Environment["PATH"] = $"{Folder["bin"]}:{start.Environment["PATH"]}";
        return start;
    }

    private void AddProgram(string name, string script) => File.SetUnixFileMode(
        Folder.Write("bin/" + name, Encoding.UTF8.GetBytes($"#!/bin/sh\n{script}\n")),
        UnixFileMode.UserRead | UnixFileMode.UserExecute);
}
