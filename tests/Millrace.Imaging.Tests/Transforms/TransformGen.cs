using System.Globalization;
using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

/// <summary>Generates random query strings. Most are valid, but some contain conflicting parameters.</summary>
internal static class TransformGen
{
    /// <summary>Generates an output format.</summary>
    public static readonly Gen<ImageFormat> OutputFormats =
        Gen.Int[0, ImageFormats.OutputFormats.Count - 1].Select(place => ImageFormats.OutputFormats[place]);

    private static readonly Gen<string> Percent =
        Gen.Int[0, 10_000].Select(n => (n / 100m).ToString(CultureInfo.InvariantCulture) + "%25");

    private static readonly Gen<string> Extent = Gen.Frequency((1, Integer(1, 3000)), (1, Percent));

    private static readonly Gen<string> Point = Gen.OneOf(
        Gen.OneOf("center", "north", "north-east", "east", "south-east"),
        Gen.OneOf("south", "south-west", "west", "north-west"),
        Gen.Select(Percent, Percent, (x, y) => $"{x},{y}"),
        Gen.OneOf("0%25,0%25", "50%25,50%25", "100%25,50%25", "50%25,33.3%25"));

    private static readonly Gen<string> Offset = Gen.OneOf(
        "center,10,-10", "north,0,5%25", "south-east,-0.5%25,100%25", "west,0,0%25", "north-west,-0,3000");

    private static readonly Gen<string> Sha256 =
        Gen.Byte.Array[32].Select(bytes => "sha256:" + Convert.ToHexString(bytes));

    private static readonly Dictionary<string, Gen<string>> Values = new()
    {
        ["width"] = Integer(1, 5000),
        ["height"] = Integer(1, 5000),
        ["fit"] = Gen.OneOf(
            Gen.OneOf("inside", "cover", "contain", "fill", "scale-down"),
            Gen.OneOf("stretch", "cover-down", "auto", "outside")),
        ["min-width"] = Integer(1, 5000),
        ["min-height"] = Integer(1, 5000),
        ["side-limit"] = Integer(1, 5000),
        ["zoom"] = Gen.OneOf("1", "0.5", "1.2345", "2,1", "1,1", "100,0.01"),
        ["density"] = Gen.OneOf("1", "0.01", "0.3333", "2", "8"),
        ["enlarge"] = Switch(),
        ["dpr"] = Gen.Int[10, 800].Select(n => (n / 100m).ToString(CultureInfo.InvariantCulture)),
        ["extend"] = Switch(),
        ["extend-ratio"] = Switch(),
        ["extend-gravity"] = Gen.OneOf(Point, Offset),
        ["resampling"] = Gen.OneOf("lanczos3", "lanczos2", "cubic", "linear", "nearest"),
        ["page"] = Gen.OneOf("0", "3", "99999"),
        ["pages"] = Gen.OneOf("1", "2", "100"),
        ["thumbnail"] = Switch(),
        ["video-second"] = Gen.OneOf("0", "1.00", "2.5", "100000"),
        ["video-keyframe"] = Switch(),
        ["face-crop"] = Gen.OneOf("0", "1.50"),
        ["face-position"] = Gen.OneOf("proportional", "center", "north,5,10%25", "30%25,50%25", "0%25,50%25"),
        ["face-zoom"] = Gen.OneOf("0", "0.25", "1.0"),
        ["blur-faces"] = Gen.OneOf("0", "0.3", "100"),
        ["hdr"] = Gen.OneOf("sdr", "keep"),
        ["crop"] = Gen.OneOf(
            Gen.Select(Extent, Extent, (w, h) => $"{w},{h}"),
            Gen.Select(Extent, Extent, Extent, Extent, (x, y, w, h) => $"{x},{y},{w},{h}"),
            Gen.OneOf("100%25,100%25", "0,0%25,100%25,100%25", "0%25,10,100%25,100%25")),
        ["gravity"] = Gen.Frequency((4, Point), (2, Offset), (1, Gen.OneOf("smart", "face"))),
        ["crop-ratio"] = Gen.OneOf("1", "0.01,grow", "1.7778", "100"),
        ["crop-gravity"] = Gen.Frequency((4, Point), (2, Offset), (1, Gen.OneOf("smart", "face"))),
        ["centering"] = Gen.OneOf("exact", "imgproxy"),
        ["auto-orient"] = Switch(),
        ["rotate"] = Gen.OneOf("0", "90", "180", "270", "-90", "360", "12.5", "-200.01"),
        ["flip"] = Gen.OneOf("none", "horizontal", "vertical", "both"),
        ["trim"] = Gen.OneOf(Integer(0, 255), Gen.OneOf("true", "false")),
        ["trim-color"] = Gen.OneOf("transparent", "fff", "%230a0B12"),
        ["trim-margin"] = Gen.OneOf("0", "7"),
        ["trim-equal"] = Gen.OneOf("none", "horizontal", "vertical", "both"),
        ["trim-denoise"] = Switch(),
        ["trim-animations"] = Switch(),
        ["padding"] = Gen.OneOf(
            Integer(0, 20), Integer(0, 2).Array[2].Select(Joined), Integer(0, 2).Array[4].Select(Joined)),
        ["background"] = Gen.OneOf("transparent", "fff", "%230a0B", "123456", "#12345600", "12345678", "ABCDEFFF"),
        ["fill"] = Gen.OneOf("blur", "auto,behind", "transparent", "12345600", "%23f00,behind"),
        ["corners"] = Gen.OneOf("1", "50%25", "20,20", "3,0.5%25,fff", "9,9,transparent"),
        ["blur"] = Gen.OneOf("0", "0.3", "1.50", "100", "2.25"),
        ["sharpen"] = Gen.OneOf("0.0", "0.3", "10.00", "7.1"),
        ["pixelate"] = Gen.OneOf("0", "2", "1000"),
        ["grayscale"] = Switch(),
        ["unsharp"] = Gen.OneOf("1,24", "0.5000,10,always"),
        ["blur-areas"] = Gen.OneOf("5,0,0,0.5,0.5", "0.30,0.1,0.2,1.0,1,0,0,0.0001,1"),
        ["progressive-blur"] = Gen.OneOf("5,down,0,1", "100,90,0.25,0.750", "1,45,0,0.1"),
        ["brightness"] = Gen.OneOf("0", "-0", "-255", "12"),
        ["contrast"] = Gen.OneOf("1", "0", "1.25"),
        ["saturation"] = Gen.OneOf("1.0", "0", "10"),
        ["hue"] = Gen.OneOf("0", "-180", "90"),
        ["rgb"] = Gen.OneOf("0,0,0", "-255,0,255"),
        ["invert"] = Switch(),
        ["monochrome"] = Gen.OneOf("1,b3b3b3", "0.25,f00"),
        ["duotone"] = Gen.OneOf("1,000000,ffffff", "0.0001,f00,%230a0B0c"),
        ["colorize"] = Gen.OneOf("1,000", "0.5,f00000,keep-alpha"),
        ["gradient"] = Gen.OneOf("1,000,down,0,1", "0.5,f00000,left,0.25,0.75", "0.5,f00000,180,0,0.75"),
        ["watermark"] = Gen.OneOf(Gen.Const("upload"), Sha256, Gen.Const("text:%26 %C3%A4%0A%2B%25")),
        ["watermark-gravity"] = Gen.OneOf(Point, Offset),
        ["watermark-opacity"] = Integer(1, 100),
        ["watermark-scale"] = Integer(1, 100),
        ["watermark-margin"] = Integer(0, 50),
        ["watermark-size"] = Gen.OneOf("own", "25%25,25%25", "0,100", "1000%25,0%25"),
        ["watermark-tiles"] = Gen.OneOf("0,0", "20,0%25", "12.5%25,65535", "1,2,chessboard"),
        ["watermark-repeat"] = Gen.OneOf("none", "horizontal", "vertical", "both"),
        ["watermark-rotate"] = Integer(0, 359),
        ["watermark-shadow"] = Gen.OneOf("0", "0.3", "2.50"),
        ["watermark-wrap"] = Gen.OneOf("0", "0%25", "300", "12.5%25"),
        ["format"] = Gen.OneOf("jpeg", "jpg", "png", "webp", "avif", "gif", "tiff", "tif", "bmp", "ico", "auto"),
        ["or-format"] = Gen.OneOf("jpeg", "webp,png", "png,jpg,avif,webp"),
        ["or-source"] = Gen.OneOf("true", "false"),
        ["quality"] = Integer(1, 100),
        ["auto-quality"] = Gen.OneOf("dssim,0.02", "dssim,0.0200,70,80,0.005", "dssim,0.5,,,0.001", "size,10000,,80"),
        ["max-bytes"] = Integer(1, 99_999),
        ["dpi"] = Integer(1, 600),
        ["progressive"] = Switch(),
        ["lossless"] = Switch(),
        ["near-lossless"] = Switch(),
        ["depth"] = Gen.OneOf("8", "keep"),
        ["subsampling"] = Gen.OneOf("auto", "on", "off"),
        ["trellis"] = Switch(),
        ["deringing"] = Switch(),
        ["optimize-scans"] = Switch(),
        ["quant-table"] = Integer(0, 8),
        ["colors"] = Gen.OneOf("2", "4", "16", "256"),
        ["effort"] = Integer(0, 9),
        ["metadata"] = Gen.OneOf("strip", "copyright", "keep"),
        ["color"] = Gen.OneOf("srgb", "keep"),
        ["animation"] = Gen.OneOf("keep", "first"),
        ["palette"] = Gen.OneOf("auto", "true", "false", "source"),
        ["on-damage"] = Gen.OneOf("refuse", "keep"),
        ["frames"] = Integer(1, 4),
    };

