using Millrace.Imaging.Transforms;
using Millrace.Urls.Queries;

namespace Millrace.Urls.Imgix;

/// <summary>The names and value types of imgix's parameters.</summary>
internal static class ImgixParameters
{
    // The aliases of the parameters that Millrace reads or rejects.
    private static readonly Dictionary<string, string> Aliases = new (string Name, string Aliases)[]
    {
        ("w", "width"), ("h", "height"), ("fit", "f"), ("orient", "or"), ("invert", "inv"), ("fill-color", "fillcolor"),
        ("min-w", "min-width"), ("min-h", "min-height"), ("max-w", "max-width"), ("max-h", "max-height"),
        ("trim-color", "trimcolor"), ("trim-md", "trimmd"), ("trim-pad", "trimpad"), ("trim-tol", "trimtol"),
        ("mark", "m"), ("mark-align", "ma markalign"), ("mark-alpha", "malph markalpha"), ("mark-base", "mb markbase"),
        ("mark-w", "mw markw"), ("mark-h", "mh markh"), ("mark-x", "mx markx"), ("mark-y", "my marky"),
        ("mark-pad", "mp markpad"), ("mark-scale", "ms markscale"),
        ("monochrome", "mono"), ("mask-bg", "maskbg"), ("jpg-progressive", "jpeg-progressive"),
        ("face-pixel", "face-pixelate"), ("lp-blur", "license-plate-blur"),
    }.SelectMany(each => each.Aliases.Split(' ').Select(alias => (alias, each.Name))).ToDictionary();

    // Ignoring one of these would show what the URL is meant to hide.
    private static readonly string[] Hiding = ["face-pixel", "lp-blur", "object-removal-rect"];

    // A client that requests one of these cannot use an image instead.
    private static readonly string[] OtherMedia = ["json", "blurhash", "mp4", "webm", "spritesheet"];

    /// <summary>Resolves aliases and Base64 values. Drops the version, and the identifiers of URL builders.</summary>
    public static QueryOptions Read(QueryUrl url)
    {
        var options = new QueryOptions();
        foreach (var parameter in url.Without("ixlib").Without("ixid").Without("v").Parameters)
        {
            var (name, value) = (parameter.Name.ToLowerInvariant(), parameter.Value);
            if (name is [.. var plain, '6', '4']) (name, value) = (plain, SourceDecoder.FromBase64(value) ?? value);
            name = Aliases.GetValueOrDefault(name, name);
            options.Set(name, name == "auto" && options.Peek(name) is { } earlier ? $"{earlier},{value}" : value);
        }
        return options;
    }

    /// <summary>Returns an error for a parameter that can be neither applied nor ignored.</summary>
    public static ImageUrlError? CheckSupported(QueryOptions options)
    {
        if (Array.Find(Hiding, name => options.Peek(name) is not (null or "0")) is { } hiding)
        {
            return ImageUrlError.Create(
                hiding, options.Peek(hiding), "face-blur, blur or px, because Millrace cannot hide content this way");
        }
        if (options.Peek("face-blur") is { } strength && UrlNumbers.ParseReal(strength) is not >= 0)
            return ImageUrlError.Create("face-blur", strength, "a number from 0 to 100");
        if (options.Peek("expires") is { } time && UrlNumbers.ParseReal(time) is null)
            return ImageUrlError.Create("expires", time, "a Unix time in seconds");
        return OtherMedia.Contains(options.Peek("fm"), StringComparer.OrdinalIgnoreCase)
            ? ImageUrlError.Create("fm", options.Peek("fm"), "jpg, pjpg, png, png8, png32, webp, avif or gif")
            : null;
    }

    /// <summary>Returns the supported items of a comma-separated list, and reports the others.</summary>
    public static string[] ReadList(QueryOptions options, string name, params string[] supported)
    {
        var items = (options.Peek(name) ?? "").ToLowerInvariant()
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (!items.Any(supported.Contains)) return [];
        options.ReadText(name);
        foreach (var item in items.Except(supported)) options.Ignore(name, item);
        return [.. items.Intersect(supported)];
    }

    public static bool ReadBoolean(QueryOptions options, string name, bool otherwise = false) =>
        options.ReadChoice(name, "1", "true", "0", "false") is { } value ? value is "1" or "true" : otherwise;

    /// <summary>Reads a color name or hex digits. Unlike in CSS, the alpha digits come first.</summary>
    public static Color? ReadColor(QueryOptions options, string name) => options.Read(name, text =>
        text.TrimStart('#') is { Length: 4 or 8 } hex && hex.All(char.IsAsciiHexDigit)
            ? CssColor.Parse(hex[(hex.Length / 4)..] + hex[..(hex.Length / 4)])
            : CssColor.Parse(text));

    /// <summary>Returns the gravity coordinate that a list of sides selects.</summary>
    public static int Align(string[] sides, string start, string end, int otherwise) =>
        sides.Contains(start) ? 0 : sides.Contains(end) ? Geometry.FullScale : otherwise;
}
