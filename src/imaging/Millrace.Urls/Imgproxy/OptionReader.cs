using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Parses the options in a URL path into a <see cref="UrlDraft"/>, including the server defaults and any presets.
/// </summary>
internal struct OptionReader(ImageUrlRules rules, OptionLookup catalogue)
{
    /// <summary>
    /// The maximum number of options per URL. The options in a preset count each time the preset is applied.
    /// </summary>
    public const int OptionsMax = 1_000;

    /// <summary>The maximum nesting depth of presets.</summary>
    public const int DepthMax = 32;

    public const string DefaultPreset = "default";

    private static readonly string TooMany = $"at most {OptionsMax} options, including the options in presets";

    private int _count;

    // The stack of presets that are currently being applied.
    private List<string>? _presets;

    /// <summary>Parses the options and advances <paramref name="path"/> to the start of the source URL.</summary>
    public ImageUrlError? Read(ref ReadOnlySpan<char> path, ref UrlDraft draft)
    {
        draft.DependsOnSettings = rules.Defaults.Length > 0 || rules.KeepsHdr;
        if (rules.KeepsHdr) draft.Transform = draft.Transform with { KeepsHdr = true };
        if (ReadAll(rules.Defaults, ref draft) is { } wrongDefault) return wrongDefault;
        if (rules.Presets.ContainsKey(DefaultPreset) && ReadPreset(DefaultPreset, ref draft) is { } wrongPreset)
            return wrongPreset;
        if (rules.OnlyPresets) return ReadPresets(ReadSegment(ref path), ref draft);
        while (TryReadNextOption(ref path, out var option))
        {
            if (ReadSingleOption(option, isPreset: false, ref draft) is { } refusal) return refusal;
        }
        return null;
    }

    // The source URL starts at the first path segment that has no colon.
    private static bool TryReadNextOption(scoped ref ReadOnlySpan<char> path, out ReadOnlySpan<char> option)
    {
        var rest = path;
        option = ReadSegment(ref rest);
        if (!option.Contains(':')) return false;
        path = rest;
        return true;
    }

    private static ReadOnlySpan<char> ReadSegment(scoped ref ReadOnlySpan<char> path)
    {
        var slash = path.IndexOf('/');
        var cut = slash < 0 ? path : path[..slash];
        path = slash < 0 ? [] : path[(slash + 1)..];
        return cut;
    }

    private ImageUrlError? ReadAll(ReadOnlySpan<char> options, ref UrlDraft draft)
    {
        while (!options.IsEmpty)
        {
            if (ReadSingleOption(ReadSegment(ref options), isPreset: true, ref draft) is { } refusal) return refusal;
        }
        return null;
    }

    private ImageUrlError? ReadSingleOption(ReadOnlySpan<char> text, bool isPreset, ref UrlDraft draft)
    {
        var colon = text.IndexOf(':');
        var name = colon < 0 ? text : text[..colon];
        var values = colon < 0 ? [] : text[(colon + 1)..];
        var option = catalogue.Find(name);
        if (++_count > OptionsMax) return ImageUrlError.Create(name, values, TooMany);
        if (option is { IsSupported: false } && IsIgnored(option))
        {
            (draft.Ignored ??= []).Add(text.ToString());
            return null;
        }
        if (CheckAllowed(option, isPreset) is { } allowed) return ImageUrlError.Create(name, values, allowed);
        return CheckMount(option!, values, isPreset) ?? Apply(option!, name, values, isPreset, ref draft);
    }

    private ImageUrlError? Apply(
        UrlOption option, ReadOnlySpan<char> name, ReadOnlySpan<char> values, bool isPreset, ref UrlDraft draft)
    {
        if (ReferenceEquals(option, UrlOptionCatalogue.Preset)) return ReadPresets(values, ref draft);
        if (option.Name == "cachebuster") draft.IsCacheBusterPreset = isPreset;
        return TryApply(option, values, ref draft) ? null : ImageUrlError.Create(name, values, option.Arguments);
    }

    private static bool TryApply(UrlOption option, ReadOnlySpan<char> values, ref UrlDraft draft)
    {
        var arguments = new OptionArguments(values);
        return (option.MayBeEmpty || !values.IsEmpty) && option.Read!(ref draft, ref arguments) && arguments.IsAtEnd;
    }

    // Returns the suggested alternative for the error message if the option is not allowed, or null if it is allowed.
    private readonly string? CheckAllowed(UrlOption? option, bool isPreset)
    {
        if (option is null) return "a supported option (see the URL option reference)";
        if (!isPreset && !IsAllowed(option)) return "a preset, or an option that this server allows in URLs";
        if (option.IsLimit && !isPreset && !rules.AllowsLimits)
            return "a URL without this option (the option requires Pictures:Url:AllowLimits on the server)";
        return option.IsSupported ? null : "a URL without this option, which Millrace does not support";
    }

    private readonly ImageUrlError? CheckMount(UrlOption option, ReadOnlySpan<char> values, bool isPreset) =>
        isPreset ? null : rules.MountOptions?.Check(option.Name, values.ToString(), option.ShortNames);

    private readonly bool IsIgnored(UrlOption option) => rules.IgnoredOptions.Contains(option.Name);

    private readonly bool IsAllowed(UrlOption option) => rules.AllowedOptions.Count == 0
        || rules.AllowedOptions.Contains(option.Name) || option.ShortNames.Any(rules.AllowedOptions.Contains);

    private ImageUrlError? ReadPresets(ReadOnlySpan<char> names, ref UrlDraft draft)
    {
        foreach (var name in names.Split(':'))
        {
            if (ReadPreset(names[name].ToString(), ref draft) is { } refusal) return refusal;
        }
        return null;
    }

    private ImageUrlError? ReadPreset(string name, ref UrlDraft draft)
    {
        if (!rules.Presets.TryGetValue(name, out var options))
            return ImageUrlError.Create(UrlOptionCatalogue.Preset.Name, name, ImageUrlError.ExistingPreset);
        draft.DependsOnSettings = true;
        _presets ??= [];
        // Ignore direct and indirect recursive references, so that the preset is applied only once.
        if (_presets.Contains(name)) return null;
        if (_presets.Count == DepthMax)
        {
            return ImageUrlError.Create(
                UrlOptionCatalogue.Preset.Name, name, $"presets nested at most {DepthMax} deep");
        }
        _presets.Add(name);
        var refusal = IsQuery(options) ? ReadQuery(options, ref draft) : ReadAll(options, ref draft);
        _presets.RemoveAt(_presets.Count - 1);
        return refusal;
    }

    public static bool IsQuery(string options) =>
        options.AsSpan().IndexOfAny(':', '=') is var mark and >= 0 && options[mark] == '=';

    private static ImageUrlError? ReadQuery(string query, ref UrlDraft draft)
    {
        var parsing = TransformParser.Parse(query);
        if (!parsing.IsSuccess) return new(parsing.Error.Parameter, parsing.Error.Value, parsing.Error.Allowed);
        var transform = parsing.Value.Transform;
        if (transform.Watermark is { } mark)
        {
            // An image URL uploads no file, so its only image watermark is the server's or that of watermark_url.
            var others = transform.GetWatermarks().Skip(mark.Source == Watermark.Upload ? 1 : 0);
            if (others.FirstOrDefault(other => !other.IsText) is { } image)
                return new("watermark", image.Source, "text watermarks, and 'upload' only as the first watermark");
            draft.Watermark.SetPreset(mark);
        }
        TransformPreset.Apply(transform with { Watermark = null }, ref draft);
        draft.NamesPosition |= parsing.Value.NamesPosition;
        return null;
    }
}