    /// <summary>The parameters that this class can generate. A test checks that the list is complete.</summary>
    public static IEnumerable<string> Names => Values.Keys;

    /// <summary>Groups of related parameters, which increase the fraction of valid queries.</summary>
    private static readonly Gen<string[]> RelatedParameters = Gen.OneOf<string[]>(
        [], ["width"], ["width", "height"], ["width", "height", "fit", "gravity"], ["crop", "gravity"],
        ["trim", "trim-color"],
        ["watermark", "watermark-gravity"], ["format"]);

    /// <summary>A query with up to ten distinct parameters, each of which has a valid value.</summary>
    public static Gen<string> Query { get; } =
        from company in RelatedParameters
        from picks in Gen.OneOf([.. Values.Keys]).Array[0, 6]
        from parts in Combine(company.Union(picks).Select(name => Values[name].Select(value => $"{name}={value}")))
        select string.Join('&', parts);

    /// <summary>Valid transforms, as returned by the parser.</summary>
    public static Gen<Transform> Transforms { get; } =
        Query.Select(query => TransformParser.Parse(query).Value?.Transform).Where(t => t is not null).Select(t => t!);

    private static Gen<string[]> Combine(IEnumerable<Gen<string>> gens) => gens.Aggregate(
        Gen.Const(Array.Empty<string>()), (all, next) => Gen.Select(all, next, (a, b) => (string[])[.. a, b]));

    private static Gen<string> Integer(int min, int max) =>
        Gen.Int[min, max].Select(n => n.ToString(CultureInfo.InvariantCulture));

    private static Gen<string> Switch() => Gen.OneOf("true", "false", "1", "0");

    private static string Joined(string[] parts) => string.Join(',', parts);
}
