using Millrace.Imaging.Formats;

namespace Millrace.Urls;

/// <summary>What a server, or a tenant, has settled about the URLs of its pictures.</summary>
public sealed record PictureUrlRules
{
    /// <summary>Nothing but the defaults.</summary>
    public static PictureUrlRules Default { get; } = new();

    /// <summary>What stands before the signature, for example <c>/images</c>; empty: nothing.</summary>
    public string PathPrefix { get; init; } = "";

    /// <summary>Options that hold for every URL, before all others, as they stand in a URL. Default empty.</summary>
    public string Defaults { get; init; } = "";

    /// <summary>
    /// Options by name, as they stand in a URL (<c>rs:fill:300:200/q:70</c>), or as a query string of the API
    /// (<c>width=300&amp;quality=70</c>). The one named <c>default</c> holds for every URL, before its own options.
    /// </summary>
    public IReadOnlyDictionary<string, string> Presets { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether URLs hold names of presets in place of options. Default false.</summary>
    public bool OnlyPresets { get; init; }

    /// <summary>Options that URLs may name, by any of their names; presets may name all. Empty: all.</summary>
    public IReadOnlySet<string> AllowedOptions { get; init; } = new HashSet<string>();

    /// <summary>
    /// Formats that an Accept header may choose where a URL names none, the best first. Default none.
    /// </summary>
    public IReadOnlyList<ImageFormat> AutoFormats { get; init; } = [];

    /// <summary>Formats that an Accept header may choose in place of the one that a URL names. Default none.</summary>
    public IReadOnlyList<ImageFormat> EnforcedFormats { get; init; } = [];

    /// <summary>Whether URLs may name limits of their source, which presets always may. Default false.</summary>
    public bool AllowsLimits { get; init; }

    /// <summary>What the opacity of each watermark is multiplied by, 0 to 1. Default 1.</summary>
    public double WatermarkOpacity { get; init; } = 1;

    /// <summary>Opens sources that URLs hold encrypted; null, the default: they may not.</summary>
    public SourceKey? SourceKey { get; init; }

    /// <summary>Put before a source that does not begin with it. Default empty.</summary>
    public string BaseUrl { get; init; } = "";

    /// <summary>Applied to each source in turn, before the base URL.</summary>
    public IReadOnlyList<SourceReplacement> Replacements { get; init; } = [];
}
