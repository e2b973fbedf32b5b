namespace Millrace.Urls.Imgproxy;

/// <summary>
/// The catalogue of every option that URLs may hold or that imgproxy knows: parser, refusals and documentation read it,
/// so that an option is added here and nowhere else.
/// </summary>
public static partial class PictureOptions
{
    /// <summary>The option that names presets: it alone needs the rules.</summary>
    internal static readonly PictureOption Preset = new("preset", ["pr"], "names of presets, with colons between them",
        "Takes over the options of presets, in their order.")
    {
        Read = (ref _, ref _) => true,
    };

    /// <summary>Every option, in the order of the documentation.</summary>
    public static IReadOnlyList<PictureOption> All { get; } =
        [
            .. Size(), .. Shape(), .. Look(), .. Filters(), .. Tone(), .. Marks(), .. Encoding(), .. Encoders(),
            .. Answer(), .. Limits(), Preset, .. NotServed(),
        ];

    internal static readonly OptionCatalogue Catalogue = new(All);

    /// <summary>The option of a long or short name, which is case-sensitive; null: there is none.</summary>
    public static PictureOption? Find(ReadOnlySpan<char> name) => Catalogue.Find(name);
}
