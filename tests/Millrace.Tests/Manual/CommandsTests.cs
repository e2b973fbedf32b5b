using System.Diagnostics;
using System.Runtime.Versioning;
using Millrace.Testing;

namespace Millrace.Tests.Manual;

/// <summary>
/// The commands of README.md and docs/install.md, word for word, one after the other, in a network of their own. Those
/// of docs/region.md and docs/runbook.md are run by <c>drills/machines/run</c>, which <c>./dev checks</c> does.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed class CommandsTests
{
    // Blocks that no test machine can run, by how they begin; all others are run.
    private static readonly Dictionary<string, string> Left = new()
    {
        ["./dev demo "] = "./dev test is what runs this test",
        ["sudo systemctl enable --now millrace"] = "it wants the package and systemd",
        ["docker compose "] = "it wants Docker",
    };

    // A server is left running until the next one takes its address. Of what is told as NAME the answer before has it.
    private const string Prelude = """
        set -eo pipefail
        exec >said 2>&1
        ip link set lo up
        mkdir photos && cp photo.jpg photos/
        echo fail-with-body >.curlrc
        server() {
          stop
          "$@" & server=$!
          until curl -s http://127.0.0.1:8080/health/ready >/dev/null; do kill -0 $server; sleep 0.1; done
        }
        stop() { [ -z "$server" ] || { kill -9 $server; wait $server || true; }; server=; }
        trap stop EXIT
        millrace convert photo.jpg logo.png --width 60
        last() { grep -oE "$1" said | tail -n 1; }

        """;

    // The longest that the commands of a page may take.
    private const string Seconds = "300";

    [Theory]
    [InlineData("README.md", "out.webp square marked.jpg thumbnails/photo.webp made/photo.small.webp")]
    [InlineData("docs/install.md", "small.webp")]
    public async Task Commands_OfThePage_Work(string page, string made)
    {
        using var folder = new TemporaryDirectory();
        File.Copy(TestFiles.PhotoPath("p10-wine.jpg"), folder["photo.jpg"]);
        Directory.CreateDirectory(folder["bin"]);
        File.CreateSymbolicLink(folder["bin/millrace"], TestFiles.Executable);
        await File.WriteAllTextAsync(
            folder["dev"], "#!/bin/sh\nshift\nexec millrace \"$@\"\n", TestContext.Current.CancellationToken);
        File.SetUnixFileMode(folder["dev"], UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var blocks = Blocks(page).Where(block => !Left.Keys.Any(beginning => Begins(block, beginning)));
        var exitCode = await RunAsync(folder, Prelude + string.Join('\n', blocks.Select(Runnable)));

        Assert.True(exitCode == 0, await File.ReadAllTextAsync(folder["said"], TestContext.Current.CancellationToken));
        foreach (var file in made.Split(' ')) Assert.True(new FileInfo(folder[file]).Length > 0, file);
    }

    [Fact]
    public void Blocks_ThatAreLeftOut_AreThere()
    {
        var all = Blocks("README.md").Concat(Blocks("docs/install.md")).ToList();

        foreach (var beginning in Left.Keys) Assert.Single(all, block => Begins(block, beginning));
    }

    private static IEnumerable<string> Blocks(string page) => Documents.Blocks("../" + page, "sh");

    private static bool Begins(string block, string beginning) => block.StartsWith(beginning, StringComparison.Ordinal);

    private static string Runnable(string block) => string.Join('\n', block.Split('\n').Select(
            line => line.Contains(" serve ", StringComparison.Ordinal) ? "server " + line : line))
        .Replace("/v1/jobs/ID", "$(last '/v1/jobs/[A-Za-z0-9-]+')", StringComparison.Ordinal)
        .Replace("create TENANT", "create $(last 't-[a-z0-9]{22}')", StringComparison.Ordinal);

    private static async Task<int> RunAsync(TemporaryDirectory folder, string script)
    {
        // Kernels give up root, which they cannot where it is the only user.
        string[] rights = Environment.UserName == "root" ? [] : ["--user", "--map-current-user", "--keep-caps"];
        var start = new ProcessStartInfo("timeout", [Seconds, "unshare", .. rights, "--net", "bash", "-c", script])
        {
            WorkingDirectory = folder.Path,
        };
        start.Environment["PATH"] = $"{folder["bin"]}:{start.Environment["PATH"]}";
        start.Environment["CURL_HOME"] = folder.Path;
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return process.ExitCode;
    }
}
