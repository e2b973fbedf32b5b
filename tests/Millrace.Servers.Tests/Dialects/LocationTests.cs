using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Imaging.Privacy;
using Millrace.Imaging.Transforms;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Checks results with ExifTool, on a server that has the guide's example mounts.</summary>
public sealed class LocationTests(LocationTests.Server server) : IClassFixture<LocationTests.Server>
{
    // One alternative is selected from each part. The file name precedes any options in a query.
    [Theory]
    [InlineData("/_next/image?q=75&w= 64|640 &url=/")]
    [InlineData("/cdn-cgi/image/ w=640|w=300,h=200 |,fit=cover|,fit=pad |,f=auto |||,metadata=keep|,trim.width=4 /")]
    [InlineData("/img/unsafe/ w:640|rs:fill:300:200 |/f:png|/f:webp ||||/sm:0|/raw:1|/skp:jpg|/c:4:0/el:1 /plain/")]
    [InlineData("/th/unsafe/ |||0x0:4x200/ |fit-in/ 640x0/|300x200/ |smart/ |filters:format(webp)/")]
    [InlineData("/is/", "|?width=640|?width=300&height=200 ||&rmode=min|&format=webp")]
    [InlineData("/ix/", "|?w=640|?w=300&h=200 ||&fit=max|&auto=format|&cs=origin")]
    public async Task GeneratedUrls_GiveBoundedImagesWithoutALocation(string grammar, string query = "")
    {
        var (random, results) = (new Random(46), new Dictionary<string, byte[]>());
        foreach (var name in Enumerable.Repeat(server.Files.Keys, 5).SelectMany(names => names))
        {
            var url = Generate(grammar) + name + Generate(query);
            using var response = await server.Service.Client.GetAsync(url, Cancel);
            if ((int)response.StatusCode is 400 or 404) continue;
            var image = new MagickImageInfo(results[url] = await response.Content.ReadAsByteArrayAsync(Cancel));
            Assert.True(Math.Max(image.Width, image.Height) <= 640, url);
        }

        Assert.InRange(results.Count, server.Files.Count, int.MaxValue);
        Assert.Empty(await GeotaggedFiles.FindLocatedAsync(results));

        string Generate(string parts) => string.Concat(
            parts.Split(' ').Select(part => part.Split('|')).Select(choices => choices[random.Next(choices.Length)]));
    }

    [Fact]
    public async Task Upload_WithRemoveLocation_KeepsThePixelsAndOtherMetadata()
    {
        var stored = new Dictionary<string, byte[]>();
        foreach (var (name, file) in server.Files)
        {
            Assert.Equal(201, await PutAsync($"{name}?removeLocation=true", file));
            stored[name] = await server.Service.Client.GetByteArrayAsync($"/v1/originals/{name}", Cancel);
            using MagickImage before = new(file), after = new(stored[name]);
            Assert.Equal((name, before.Signature), (name, after.Signature));
            Assert.True(stored[name].AsSpan().IndexOf("Atlantis"u8) < 0, name);
        }

        Assert.Equal(server.Files.Keys, await GeotaggedFiles.FindLocatedAsync(server.Files));
        Assert.Empty(await GeotaggedFiles.FindLocatedAsync(stored));
        Assert.Empty(stored.Keys.Except(["copied.png", .. await GeotaggedFiles.FindAsync(stored, "-Title")]));
    }

    [Theory]
    [InlineData("heic")]
    [InlineData("avif")]
    [InlineData("jxl")]
    [InlineData("gif")]
    [InlineData("bmp")]
    public async Task Upload_OfHalfAFile_IsRejected(string format)
    {
        var file = await server.Service.ConvertToBytesAsync(
            TestFiles.Photo("p16-fossa.jpg"), $"width=200&format={format}");

        Assert.Equal((201, 422), (await PutAsync(format, file), await PutAsync(format, file[..(file.Length / 2)])));
    }

    [Fact]
    public void Erase_WithAMakerNoteThatExceedsItsSegment_LeavesTheImageIntact()
    {
        byte[] note = [0x92, 0x7C, 0, 7, 0, 0, 9, 0, 0, 0, 0, 22];
        byte[] file =
            [0xFF, 0xE1, 0, 30, .. "Exif\0\0MM\0*\0\0\0\b\0"u8, 1, .. note, .. Enumerable.Repeat<byte>(7, 3000)];

        LocationEraser.Erase(file);

        Assert.False(file.AsSpan(32).ContainsAnyExcept<byte>(7));
    }

    [Fact]
    public void Erase_WithMutatedFiles_NeverThrows()
    {
        var random = new Random(46);
        Assert.All(Enumerable.Repeat(server.Files.Values, 100).SelectMany(files => files), file =>
        {
            var mutated = file[..random.Next(1, Math.Min(file.Length, 8000))];
            for (var i = 0; i < 30; i++) mutated[random.Next(mutated.Length)] = (byte)random.Next(-2, 20);
            Assert.Null(Record.Exception(() => LocationEraser.Erase([.. mutated])));
            Assert.Null(Record.Exception(() => MetadataEraser.Erase(mutated, MetadataPolicy.Strip)));
        });
    }

    private async Task<int> PutAsync(string path, byte[] file)
    {
        using var content = new ByteArrayContent(file);
        using var response = await server.Service.Client.PutAsync("/v1/originals/" + path, content, Cancel);
        return (int)response.StatusCode;
    }

    public sealed class Server : IAsyncLifetime, IDisposable
    {
        private readonly TemporaryDirectory _images = new();

        internal Service Service { get; private set; } = null!;

        internal Dictionary<string, byte[]> Files { get; private set; } = [];

        public async ValueTask InitializeAsync()
        {
            var guide = await File.ReadAllTextAsync(Path.Combine(TestFiles.Root, "docs/guides/dialects.md"));
            var settings = Regex.Match(guide, "## Allowed options.*?```json(.*?)```", RegexOptions.Singleline);
            Service = await Service.StartAsync(["--images", _images.Path], settings.Groups[1].Value);
            Files = await GeotaggedFiles.CreateAsync((png, name) => Service.ConvertToBytesAsync(png, "format=" + name));
            foreach (var (name, file) in Files) _images.Write("public/" + name, file);
        }

        public ValueTask DisposeAsync() => Service?.DisposeAsync() ?? ValueTask.CompletedTask;

        public void Dispose() => _images.Dispose();
    }
}
