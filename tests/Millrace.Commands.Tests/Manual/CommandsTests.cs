using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Manual;

/// <summary>
/// Runs the code blocks of the introductory pages and the guides verbatim, in a separate network namespace.
/// <c>./dev drill docs</c> runs the commands in docs/operate.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed partial class CommandsTests
{
    private const string ShellLanguages = "sh|bash|shell";

    // The blocks that a test cannot run, by their first characters, with the reason.
    private static readonly Dictionary<string, string> Skipped = new()
    {
        ["./dev demo "] = "The block contains ./dev test, which runs this test.",
        ["sudo systemctl enable --now millrace"] = "The block needs the installed package and systemd.",
        ["sudo millrace restore "] = "The block needs the installed package and systemd.",
        ["docker compose "] = "The block needs Docker.",
    };

    // The guides whose first command needs more than a local server, or that have no command.
    private static readonly string[] GuidesWithoutLocalSample =
        ["cdn", "faces", "frameworks", "hdr", "migrating", "migrating-from-nextjs", "svg", "video"];

    private static readonly string[] OtherSamplePages =
    [
        "docs/faq.md", "docs/operate/many-tenants.md", "docs/operate/operator-console.md",
        "docs/operate/originals-bucket.md",
    ];

    // The width of each image that Getting started and the first samples create.
    private static readonly Dictionary<string, uint> FirstImages = new()
    {
        ["card.jpg"] = 300,
        ["shown"] = 400,
        ["card.webp"] = 300,
        ["signed.jpg"] = 300,
        ["local.jpg"] = 300,
        ["thumb.jpg"] = 300,
        ["red.webp"] = 300,
        ["small.webp"] = 300,
        ["photo-640.webp"] = 640,
        ["out.jpg"] = 640,
        ["automatic.avif"] = 300,
        ["thumbnail.jpg"] = 300,
    };

    // A server keeps running in the background until the page starts the next server.
    private const string Prelude = """
        set -eo pipefail
        exec >output.log 2>&1
        ip link set lo up
        printf '%s\n' fail-with-body no-progress-meter >.curlrc
        server() {
          stop
          "$@" & server=$!
          until curl -s http://127.0.0.1:8080/health/ready >/dev/null; do kill -0 $server; sleep 0.1; done
        }
        stop() { [ -z "$server" ] || { kill -9 $server; wait $server || true; }; server=; }
        configure() {
          jq -s '.[0] * .[1]' data/millrace.json - >merged.json && mv merged.json data/millrace.json
          server millrace serve --data data
        }
        trap stop EXIT

        """;

    private const string SampleFiles = """
        mkdir -p photos tests/corpus && cp photo.jpg photos/ && cp photo.jpg tests/corpus/p10-wine.jpg
        millrace convert photo.jpg logo.png --width 60

        """;

    [Theory]
    [InlineData("README.md", "link0 link1")]
    [InlineData("docs/install.md", "small.webp")]
    public async Task Commands_OnPage_SucceedAndCreateFiles(string page, string expectedFiles)
    {
        using var folder = new TemporaryDirectory();

        await RunAsync(folder, SampleFiles + ReadCommands(page));

        foreach (var file in expectedFiles.Split(' ')) Assert.True(new FileInfo(folder[file]).Length > 0, file);
    }

    [Fact]
    public async Task GettingStarted_FromAFolderOfPhotos_GivesAWorkingPageAndAServerForEveryGuide()
    {
        using var folder = new TemporaryDirectory();

        await RunAsync(folder, $"""
            mkdir photos && mv photo.jpg photos/
            # The reader pastes the key that the server prints.
            exec < <(until grep -o "mr_[^']*" output.log; do kill -0 $$; sleep 0.1; done)
            {ReadCommands("docs/getting-started.md")}
            # The reader copies the pair that step 3 prints.
            export SIGNING_KEY=$(grep -oP '^key\s+\K\w+' output.log) SIGNING_SALT=$(grep -oP '^salt\s+\K\w+' output.log)
            {ReadFirstSamples()}
            millrace restore backup --data production
            server millrace serve --data production
            curl -H 'Accept: image/webp' "$(grep -oP 'srcset="\K\S+' index.html)" -o shown
            """);

        var images = FirstImages.Keys.ToDictionary(name => name, name => new MagickImageInfo(folder[name]));
        Assert.Equal(FirstImages, images.ToDictionary(image => image.Key, image => image.Value.Width));
        Assert.Equal(
            (200u, MagickFormat.WebP, MagickFormat.Avif),
            (images["card.jpg"].Height, images["shown"].Format, images["automatic.avif"].Format));
        var metadata = await File.ReadAllTextAsync(folder["placeholder.json"], TestContext.Current.CancellationToken);
        Assert.Contains("blurhash", metadata, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Samples_OfEveryGuide_Succeed()
    {
        using var folder = new TemporaryDirectory();
        var samples = Directory.CreateDirectory(folder["samples"]);
        foreach (var page in GetGuides().Concat(OtherSamplePages))
        {
            var name = Path.GetFileNameWithoutExtension(page);
            Save(name, "sh", Blocks(page, ShellLanguages).Select(RunServersInBackground));
            Save(name, "json", Blocks(page, "json").Where(block => SettingsStart().IsMatch(block)));
        }
        Save("plan", "json", Blocks("docs/operate/billing.md", "json")
            .Concat(Blocks("docs/operate/tenants-and-keys.md", "json"))
            .Where(block => StartsWith(block, "{\n  \"currency\"")));

        await RunAsync(folder, SampleFiles + Read("tests/Millrace.Commands.Tests/Manual/guides.sh"));

        Assert.Empty(samples.GetFiles().Select(file => file.Name));

        void Save(string name, string extension, IEnumerable<string> blocks)
        {
            foreach (var (index, block) in blocks.Index())
                File.WriteAllText(folder[$"samples/{name}.{index:D2}.{extension}"], block);
        }
    }

    [Fact]
    public void SkippedBlocks_StillExist()
    {
        var all = Blocks("README.md").Concat(Blocks("docs/install.md")).Concat(Blocks("docs/getting-started.md"))
            .ToList();

        foreach (var prefix in Skipped.Keys) Assert.Contains(all, block => StartsWith(block, prefix));
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(TestFiles.Root, path));

    private static IEnumerable<string> Blocks(string page, string languages = "sh") => Read(page).Split("\n```")
        .Select(part => part.Split('\n', 2)).Where(part => languages.Split('|').Contains(part[0]))
        .Select(part => part[1]);

    // Returns the page's commands, followed by a request for each link to the server.
    private static string ReadCommands(string page)
    {
        var blocks = Blocks(page).Where(block => !Skipped.Keys.Any(prefix => StartsWith(block, prefix)));
        var links = Read(page).Split('<', '>').Where(part => StartsWith(part, "http://127.0.0.1:8080/"))
            .Select((url, index) => $"curl -sSL -o link{index} '{url}'");
        return string.Join('\n', blocks.Select(RunServersInBackground).Concat(links));
    }

    private static IEnumerable<string> GetGuides() =>
        Directory.GetFiles(Path.Combine(TestFiles.Root, "docs", "guides"), "*.md").Order(StringComparer.Ordinal);

    // The samples that start another server come last, because the others need that of Getting started.
    private static string ReadFirstSamples() => string.Join('\n', GetGuides()
        .ExceptBy(GuidesWithoutLocalSample, Path.GetFileNameWithoutExtension).Select(ReadFirstSample)
        .OrderBy(script => script.Contains(" serve ", StringComparison.Ordinal)));

    // Returns a guide's first commands, after the settings that directly precede them.
    private static string ReadFirstSample(string page)
    {
        var commands = Blocks(page, ShellLanguages).FirstOrDefault();
        Assert.True(commands is not null, $"{page} has no commands. List it in {nameof(GuidesWithoutLocalSample)}.");
        var settings = Blocks(page, "json")
            .Where(block => Read(page).Contains($"{block}\n```\n\n```sh\n{commands}", StringComparison.Ordinal))
            .Select(block => $"configure <<'END'\n{block}\nEND\n");
        return $"echo '== {page}'\n{string.Concat(settings)}{RunServersInBackground(commands)}";
    }

    private static bool StartsWith(string block, string prefix) => block.StartsWith(prefix, StringComparison.Ordinal);

    private static string RunServersInBackground(string block) => string.Join('\n', block.Split('\n').Select(
        line => line.Contains(" serve ", StringComparison.Ordinal) ? "server " + line : line));

    private static async Task RunAsync(TemporaryDirectory folder, string script)
    {
        File.Copy(TestFiles.PhotoPath("p10-wine.jpg"), folder["photo.jpg"]);
        // The links take the place of ./dev install, which the packaging checks run.
        Directory.CreateDirectory(folder[".local/bin"]);
        File.CreateSymbolicLink(folder[".local/bin/millrace"], TestFiles.Executable);
        File.CreateSymbolicLink(folder["dev"], "/bin/true");
        // Kernels drop root privileges, which is impossible in a user namespace where root is the only user.
        string[] userOptions = Environment.UserName == "root" ? [] : ["--user", "--map-current-user", "--keep-caps"];
        var start = new ProcessStartInfo("unshare", [.. userOptions, "--net", "bash", "-c", Prelude + script])
        {
            WorkingDirectory = folder.Path,
        };
        start.Environment["PATH"] = $"{folder[".local/bin"]}:{start.Environment["PATH"]}";
        start.Environment["HOME"] = start.Environment["CURL_HOME"] = folder.Path;
        var exitCode = (await ChildProcess.RunAsync(start, TimeSpan.FromMinutes(5))).ExitCode;
        Assert.True(
            exitCode == 0, await File.ReadAllTextAsync(folder["output.log"], TestContext.Current.CancellationToken));
    }

    [GeneratedRegex("""^\{\s*"[A-Z]""")]
    private static partial Regex SettingsStart();
}
