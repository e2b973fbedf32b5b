using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Clients;

public sealed partial class PackedClientTests
{
    // Chromium takes the place of the reader's browser. It chooses the next photo whenever a page has a file input.
    private const string GuidePrelude = """
        ip link set lo up
        trap 'status=$?; set +e; kill $(jobs -p) 2>/dev/null; wait; [ $status = 0 ] || tail ./*.log; exit $status' EXIT
        opener=$REPOSITORY/tests/Millrace.Servers.Tests/Pages/browser/open.mjs
        coproc browser { exec node "$opener" first.jpg second.jpg; }
        xdg-open() { echo "$1" >&"${browser[1]}"; read -r visit <&"${browser[0]}"; echo "$visit" >>visits.jsonl; }

        """;

    private static readonly string[] CurlFiles = ["converted.jpg", "cached.jpg", "replaced.jpg"];

    [Fact]
    public async Task Guide_RunWordForWord_ShowsBothPhotosAndBillsEveryImage()
    {
        var directory = packages.CreateDirectory("guide");
        string At(string name) => Path.Combine(directory, name);
        File.Copy(TestFiles.PhotoPath("p04-picos.jpg"), At("first.jpg"));
        File.Copy(TestFiles.PhotoPath("p11-bridge.jpg"), At("second.jpg"));

        await RunGuideAsync(directory);

        var visits = File.ReadLines(At("visits.jsonl"))
            .Select(line => JsonSerializer.Deserialize<GuideVisit>(line, JsonSerializerOptions.Web)!).ToList();
        Assert.Empty(visits.SelectMany(visit => visit.Errors));
        Assert.Equal(["400x300", "300x225", "400x225", "300x169"], visits.SelectMany(visit => visit.Shown));
        List<byte[]> images =
            [.. visits.SelectMany(visit => visit.Images), .. CurlFiles.Select(file => File.ReadAllBytes(At(file)))];
        string[] photos = ["first", "first", "second", "second", "first", "first", "second"];
        Assert.Equal(photos.Length, images.Count);
        Assert.All(images.Zip(photos), pair => AssertShows(At(pair.Second + ".jpg"), pair.First));
        AssertBilled(images, directory);
    }

    // The guide uses fixed ports, so it runs in its own network namespace.
    private async Task RunGuideAsync(string directory)
    {
        var bin = packages.CreateDirectory("bin");
        File.CreateSymbolicLink(Path.Combine(bin, "millrace"), TestFiles.Executable);
        var variables = packages.Variables;
        variables["PATH"] = $"{bin}:{Environment.GetEnvironmentVariable("PATH")}";
        // These settings only shorten the guide's waits for usage reports and for the shutdown.
        variables["Metering__BatchInterval"] = "00:00:01";
        variables["Edge__Serving__DrainDelay"] = "00:00:00";
        // ASP.NET Core would otherwise write its keys to the home directory.
        variables["LOCALAPPDATA"] = directory;
        var guide = File.ReadAllText(
            Path.Combine(TestFiles.Root, "tests/Millrace.Servers.Tests/Clients/shop-scenario.md"));
        var script = string.Concat(CodeBlock().Matches(guide).Select(ToCommands));
        // Kernels drop root privileges, which is impossible in a user namespace where root is the only user.
        string[] userOptions = Environment.UserName == "root" ? [] : ["--user", "--map-current-user", "--keep-caps"];
        await Shell.RunAsync(directory, ClientPackages.CopyCompiler("site") + GuidePrelude + script, variables,
            ["unshare", .. userOptions, "--net"]);
    }

    // A block in another language is a file, and its first line is a comment with the file's name.
    private static string ToCommands(Match block)
    {
        var text = block.Groups["text"].Value;
        return block.Groups["language"].Value == "sh"
            ? text
            : $"cat > {text.Split(' ', '\n')[1]} <<'END_OF_FILE'\n{text}END_OF_FILE\n";
    }

    private static void AssertShows(string photo, byte[] image)
    {
        using var actual = new MagickImage(image);
        using var expected = new MagickImage(photo);
        expected.Resize(new MagickGeometry(actual.Width, actual.Height) { IgnoreAspectRatio = true });
        Assert.InRange(actual.Compare(expected, ErrorMetric.RootMeanSquared), 0, 0.06);
    }

    // Counts from what the browser and curl received: each distinct image is a conversion, and a repeat is a cache hit.
    private static void AssertBilled(List<byte[]> images, string directory)
    {
        var storedBytes = new FileInfo(Path.Combine(directory, "second.jpg")).Length;
        var conversions = images.DistinctBy(image => System.Convert.ToHexString(SHA256.HashData(image))).Count();
        var hits = images.Count - conversions;
        var usage = JsonNode.Parse(File.ReadAllText(Path.Combine(directory, "usage.json")))!;
        var total = usage["total"]!;
        Assert.Equal(
            (conversions, hits, images.Sum(image => image.Length), storedBytes),
            ((int)total["results"]!, (int)total["cacheHits"]!, (int)total["bytesOut"]!,
                (long)usage["storage"]!["bytes"]!));

        var preview = JsonNode.Parse(File.ReadAllText(Path.Combine(directory, "preview.json")))!;
        var invoice = Assert.Single(preview["invoices"]!.AsArray())!;
        var lines = invoice["lines"]!.AsArray().ToDictionary(line => (string)line!["unit"]!, line => line!);
        Assert.Equal(
            (conversions, hits), ((int)lines["standard-results"]["units"]!, (int)lines["cache-hits"]["units"]!));
        AssertStorageBilled(lines["stored-bytes"], directory);
        var amount = ((0.05m * conversions) + (0.01m * hits)).ToString("F2", CultureInfo.InvariantCulture);
        Assert.Equal(("Acme", amount), ((string)invoice["tenantName"]!, (string)invoice["total"]!));
    }

    // The quantity is an average over the whole month, but the tenant exists only for the rest of it. The tenant never
    // stores more than the first photo, which is the larger one, and keeps the second photo after the replacement.
    private static void AssertStorageBilled(JsonNode line, string directory)
    {
        FileInfo At(string name) => new(Path.Combine(directory, name));
        var monthEnd = (DateTimeOffset)line["until"]!;
        long Average(string photo, DateTimeOffset since) =>
            (long)(At(photo).Length * ((monthEnd - since) / (monthEnd - monthEnd.AddMonths(-1))));
        Assert.InRange(
            (long)line["units"]!,
            Average("second.jpg", since: At("replaced.jpg").LastWriteTimeUtc),
            Average("first.jpg", since: At("demo.json").LastWriteTimeUtc));
    }

    [GeneratedRegex(@"^```(?<language>\w+)\n(?<text>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    /// <param name="Shown">The size of each image that the page displayed.</param>
    /// <param name="Images">The body of each image response.</param>
    private sealed record GuideVisit(List<string> Shown, List<byte[]> Images, List<string> Errors);
}
