using System.Collections.Frozen;
using System.Diagnostics;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The catalogue of transform parameters. The parser, error messages, canonical text, OpenAPI document and command-line
/// options all use this catalogue, so a new parameter is defined only here.
/// </summary>
public static partial class TransformParameters
{
    internal const string WatermarkName = "watermark";

    private static readonly ParameterChoice<(Fit Fit, bool ScaleDown)> Fits = new(
        ("inside", (Fit.Inside, false)), ("cover", (Fit.Cover, false)), ("contain", (Fit.Contain, false)),
        ("fill", (Fit.Fill, false)), ("stretch", (Fit.Stretch, false)), ("cover-down", (Fit.CoverDown, false)),
        ("auto", (Fit.Auto, false)), ("outside", (Fit.Outside, false)), ("scale-down", (Fit.Inside, true)));

    private static readonly ParameterChoice<Flip> Flips = new(
        ("none", Flip.None), ("horizontal", Flip.Horizontal), ("vertical", Flip.Vertical), ("both", Flip.Both));

    private static readonly ParameterChoice<Centering> Centerings = new(
        ("exact", Centering.Exact), ("imgproxy", Centering.Imgproxy));

    private static readonly ParameterChoice<Interpolation> Resamplings = new(
        ("lanczos3", Interpolation.Lanczos3), ("lanczos2", Interpolation.Lanczos2), ("cubic", Interpolation.Cubic),
        ("linear", Interpolation.Linear), ("nearest", Interpolation.Nearest));

    private static readonly ParameterChoice<Subsampling> Subsamplings = new(
        ("auto", Subsampling.Auto), ("on", Subsampling.On), ("off", Subsampling.Off));

    private static readonly ParameterChoice<bool> Depths = new(("8", false), ("keep", true));

    private static readonly ParameterChoice<bool> DynamicRanges = new(("sdr", false), ("keep", true));

    private static readonly ParameterChoice<int> ColorCounts = new(("2", 2), ("4", 4), ("16", 16), ("256", 256));

    private static readonly ParameterChoice<Axes> AxisChoices = new(
        ("none", Axes.None), ("horizontal", Axes.Horizontal), ("vertical", Axes.Vertical),
        ("both", Axes.Both));

    private static readonly ParameterChoice<OutputFormat> Formats = new(
    [
        .. ImageFormats.ResultFormats.Select(format => (format.Name(), (OutputFormat)format)),
        ("auto", OutputFormat.Auto),
        .. from format in ImageFormats.ResultFormats
           where format.Info().Alias is not null
           select (format.Info().Alias!, (OutputFormat)format),
    ]);

    private static readonly ParameterChoice<MetadataPolicy> Metadata = new(
        ("strip", MetadataPolicy.Strip), ("copyright", MetadataPolicy.Copyright), ("keep", MetadataPolicy.Keep));

    private static readonly ParameterChoice<ColorPolicy> Colors = new(
        ("srgb", ColorPolicy.Srgb), ("keep", ColorPolicy.Keep));

    private static readonly ParameterChoice<PaletteUse> Palettes = new(
        ("auto", PaletteUse.Auto), ("true", PaletteUse.Always), ("false", PaletteUse.Never),
        ("source", PaletteUse.Source));

    private static readonly ParameterChoice<bool> Damages = new(("refuse", false), ("keep", true));

    private static readonly ParameterChoice<bool> Animations = new(("keep", false), ("first", true));

    /// <summary>All parameters, in the order in which they appear in the canonical text.</summary>
    public static IReadOnlyList<TransformParameter> All { get; } =
    [
        .. CreateSizeParameters(), .. CreateSourceParameters(), .. CreateGeometryParameters(),
        .. CreateTrimParameters(),
        .. CreateCanvasParameters(), .. CreateEffectParameters(), .. CreateFilterParameters(),
        .. CreateToneParameters(), .. CreateTintParameters(), .. CreateWatermarkParameters(),
        .. CreateWatermarkLayoutParameters(), .. CreateOutputParameters(), .. CreateEncoderParameters(),
    ];

