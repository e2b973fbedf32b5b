using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using ImageMagick;
using Millrace.Imaging.Privacy;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Checks with ExifTool what remains in a file that is delivered without a conversion.</summary>
public sealed class UnconvertedFileTests(UnconvertedFileTests.Server server)
    : IClassFixture<UnconvertedFileTests.Server>
{
    private const string PrivateTags = "-GPS* -*City -*SerialNumber -OwnerName -ThumbnailImage";

    private static ReadOnlySpan<byte> ColorScan => [0xFF, 0xDA, 0, 12, 3];

    [Fact]
    public async Task WholeFile_KeepsOnlyThePixelsTheOrientationAndTheNotices()
    {
        var results = new Dictionary<string, byte[]>();
        foreach (var (name, file) in server.Files)
        {
            results[name] = await server.GetAsync("/is/" + name);
            using MagickImage before = new(file), after = new(results[name]);
            Assert.Equal((name, before.Signature, before.Orientation), (name, after.Signature, after.Orientation));
            Assert.Equal((name, file.Length), (name, results[name].Length));
            Assert.False(results[name].AsSpan().IndexOf("Secret"u8) >= 0, name);
        }

        Assert.Equal(server.Files.Keys, await GeotaggedFiles.FindAsync(server.Files, PrivateTags));
        Assert.Empty(await GeotaggedFiles.FindAsync(results, PrivateTags));
        Assert.Equal(results.Keys, await GeotaggedFiles.FindAsync(results, "-Rights"));
        Assert.Equal(results.Keys.Except(["a.gif"]), await GeotaggedFiles.FindAsync(results, "-Copyright"));
    }

    [Theory]
    [InlineData("/ix/a.jpg", false)]
    [InlineData("/img/unsafe/skp:jpg/sm:0/f:jpg/plain/a.jpg", true)]
    public async Task Jpeg_HasNoSecondImage(string url, bool keepsDetails)
    {
        var result = await server.GetAsync(url);

        Assert.Equal(4, server.Files["a.jpg"].AsSpan().Count(ColorScan));
        Assert.Equal(1, result.AsSpan().Count(ColorScan));
        Assert.DoesNotContain("/9j/", Encoding.Latin1.GetString(result), StringComparison.Ordinal);
        Assert.Equal(keepsDetails, result.AsSpan().IndexOf("Secret owner"u8) >= 0);
    }

    [Fact]
    public async Task Jpeg_KeepsItsGainMap()
    {
        var result = await server.GetAsync("/ix/hdr.jpg");

        Assert.Equal(server.GainMapPhoto, result);
    }

    [Fact]
    public async Task Heic_HasNoThumbnail()
    {
        using var folder = new TemporaryDirectory();
        folder.Write("before.heic", server.Files["a.heic"]);
        folder.Write("after.heic", await server.GetAsync("/ix/a.heic"));

        Assert.Contains("thumbnail:", await Shell.RunAsync(folder.Path, "heif-info before.heic", Server.NoVariables));
        Assert.DoesNotContain(
            "thumbnail:", await Shell.RunAsync(folder.Path, "heif-info after.heic", Server.NoVariables));
    }

    [Fact]
    public async Task Tiff_KeepsItsPagesButNoPreview()
    {
        using var result = new MagickImageCollection(await server.GetAsync("/ix/pages.tiff"));

        Assert.Equal([300u, 200u], result.Select(page => page.Width));
    }

    [Fact]
    public async Task SanitizedSvg_HasNoPrivateMetadataInItsImages()
    {
        var svg = Encoding.UTF8.GetString(await server.GetAsync("/img/unsafe/f:svg/plain/a.svg"));

        var photos = Regex.Matches(svg, "base64,([A-Za-z0-9+/=]+)")
            .ToDictionary(url => $"{url.Index}", url => Convert.FromBase64String(url.Groups[1].Value));
        using var source = new MagickImage(server.Files["a.jpg"]);
        Assert.Equal(3, photos.Count);
        Assert.Empty(await GeotaggedFiles.FindAsync(photos, PrivateTags));
        foreach (var photo in photos.Values)
        {
            using var image = new MagickImage(photo);
            Assert.Equal(source.Signature, image.Signature);
        }
    }

    [Fact]
    public void EraseXmp_WithManySmallTags_DoesNotCopyThem()
    {
        var tags = string.Concat(Enumerable.Range(0, 100_000).Select(number => $"<a:tag{number} b='1'/>"));
        var file = Encoding.UTF8.GetBytes($"<rdf:RDF>{tags}<a:City>Atlantis</a:City></rdf:RDF>");
        var before = GC.GetAllocatedBytesForCurrentThread();

        XmpEraser.Erase(file, name => name is "a:City");

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, file.Length / 4);
        Assert.Equal($"<rdf:RDF>{tags}{new string(' ', 25)}</rdf:RDF>", Encoding.UTF8.GetString(file));
    }

    [Fact]
    public void RemoveLocation_WithANestedXmpProperty_LeavesValidXml()
    {
        var file = "<r:RDF xmlns:r='r'><r:Place><r:Place>1</r:Place><r:Place/>2</r:Place><r:b/></r:RDF>"u8.ToArray();

        LocationEraser.Erase(file);

        var kept = Assert.Single(XElement.Parse(Encoding.UTF8.GetString(file)).Elements());
        Assert.Equal("b", kept.Name.LocalName);
    }

    public sealed class Server : IAsyncLifetime, IDisposable
    {
        private const string Settings = """
            {"Pictures": {"Dialects": [
              {"PathPrefix": "/ix", "Name": "imgix", "BaseUrl": "local:///", "AllowUnsigned": true},
              {"PathPrefix": "/is", "Name": "imagesharp", "BaseUrl": "local:///", "AllowUnsigned": true},
              {"PathPrefix": "/img", "Name": "imgproxy", "BaseUrl": "local:///", "AllowUnsigned": true,
               "Options": ["skip_processing", "strip_metadata", "format"], "PlainSources": true}
            ]}}
            """;

        private readonly TemporaryDirectory _images = new();
        private Service? _service;

        internal static Dictionary<string, string> NoVariables { get; } = [];

        internal Dictionary<string, byte[]> Files { get; private set; } = [];

        internal byte[] GainMapPhoto { get; private set; } = [];

        public async ValueTask InitializeAsync()
        {
            using var image = new MagickImage("gradient:red-blue", 300, 200) { Depth = 8 };
            foreach (var format in "jpg png tiff avif jxl gif webp".Split(' '))
                await image.WriteAsync(_images["a." + format]);
            await Shell.RunAsync(_images.Path, """
                cp a.jpg plain
                heif-enc -t 64 -o a.heic a.png
                exiftool -q -m -overwrite_original -GPS:GPSLatitude=51.5 -IPTC:City=Secret -Orientation#=6 \
                  -EXIF:SerialNumber=Secret1 -EXIF:LensSerialNumber=Secret2 '-EXIF:OwnerName=Secret owner' \
                  -XMP:SerialNumber=Secret3 -XMP:OwnerName=Secret4 -IPTC:Contact=Secret5 -EXIF:Copyright=Kept \
                  -XMP:Rights=Kept '-XMP:ThumbnailImage<=plain' a.*
                exiftool -q -m -overwrite_original '-ThumbnailImage<=plain' a.jpg a.png a.webp a.heic a.avif a.jxl
                exiftool -q -m -overwrite_original '-PhotoshopThumbnail<=plain' -Comment=Secret6 a.jpg a.png
                cat plain >>a.jpg
                """, NoVariables);
            Files = _images.Files.Where(name => name != "plain")
                .ToDictionary(name => name, name => File.ReadAllBytes(_images[name]));
            WriteSvg();
            WriteGainMapPhoto();
            await WritePagesAsync();
            _service = await Service.StartAsync(["--images", _images.Path], Settings);
        }

        public ValueTask DisposeAsync() => _service?.DisposeAsync() ?? ValueTask.CompletedTask;

        public void Dispose() => _images.Dispose();

        internal Task<byte[]> GetAsync(string url) => _service!.Client.GetByteArrayAsync(url, Cancel);

        private void WriteSvg()
        {
            var url = "data:image/jpeg;base64," + Convert.ToBase64String(Files["a.jpg"]);
            _images.Write("a.svg", Encoding.UTF8.GetBytes($$"""
                <svg xmlns="http://www.w3.org/2000/svg" width="300" height="200">
                <style>svg { background: url("{{url}}") }</style><image href="{{url}}" cursor="url({{url}})"/></svg>
                """));
        }

        // The index (MPF) is a TIFF structure like Exif, and the gain map follows the image like a preview.
        private void WriteGainMapPhoto()
        {
            var plain = File.ReadAllBytes(_images["plain"]);
            byte[] index = [.. "MPF\0MM\0*\0\0\0\b\0"u8, 1, 0xB0, 0, 0, 7, 0, 0, 0, 4, .. "0100\0\0\0\0"u8];
            byte[] xmp =
            [
                .. "http://ns.adobe.com/xap/1.0/\0<rdf:RDF><rdf:Description hdrgm:Version='1.0'/></rdf:RDF>"u8,
            ];
            GainMapPhoto =
            [
                0xFF, 0xD8, 0xFF, 0xE2, 0, (byte)(index.Length + 2), .. index, .. plain[2..],
                0xFF, 0xD8, 0xFF, 0xE1, 0, (byte)(xmp.Length + 2), .. xmp, .. plain[2..],
            ];
            _images.Write("hdr.jpg", GainMapPhoto);
        }

        private async Task WritePagesAsync()
        {
            using var pages = new MagickImageCollection(
                [.. new uint[] { 300, 40, 200 }.Select(width => new MagickImage("gradient:", width, 30))]);
            await pages.WriteAsync(_images["pages.tiff"]);
            await Shell.RunAsync(_images.Path, "exiftool -q -m -IFD1:SubfileType#=1 pages.tiff", NoVariables);
        }
    }
}
