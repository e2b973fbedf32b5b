using Millrace.Imaging.Info;
using static Millrace.Urls.Imgproxy.UrlOption;

namespace Millrace.Urls.Imgproxy;

/// <summary>The option values collected while parsing an info URL.</summary>
internal struct InfoDraft()
{
    public InfoParts Parts = InfoParts.Size | InfoParts.Format | InfoParts.Dimensions | InfoParts.Exif
        | InfoParts.Iptc | InfoParts.Xmp | InfoParts.OpaqueAverage;

    public int Page;
    public int PaletteMax;
    public int BlurhashX;
    public int BlurhashY;
    public List<string>? Hashes;
}

/// <summary>The catalogue of options for <c>/info/</c> URLs.</summary>
public static class InfoOptions
{
    private const string BooleanSyntax = "1, t or true to enable (any other value disables)";
    private static readonly string[] HashNames = ["md5", "sha1", "sha256", "sha512"];

    /// <summary>All options, in documentation order.</summary>
    public static IReadOnlyList<UrlOption> All { get; } =
    [
        CreateFlagOption("size", ["s"], "Returns the file size in bytes. Enabled by default.", InfoParts.Size),
        CreateFlagOption(
            "format", ["f"], "Returns the image format and media type. Enabled by default.", InfoParts.Format),
        CreateFlagOption("dimensions", ["d"], "Returns the width, height and orientation. Enabled by default.",
            InfoParts.Dimensions),
        CreateFlagOption("exif", [],
            "Returns EXIF metadata. Enabled by default. A second boolean argument enables the field names defined by "
            + "the EXIF standard.",
            InfoParts.Exif, InfoParts.ExifNames),
        CreateFlagOption("iptc", [], "Returns IPTC metadata. Enabled by default.", InfoParts.Iptc),
        CreateFlagOption("xmp", [], "Returns XMP metadata. Enabled by default.", InfoParts.Xmp),
        CreateFlagOption("colorspace", ["cs"], "Returns the color space.", InfoParts.ColorSpace),
        CreateFlagOption("bands", ["b"], "Returns the number of channels.", InfoParts.Bands),
        CreateFlagOption(
            "sample_format", ["sf"], "Returns the numeric format of the pixel samples.", InfoParts.SampleFormat),
        CreateFlagOption("pages_number", ["pn"], "Returns the number of pages or frames.", InfoParts.Pages),
        Create("page", ["pg"], "an integer from 0 to 99999",
            "Selects the PDF or TIFF page, or the GIF or WebP frame, to describe. Default: 0 (the first).",
            (ref d, ref a) => a.ReadInteger(ref d.Info.Page, 0, InfoRequest.PageMax)),
        CreateFlagOption("alpha", ["a"],
            "Returns whether the image has an alpha channel. If the second argument is true, also reports whether any "
            + "pixel is transparent.",
            InfoParts.Alpha, InfoParts.Transparency),
        Create("palette", ["p"], "0 (disabled) or an integer from 2 to 256",
            "Returns a palette with at most this many colors.",
            (ref d, ref a) => a.ReadInteger(ref d.Info.PaletteMax, 0, 256) && d.Info.PaletteMax != 1),
        CreateFlagOption("average", ["avg"],
            "Returns the average color. If the second argument is true (the default), transparent pixels are ignored.",
            InfoParts.Average, InfoParts.OpaqueAverage),
        CreateFlagOption("dominant_colors", ["dc"],
            "Returns the dominant colors. If the second argument is true, any missing colors are derived from the "
            + "colors that were found.",
            InfoParts.DominantColors, InfoParts.AllDominantColors),
        Create("blurhash", ["bh"], "X:Y, where both are integers from 1 to 9, or 0:0 to disable",
            "Returns a BlurHash with X horizontal and Y vertical components.", ReadBlurhash),
        CreateFlagOption("thumbhash", ["thumb_hash", "th"], "Returns a ThumbHash.", InfoParts.Thumbhash),
        CreateFlagOption("detect_objects", ["do"],
            "Returns the position of each face, in fractions of the upright image.", InfoParts.Faces),
        Create("calc_hashsums", ["chs"], "a colon-separated list of md5, sha1, sha256 and sha512",
            "Returns checksums of the source file.", ReadHashes),
        Create("video_meta", ["vm"], BooleanSyntax,
            "Returns the tags and the streams of a video. Enabled by default. Has no effect on an image.",
            ReadVideoMeta),
        UrlOptionCatalogue.Find("video_thumbnail_second")!,
        UrlOptionCatalogue.Find("video_thumbnail_keyframes")!,
        UrlOptionCatalogue.Find("cachebuster")!,
        UrlOptionCatalogue.Find("private")!,
        UrlOptionCatalogue.Find("bypass_cache")!,
        UrlOptionCatalogue.Find("cache_tags")!,
        UrlOptionCatalogue.Find("expires")!,
        .. CreateUnsupported(
            ("crop", ["c"], ""), ("hashsum", ["hs"], ""), ("preset", ["pr"], ""),
            ("perceptual_hash", ["phash", "ph"], ""), ("classify", ["cl"], "Requires a machine learning model."),
            ("max_src_resolution", ["msr"], ""), ("max_src_file_size", ["msfs"], ""),
            ("objects_position", ["obj_pos", "op"], "")),
    ];

    internal static readonly OptionLookup Catalogue = new(All);

    /// <summary>
    /// Finds an option by its case-sensitive long or short name. Returns null if the name is unknown.
    /// </summary>
    public static UrlOption? Find(ReadOnlySpan<char> name) => Catalogue.Find(name);

    private static UrlOption CreateFlagOption(
        string name, string[] shortNames, string description, InfoParts part, InfoParts detail = InfoParts.None) =>
        Create(name, shortNames, BooleanSyntax, description, (ref d, ref a) =>
        {
            ReadFlag(ref d.Info.Parts, part, ref a);
            if (detail != InfoParts.None) ReadFlag(ref d.Info.Parts, detail, ref a);
            return true;
        });

    private static void ReadFlag(ref InfoParts parts, InfoParts part, ref OptionArguments arguments)
    {
        var isOn = parts.HasFlag(part);
        arguments.ReadBoolean(ref isOn);
        parts = isOn ? parts | part : parts & ~part;
    }

    private static bool ReadVideoMeta(ref UrlDraft draft, ref OptionArguments arguments)
    {
        draft.Info.Parts &= ~InfoParts.NoVideoMetadata;
        if (!OptionArguments.IsTrue(arguments.ReadNext())) draft.Info.Parts |= InfoParts.NoVideoMetadata;
        return true;
    }

    private static bool ReadBlurhash(ref UrlDraft draft, ref OptionArguments arguments) =>
        arguments.ReadInteger(ref draft.Info.BlurhashX, 0, 9) && arguments.ReadInteger(ref draft.Info.BlurhashY, 0, 9)
        && draft.Info.BlurhashX == 0 == (draft.Info.BlurhashY == 0);

    private static bool ReadHashes(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var hashes = new List<string>();
        while (!arguments.IsAtEnd)
        {
            var name = arguments.ReadNext().ToString();
            if (!HashNames.Contains(name)) return false;
            if (!hashes.Contains(name)) hashes.Add(name);
        }
        draft.Info.Hashes = hashes;
        return true;
    }
}