    /// <summary><see cref="All"/>, followed by the numbered parameters of the second and later watermarks.</summary>
    public static IReadOnlyList<TransformParameter> Accepted { get; } =
    [
        .. All,
        .. from index in Enumerable.Range(1, Watermark.CountMax - 1)
           from parameter in All
           where parameter.Name.StartsWith(WatermarkName, StringComparison.Ordinal)
           select ForWatermark(parameter, index),
    ];

    private static readonly FrozenDictionary<string, TransformParameter> ByName =
        Accepted.ToFrozenDictionary(p => p.Name, StringComparer.Ordinal);

    /// <summary>Finds a parameter by its case-sensitive name. Returns null if the name is unknown.</summary>
    public static TransformParameter? Find(string name) => ByName.GetValueOrDefault(name);

    /// <summary>
    /// Returns a transform with every non-default parameter of <paramref name="overrides"/> applied. The result is
    /// not normalized.
    /// </summary>
    /// <param name="overrides">A canonical transform without a watermark.</param>
    internal static Transform Overlay(Transform transform, Transform overrides)
    {
        if (ReferenceEquals(transform, Transform.None)) return overrides;
        var draft = TransformDraft.Empty with { Transform = transform };
        foreach (var parameter in All)
        {
            if (parameter.Write(overrides) is not { } value) continue;
            draft = parameter.Read(draft, value)
                ?? throw new UnreachableException($"The canonical value {parameter.Name}={value} cannot be parsed.");
        }
        return draft.Transform;
    }

    /// <summary>Replaces "watermark" in a text with the name of the watermark at a zero-based index.</summary>
    internal static string Number(string text, int index) => index == 0
        ? text
        : text.Replace(WatermarkName, WatermarkName + TransformSerializer.Number(index + 1), StringComparison.Ordinal);

    private static TransformParameter ForWatermark(TransformParameter first, int index) => first with
    {
        Name = Number(first.Name, index),
        Read = (draft, text) => first.Read(draft.SwapWatermark(index), text)?.SwapWatermark(index),
        Write = transform => first.Write(new() { Watermark = transform.GetWatermarks().ElementAtOrDefault(index) }),
    };

    private static string DescribeDefaultsByFormat(Func<EncoderCapabilities, int?> ability) =>
        string.Join(", ", ImageFormats.OutputFormats
            .Where(format => ability(format.Encoder()) is not null)
            .Select(format => $"{format.Name()} {ability(format.Encoder())}"));

    private static TransformParameter Create<T>(
        string name, ParameterValue<T> value, string description, string fallback, string example,
        Func<TransformDraft, T, TransformDraft> set, Func<Transform, string?> write) =>
        new(name, value.Allowed, value.Choices, description, fallback, example)
        {
            Range = value.Range,
            Read = (draft, text) => value.Read(text, out var read) ? set(draft, read) : null,
            Write = write,
        };

    private static Func<TransformDraft, T, TransformDraft> Set<T>(Func<Transform, T, Transform> set) =>
        (draft, value) => draft with { Transform = set(draft.Transform, value) };

    private static Func<TransformDraft, T, TransformDraft> SetTone<T>(Func<Tones, T, Tones> set) =>
        Set<T>((transform, value) => transform with { Tones = set(transform.Tones ?? Tones.None, value) });

    private static Func<TransformDraft, T, TransformDraft> SetJpeg<T>(Func<JpegDetails, T, JpegDetails> set) =>
        Set<T>((transform, value) => transform with { Jpeg = set(transform.Jpeg ?? JpegDetails.None, value) });

    private static Func<TransformDraft, T, TransformDraft> SetWatermark<T>(Func<Watermark, T, Watermark> set) =>
        (draft, value) => draft with { Watermarks = draft.Watermarks.SetItem(0, set(draft.Watermark, value)) };
}
