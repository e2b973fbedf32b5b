using System.Diagnostics;
using System.Text.Json;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.NextJs;

/// <summary>
/// The Next.js app in <c>site</c>, which is copied to <c>artifacts/nextjs</c> and run by <c>site/run.js</c>. Its npm
/// packages are installed on first use, because no other test needs them.
/// </summary>
internal sealed class NextJsSite : IAsyncDisposable
{
    private const string Marker = "result: ";

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(5);
    private static readonly string Folder = Path.Combine(TestFiles.Root, "artifacts", "nextjs");

    private readonly ChildProcess _node;

    private NextJsSite(ChildProcess node) => _node = node;

    /// <summary>The names of the site's public files, which its remote image host also serves.</summary>
    public static IEnumerable<string> Files => Directory.GetFiles(Path.Combine(Folder, "public"))
        .Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal);

    public static async Task<NextJsSite> StartAsync()
    {
        CopySources();
        WriteImages(Directory.CreateDirectory(Path.Combine(Folder, "public")).FullName);
        var install = CreateStartInfo("npm", "install", "--no-save", "--ignore-scripts", "--no-audit", "--no-fund");
        (await ChildProcess.RunAsync(install, StepTimeout)).EnsureSuccess("npm install");
        return new(new ChildProcess(CreateStartInfo("node", "run.js")));
    }

    /// <summary>Returns the next result that the script prints.</summary>
    public async Task<T> ReadAsync<T>()
    {
        while (await _node.ReadLineAsync(StepTimeout) is { } line)
        {
            if (line.StartsWith(Marker, StringComparison.Ordinal))
                return JsonSerializer.Deserialize<T>(line[Marker.Length..], JsonSerializerOptions.Web)!;
        }
        throw new InvalidOperationException($"The Next.js site exited unexpectedly. {_node.Errors}");
    }

    /// <summary>Builds the site for a Millrace server and loads its page in Chromium.</summary>
    public async Task<SiteVisit> VisitAsync(string millrace)
    {
        await _node.WriteLineAsync(millrace);
        return await ReadAsync<SiteVisit>();
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private static ProcessStartInfo CreateStartInfo(string program, params string[] arguments) =>
        new(program, arguments)
        {
            WorkingDirectory = Folder,
            Environment =
            {
                ["NEXT_TELEMETRY_DISABLED"] = "1",
                ["NEXT_IGNORE_INCORRECT_LOCKFILE"] = "1",
                ["NODE_ENV"] = "production",
            },
        };

    private static void CopySources()
    {
        foreach (var name in (string[])["app", "public", ".next/cache/images"])
        {
            if (Directory.Exists(Path.Combine(Folder, name))) Directory.Delete(Path.Combine(Folder, name), true);
        }
        var sources = Path.Combine(TestFiles.Root, "tests", "Millrace.Servers.Tests", "NextJs", "site");
        foreach (var file in Directory.EnumerateFiles(sources, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(Folder, Path.GetRelativePath(sources, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }
    }

    private static void WriteImages(string folder)
    {
        (string Name, uint Width, uint Height)[] stills =
        [
            ("photo.jpg", 1500, 1001), ("tall.jpg", 701, 1403), ("turned.jpg", 900, 600), ("a b+é.png", 333, 333),
            ("strip.png", 1999, 37), ("photo.webp", 1001, 667), ("photo.avif", 400, 301), ("still.gif", 150, 101),
            ("old.bmp", 120, 80), ("icon.ico", 48, 48),
        ];
        using var photo = new MagickImage(TestFiles.Photo(TestFiles.Photos[0]));
        photo.Strip();
        foreach (var (name, width, height) in stills)
        {
            using var image = photo.CloneAndMutate(
                copy => copy.Resize(new MagickGeometry(width, height) { IgnoreAspectRatio = true }));
            if (name == "turned.jpg") TurnByExif(image);
            image.Write(Path.Combine(folder, name));
        }
        using var frames = new MagickImageCollection(
            [new MagickImage(MagickColors.Red, 120, 80), new MagickImage(MagickColors.Blue, 120, 80)]);
        frames.Write(Path.Combine(folder, "animated.gif"));
        frames.Write(Path.Combine(folder, "animated.webp"));
        File.WriteAllText(Path.Combine(folder, "notes.txt"), "This file is not an image.");
        File.WriteAllText(
            Path.Combine(folder, "logo.svg"), """<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>""");
    }

    private static void TurnByExif(IMagickImage<byte> image)
    {
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Orientation, (ushort)Orientation.RightTop);
        image.SetProfile(exif);
        image.Orientation = Orientation.RightTop;
    }
}

/// <summary>The URLs of the site and of its remote image host.</summary>
internal sealed record SiteAddresses(string Site, string Remote);

/// <summary>The result of loading the site's page.</summary>
/// <param name="Images">The URLs of the images that the browser decoded.</param>
/// <param name="Unpic">URLs that the unpic package generated for a width of 384.</param>
internal sealed record SiteVisit(
    IReadOnlyList<string> Images, IReadOnlyList<string> Errors, IReadOnlyList<string> Unpic);
