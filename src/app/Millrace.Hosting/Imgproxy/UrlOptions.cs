using System.Globalization;
using Microsoft.Extensions.Options;
using Millrace.Imaging.Formats;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Hosting.Imgproxy;

/// <summary>How the URLs of the server's own pictures are read. Configuration section <c>Pictures:Url</c>.</summary>
public sealed record UrlOptions
{
    /// <summary>The section of the settings.</summary>
    public const string Section = "Pictures:Url";

    /// <summary>What stands before the signature, for example <c>/images</c>. Default: nothing.</summary>
    public string PathPrefix { get; init; } = "";

    /// <summary>Options that hold for every URL, as they stand in one: <c>q:70/sm:0</c>. Default: none.</summary>
    public string Defaults { get; init; } = "";

    /// <summary>
    /// Presets, each <c>NAME=OPTIONS</c>: <c>thumb=rs:fill:300:200</c>. The one named default holds for every URL.
    /// Default: none.
    /// </summary>
    public IReadOnlyList<string> Presets { get; init; } = [];

    /// <summary>Whether URLs hold names of presets in place of options. Default false.</summary>
    public bool OnlyPresets { get; init; }

    /// <summary>Options that URLs may hold; presets may hold all. Default: all.</summary>
    public IReadOnlyList<string> AllowedOptions { get; init; } = [];

    /// <summary>
    /// Formats that a browser's Accept header may choose where a URL names none, the best first: avif, webp. Default:
    /// none.
    /// </summary>
    public IReadOnlyList<string> AutoFormats { get; init; } = [];

    /// <summary>Formats that a browser's Accept header may choose whatever a URL names. Default: none.</summary>
    public IReadOnlyList<string> EnforcedFormats { get; init; } = [];

    /// <summary>
    /// Whether URLs may name limits of their source, as max_src_resolution does; the server's hold beside them. Default
    /// false.
    /// </summary>
    public bool AllowLimits { get; init; }

    /// <summary>What the opacity of each watermark is multiplied by. 0 to 1; default 1.</summary>
    public double WatermarkOpacity { get; init; } = 1;

    /// <summary>Put before each source that does not begin with it. Default: nothing.</summary>
    public string BaseUrl { get; init; } = "";

    /// <summary>
    /// What is put in the place of a source's beginning, each <c>PATTERN=REPLACEMENT</c>; <c>*</c> is anything but a
    /// slash, and <c>${1}</c> what the first one stood for. Default: none.
    /// </summary>
    public IReadOnlyList<string> Replacements { get; init; } = [];

    /// <summary>
    /// Key of encrypted sources: 32, 48 or 64 hexadecimal digits. Default: none, and such sources are refused. It only
    /// protects where URLs must be signed.
    /// </summary>
    public string SourceKey { get; init; } = "";

    /// <summary>Does not tell the key.</summary>
    public override string ToString() => Section;

    /// <summary>These as rules; they are valid.</summary>
    public PictureUrlRules Rules() => new()
    {
        PathPrefix = PathPrefix,
        Defaults = Defaults,
        Presets = Presets.Select(Pair).ToDictionary(pair => pair.Name, pair => pair.Value, StringComparer.Ordinal),
        OnlyPresets = OnlyPresets,
        AllowedOptions = AllowedOptions.ToHashSet(StringComparer.Ordinal),
        AutoFormats = [.. AutoFormats.Select(name => ImageFormats.Parse(name)).OfType<ImageFormat>()],
        EnforcedFormats = [.. EnforcedFormats.Select(name => ImageFormats.Parse(name)).OfType<ImageFormat>()],
        AllowsLimits = AllowLimits,
        WatermarkOpacity = WatermarkOpacity,
        SourceKey = Urls.SourceKey.Parse(SourceKey),
        BaseUrl = BaseUrl,
        Replacements = [.. Replacements.Select(Pair).Select(pair => new SourceReplacement(new(pair.Name), pair.Value))],
    };

