using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>
/// Parses the path after the signature. The option segments have a fixed order, and the first segment that does not
/// fit starts the source.
/// </summary>
internal static partial class ThumborPathReader
{
    private const int FiltersMax = 100;

    // thumbor measures the Euclidean distance between colors, which is √3 times the difference between two grays.
    private const decimal DistancePerLevel = 1.732m;

    // The names under which a mount lists the segments.
    private static readonly (string Group, string Name)[] Segments =
    [
        ("meta", "meta"), ("trim", "trim"), ("crop", "crop"), ("fit", "fit-in"), ("stretch", "stretch"),
        ("size", "size"), ("flipX", "flip"), ("flipY", "flip"), ("padding", "padding"), ("alignX", "align"),
        ("alignY", "align"), ("smart", "smart"),
    ];

    /// <summary>Reads a non-empty path into the draft, and returns the first error or null.</summary>
    public static ImageUrlError? Read(string path, ThumborDraft draft, OptionAllowList? allowed)
    {
        var options = Options().Match(path);
        var groups = options.Groups;
        draft.IsMeta = groups["meta"].Success;
        draft.IsAligned = groups["alignX"].Success || groups["alignY"].Success;
        if (groups["debug"].Success) draft.Ignored.Add("debug");
        if (groups["trim"].Success) ReadTrim(groups, draft);
        if (groups["crop"].Success) ReadCrop(groups["crop"], draft);
        ReadFit(groups, draft);
        draft.Source = path[options.Length..];
        return CheckSegments(groups, allowed) ?? ReadSize(groups, draft) ?? ReadPadding(groups["padding"], draft)
            ?? ReadFilters(draft, allowed);
    }

    private static ImageUrlError? CheckSegments(GroupCollection groups, OptionAllowList? allowed) => allowed is null
        ? null
        : Segments.Where(segment => groups[segment.Group].Success)
            .Select(segment => allowed.Check(segment.Name, string.Join(',', groups[segment.Group].Captures).Trim('/')))
            .FirstOrDefault(error => error is not null);

    private static void ReadTrim(GroupCollection groups, ThumborDraft draft)
    {
        var tolerance = groups["tolerance"].Success ? ToNumber(groups["tolerance"].Value) : 0;
        draft.Transform = draft.Transform with { Trim = (int)Math.Clamp(tolerance / DistancePerLevel, 1, 255) };
        if (groups["corner"].Value == "bottom-right") draft.Ignored.Add("trim:bottom-right");
    }

    private static void ReadCrop(Group crop, ThumborDraft draft)
    {
        decimal[] edges = [.. crop.Captures.Select(edge => ToNumber(edge.Value))];
        draft.Layout = draft.Layout with
        {
            Crop = edges.Max() > 0 ? new(edges[0], edges[1], edges[2], edges[3]) : null,
            IsCropRelative = edges.Max() <= 1 && crop.Captures.Any(edge => edge.Value.Contains('.')),
        };
    }

    private static void ReadFit(GroupCollection groups, ThumborDraft draft) => draft.Layout = draft.Layout with
    {
        Mode = groups["full"].Success ? ThumborFit.Outside
            : groups["fit"].Success ? ThumborFit.Inside
            : groups["stretch"].Success ? ThumborFit.Stretch
            : ThumborFit.Crop,
        IsAdaptive = groups["adaptive"].Success,
        AlignX = ToAlignment(groups["alignX"].Value),
        AlignY = ToAlignment(groups["alignY"].Value),
        IsSmart = groups["smart"].Success,
    };

    private static int ToAlignment(string name) => name switch
    {
        "left" or "top" => 0,
        "right" or "bottom" => 2,
        _ => 1,
    };

    private static ImageUrlError? ReadSize(GroupCollection groups, ThumborDraft draft)
    {
        if ((ParseSide(groups["width"].Value), ParseSide(groups["height"].Value)) is not ({ } width, { } height))
            return ImageUrlError.Create("size", groups["size"].Value, "a width and height in pixels");
        draft.Layout = draft.Layout with
        {
            Width = width,
            Height = height,
            FlipsHorizontally = groups["flipX"].Success,
            FlipsVertically = groups["flipY"].Success,
        };
        return null;
    }

    private static int? ParseSide(string text) => text switch
    {
        "" => 0,
        "orig" => ThumborLayout.Original,
        _ => UrlNumbers.ParseLength(text),
    };

    // The values are LEFTxTOP or LEFTxTOP:RIGHTxBOTTOM.
    private static ImageUrlError? ReadPadding(Group padding, ThumborDraft draft)
    {
        if (!padding.Success) return null;
        int[] sides = [.. padding.Value.Split('x', ':').Select(side => (int)ToNumber(side))];
        if (sides.Max() > TransformValues.BorderMax)
            return ImageUrlError.Create("padding", padding.Value, $"values up to {TransformValues.BorderMax}");
        draft.Layout = draft.Layout with { Padding = new(sides[1], sides[^2], sides[^1], sides[0]) };
        return null;
    }

    // A filters segment ends at the first ")/", so arguments can contain slashes.
    private static ImageUrlError? ReadFilters(ThumborDraft draft, OptionAllowList? allowed)
    {
        const string Prefix = "filters:";
        var count = 0;
        while (draft.Source.StartsWith(Prefix, StringComparison.Ordinal)
            && draft.Source.IndexOf(")/", StringComparison.Ordinal) is > 0 and var end)
        {
            var filters = draft.Source[Prefix.Length..end].Split("):");
            count += filters.Length;
            if (count > FiltersMax)
                return ImageUrlError.Create("filters", draft.Source, $"at most {FiltersMax} filters");
            foreach (var filter in filters)
            {
                if (filter.Split('(', 2) is [var name, var value] && allowed?.Check(name, value) is { } unlisted)
                    return unlisted;
                if (ThumborFilters.Apply(filter + ")", draft) is { } error) return error;
            }
            draft.Source = draft.Source[(end + 2)..];
        }
        return null;
    }

    private static decimal ToNumber(string digits) => decimal.Parse(digits, CultureInfo.InvariantCulture);

    // imagor's stretch and padding segments are also valid directory names, so they are options only if a size or a
    // filter follows. Every segment is optional, so the expression always matches.
    [GeneratedRegex(
        """
        ^(?<debug>debug/)?
        (?<meta>meta/)?
        (?<trim>trim(:(?<corner>top-left|bottom-right)?)?(:(?<tolerance>[0-9]{1,9}))?/)?
        ((?<crop>[0-9]{1,9}|[01]?\.[0-9]{1,20})x(?<crop>[0-9]{1,9}|[01]?\.[0-9]{1,20})
            :(?<crop>[0-9]{1,9}|[01]?\.[0-9]{1,20})x(?<crop>[0-9]{1,9}|[01]?\.[0-9]{1,20})/)?
        ((?<adaptive>adaptive-)?(?<full>full-)?(?<fit>fit-in)/)?
        (?<stretch>stretch/(?=-?[0-9]*x-?[0-9]*/))?
        ((?<size>(?<flipX>-)?(?<width>[0-9]+|orig)?x(?<flipY>-)?(?<height>[0-9]+|orig)?)/)?
        ((?<padding>[0-9]{1,9}x[0-9]{1,9}(:[0-9]{1,9}x[0-9]{1,9})?)/(?=([a-z]+/){0,3}filters:))?
        ((?<alignX>left|center|right)/)?
        ((?<alignY>top|middle|bottom)/)?
        (?<smart>smart/)?
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Options();
}
