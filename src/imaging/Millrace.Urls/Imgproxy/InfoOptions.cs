using Millrace.Imaging.Info;
using static Millrace.Urls.Imgproxy.PictureOption;

namespace Millrace.Urls.Imgproxy;

/// <summary>What the options of an info URL have said so far.</summary>
internal struct InfoDraft()
{
    public InfoParts Parts = InfoParts.Size | InfoParts.Format | InfoParts.Dimensions | InfoParts.Exif
        | InfoParts.Iptc | InfoParts.Xmp | InfoParts.OpaqueAverage;

    public int PaletteMax;
    public int BlurhashX;
    public int BlurhashY;
    public List<string>? Hashes;
}

/// <summary>The catalogue of what URLs below <c>/info/</c> may hold.</summary>
public static class InfoOptions
{
    private const string Switch = "1, t or true; everything else is false";
    private static readonly string[] HashNames = ["md5", "sha1", "sha256", "sha512"];

    /// <summary>Every option, in the order of the documentation.</summary>
    public static IReadOnlyList<PictureOption> All { get; } =
    [
        Part("size", ["s"], "Bytes of the file; on unless it is turned off.", InfoParts.Size),
        Part("format", ["f"], "Format and media type; on unless it is turned off.", InfoParts.Format),
        Part("dimensions", ["d"], "Width, height, orientation; on unless it is turned off.", InfoParts.Dimensions),
        Part("exif", [], "EXIF, and whether its fields have the standard's names; on unless it is turned off.",
            InfoParts.Exif, InfoParts.ExifNames),
        Part("iptc", [], "IPTC; on unless it is turned off.", InfoParts.Iptc),
        Part("xmp", [], "XMP; on unless it is turned off.", InfoParts.Xmp),
        Part("colorspace", ["cs"], "The colour space.", InfoParts.ColorSpace),
        Part("bands", ["b"], "Number of channels.", InfoParts.Bands),
        Part("sample_format", ["sf"], "Kind of number that a sample is.", InfoParts.SampleFormat),
        Part("pages_number", ["pn"], "Number of pages or frames.", InfoParts.Pages),
        Part("alpha", ["a"], "Whether there is an alpha channel, and whether any pixel uses it.",
            InfoParts.Alpha, InfoParts.Transparency),
        Of("palette", ["p"], "0 or a whole number from 2 to 256", "The colours that make up the picture.",
            (ref d, ref a) => a.Whole(ref d.Info.PaletteMax, 0, 256) && d.Info.PaletteMax != 1),
        Part("average", ["avg"], "The average colour, and whether transparent pixels have no part in it.",
            InfoParts.Average, InfoParts.OpaqueAverage),
        Part("dominant_colors", ["dc"], "Dominant colours, and whether missing ones are made of the others.",
            InfoParts.DominantColors, InfoParts.AllDominantColors),
        Of("blurhash", ["bh"], "X:Y, both from 1 to 9 or both 0", "A BlurHash of so many components.", Blurhash),
        Part("thumbhash", ["thumb_hash", "th"], "A ThumbHash.", InfoParts.Thumbhash),
        Of("calc_hashsums", ["chs"], "md5, sha1, sha256 and sha512, with colons between them",
            "Hashes of the source.", Hashes),
        PictureOptions.Find("cachebuster")!,
        PictureOptions.Find("expires")!,
        .. Unserved(
            ("crop", ["c"], ""), ("page", ["pg"], ""), ("hashsum", ["hs"], ""), ("preset", ["pr"], ""),
            ("perceptual_hash", ["phash", "ph"], ""), ("classify", ["cl"], "Needs a trained model."),
            ("max_src_resolution", ["msr"], ""), ("max_src_file_size", ["msfs"], ""),
            ("detect_objects", ["do"], "Needs a trained model."),
            ("objects_position", ["obj_pos", "op"], "Needs a trained model."),
            ("video_meta", ["vm"], "Millrace reads no videos."),
            ("video_thumbnail_second", ["vts"], "Millrace reads no videos."),
            ("video_thumbnail_keyframes", ["vtk"], "Millrace reads no videos.")),
    ];

    internal static readonly OptionCatalogue Catalogue = new(All);

    /// <summary>The option of a long or short name, which is case-sensitive; null: there is none.</summary>
    public static PictureOption? Find(ReadOnlySpan<char> name) => Catalogue.Find(name);

    private static PictureOption Part(
        string name, string[] shortNames, string description, InfoParts part, InfoParts detail = InfoParts.None) =>
        Of(name, shortNames, Switch, description, (ref d, ref a) =>
        {
            Turn(ref d.Info.Parts, part, ref a);
            if (detail != InfoParts.None) Turn(ref d.Info.Parts, detail, ref a);
            return true;
        });

    private static void Turn(ref InfoParts parts, InfoParts part, ref OptionArguments arguments)
    {
        var isOn = parts.HasFlag(part);
        arguments.Switch(ref isOn);
        parts = isOn ? parts | part : parts & ~part;
    }

    private static bool Blurhash(ref PictureDraft draft, ref OptionArguments arguments) =>
        arguments.Whole(ref draft.Info.BlurhashX, 0, 9) && arguments.Whole(ref draft.Info.BlurhashY, 0, 9)
        && draft.Info.BlurhashX == 0 == (draft.Info.BlurhashY == 0);

    private static bool Hashes(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var hashes = new List<string>();
        while (!arguments.IsAtEnd)
        {
            var name = arguments.Take().ToString();
            if (!HashNames.Contains(name)) return false;
            if (!hashes.Contains(name)) hashes.Add(name);
        }
        draft.Info.Hashes = hashes;
        return true;
    }
}
