using ImageMagick;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Writes and finds locations and thumbnails with ExifTool.</summary>
internal static class GeotaggedFiles
{
    private static readonly Dictionary<string, string> NoVariables = [];

    /// <summary>Returns an image of 300 × 200 pixels in each format, with a location in every kind of block.</summary>
    /// <param name="convert">Converts a PNG to a format that ImageMagick cannot write.</param>
    public static async Task<Dictionary<string, byte[]>> CreateAsync(Func<byte[], string, Task<byte[]>> convert)
    {
        using var folder = new TemporaryDirectory();
        using var frames = new MagickImageCollection
        {
            new MagickImage("gradient:red-blue", 300, 200) { Depth = 8 },
            new MagickImage("gradient:green-white", 300, 200) { Depth = 8 },
        };
        foreach (var format in "jpg png tiff avif jxl".Split(' ')) await frames[0].WriteAsync(folder["a." + format]);
        foreach (var format in "gif webp".Split(' ')) await frames.WriteAsync(folder["a." + format]);
        folder.Write("a.heic", await convert(frames[0].ToByteArray(MagickFormat.Png), "heic"));
        await Shell.RunAsync(folder.Path, """
            exiftool -q -m -overwrite_original -GPS:GPSLatitude=51.5 -GPS:GPSLatitudeRef=N -XMP:GPSLongitude=7.5 \
              -XMP:City=Atlantis -XMP:LocationShownCity=Atlantis -IPTC:City=Atlantis -XMP:Title=Kept a.*
            exiftool -q -api Compact=Shorthand -XMP:Rating=1 '-ThumbnailImage<=a.jpg' '-XMP:ThumbnailImage<=a.jpg' \
              '-PhotoshopThumbnail<=a.jpg' -o thumbnails.jpg a.jpg
            """, NoVariables);
        using var copy = new MagickImage(folder["a.jpg"]);
        await copy.WriteAsync(folder["copied.png"]);
        return folder.Files.ToDictionary(name => name, name => File.ReadAllBytes(folder[name]));
    }

    /// <summary>Returns the keys of the files that have a location.</summary>
    public static Task<string[]> FindLocatedAsync(Dictionary<string, byte[]> files) =>
        FindAsync(files, "-GPS* -*City");

    /// <summary>Returns the keys of the files that have any of the tags.</summary>
    public static async Task<string[]> FindAsync(Dictionary<string, byte[]> files, string tags)
    {
        using var folder = new TemporaryDirectory();
        var paths = files.Values.Select((file, index) => folder.Write($"{index}", file)).ToList();
        var output = await Shell.RunAsync(
            folder.Path, $"exiftool -json -a -ee {tags} {string.Join(' ', paths)}", NoVariables);
        var found = System.Text.Json.Nodes.JsonNode.Parse(output)!.AsArray();
        return [.. files.Keys.Where((_, index) => found[index]!.AsObject().Count > 1)];
    }
}
