namespace Millrace.Urls.Imgproxy;

/// <summary>
/// The catalogue of image URL options, including the imgproxy options that Millrace does not support. The parser, error
/// messages and documentation all use this catalogue, so a new option is defined only here.
/// </summary>
public static partial class UrlOptionCatalogue
{
    /// <summary>
    /// The <c>preset</c> option. <see cref="OptionReader"/> handles it separately because it needs the URL rules.
    /// </summary>
    internal static readonly UrlOption Preset = new("preset", ["pr"], "a colon-separated list of preset names",
        "Applies the options of the named presets, in order.")
    {
        Read = (ref _, ref _) => true,
    };

    /// <summary>All options, in documentation order.</summary>
    public static IReadOnlyList<UrlOption> All { get; } =
        [
            .. CreateSizeOptions(), .. CreateGeometryOptions(), .. CreateEffectOptions(), .. CreateFilterOptions(),
            .. CreateColorOptions(), .. CreateWatermarkOptions(), .. CreateOutputOptions(), .. CreateEncoderOptions(),
            .. CreateResponseOptions(), .. CreateLimitOptions(), Preset, .. CreateUnsupportedOptions(),
        ];

    internal static readonly OptionLookup Catalogue = new(All);

    /// <summary>
    /// Finds an option by its case-sensitive long or short name. Returns null if the name is unknown.
    /// </summary>
    public static UrlOption? Find(ReadOnlySpan<char> name) => Catalogue.Find(name);
}
