namespace Millrace.Urls.Imgproxy;

/// <summary>
/// The catalogue of image URL options, including the imgproxy options that Millrace does not support. The parser, error
/// messages and documentation all use this catalogue, so a new option is defined only here.
/// </summary>
public static partial class PictureOptions
{
    /// <summary>
    /// The <c>preset</c> option. <see cref="OptionReader"/> handles it separately because it needs the URL rules.
    /// </summary>
    internal static readonly PictureOption Preset = new("preset", ["pr"], "a colon-separated list of preset names",
        "Applies the options of the named presets, in order.")
    {
        Read = (ref _, ref _) => true,
    };

    /// <summary>All options, in documentation order.</summary>
    public static IReadOnlyList<PictureOption> All { get; } =
        [
            .. Size(), .. Shape(), .. Look(), .. Filters(), .. Tone(), .. Marks(), .. Encoding(), .. Encoders(),
            .. Answer(), .. Limits(), Preset, .. NotServed(),
        ];

    internal static readonly OptionCatalogue Catalogue = new(All);

    /// <summary>
    /// Finds an option by its case-sensitive long or short name. Returns null if the name is unknown.
    /// </summary>
    public static PictureOption? Find(ReadOnlySpan<char> name) => Catalogue.Find(name);
}