    /// <summary>What stands before the first equals sign and behind it; empty names where there is none.</summary>
    internal static (string Name, string Value) Pair(string text)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals <= 0 ? ("", text) : (text[..equals].Trim(), text[(equals + 1)..].Trim());
    }
}

/// <summary>Checks <see cref="UrlOptions"/> before the host serves.</summary>
internal sealed class UrlOptionsValidator : IValidateOptions<UrlOptions>
{
    private static readonly SignedPath Bare = new("-", "/plain/https://example.com/a");

    public ValidateOptionsResult Validate(string? name, UrlOptions options)
    {
        List<string> failures = [.. Malformed(options)];
        if (failures.Count == 0 && WrongPreset(options.Rules()) is { } wrong) failures.Add(wrong);
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }

    private static IEnumerable<string> Malformed(UrlOptions options) =>
    [
        .. Each([options.PathPrefix], IsNoPrefix,
            text => $"PathPrefix: '{text}' must begin with a slash, and end without one."),
        .. Each(options.Presets, IsNoPair, text => $"Presets: '{text}' is not NAME=OPTIONS."),
        .. Each(Twice(options.Presets), _ => true, name => $"Presets: '{name}' is there twice."),
        .. Each(options.Replacements, IsNoPair, text => $"Replacements: '{text}' is not PATTERN=REPLACEMENT."),
        .. Each(options.AllowedOptions, text => PictureOptions.Find(text) is null,
            text => $"AllowedOptions: '{text}' is no option of picture URLs."),
        .. Each(options.AutoFormats, IsNoFormat, text => $"AutoFormats: '{text}' is no format; use avif or webp."),
        .. Each(options.EnforcedFormats, IsNoFormat,
            text => $"EnforcedFormats: '{text}' is no format; use avif or webp."),
        .. Each([options.WatermarkOpacity.ToString("R", CultureInfo.InvariantCulture)],
            _ => !(options.WatermarkOpacity is >= 0 and <= 1),
            text => $"WatermarkOpacity: {text} is not from 0 to 1."),
        .. Each([options.SourceKey], IsNoKey, _ => "SourceKey: it must have 32, 48 or 64 hexadecimal digits."),
    ];

    private static IEnumerable<string> Each(
        IEnumerable<string> texts, Func<string, bool> isWrong, Func<string, string> tell) =>
        texts.Where(isWrong).Select(tell);

    private static bool IsNoPrefix(string text) => text.Length > 0 && (text[0] != '/' || text[^1] == '/');

    private static bool IsNoPair(string text) => UrlOptions.Pair(text).Name.Length == 0;

    private static bool IsNoFormat(string text) => ImageFormats.Parse(text) is null;

    private static bool IsNoKey(string text) => text.Length > 0 && SourceKey.Parse(text) is null;

    private static IEnumerable<string> Twice(IEnumerable<string> presets) => presets
        .GroupBy(text => UrlOptions.Pair(text).Name, StringComparer.Ordinal)
        .Where(all => all.Count() > 1)
        .Select(all => all.Key);

    // Read as URLs would: what is wrong in a preset is told now, and not to whoever asks for a picture.
    private static string? WrongPreset(PictureUrlRules rules)
    {
        var all = rules with { OnlyPresets = false, AllowedOptions = new HashSet<string>() };
        if (PictureUrlReader.Read(Bare, all with { Presets = new Dictionary<string, string>() }).Refusal is { } refusal)
            return $"Defaults: {refusal}";
        return rules.Presets.Keys
            .Select(name => (name, PictureUrlReader.Read(Bare with { Path = $"/pr:{name}{Bare.Path}" }, all).Refusal))
            .Where(wrong => wrong.Refusal is not null)
            .Select(wrong => $"Presets: '{wrong.name}': {wrong.Refusal}")
            .FirstOrDefault();
    }
}
