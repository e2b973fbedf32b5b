using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Additional candidate output formats. The image is encoded in each format and the smallest result is returned.
/// </summary>
public readonly record struct FormatSet
{
    private readonly int _bits;

    private FormatSet(int bits) => _bits = bits;

    public bool IsEmpty => _bits == 0;

    public IEnumerable<ImageFormat> Formats => ImageFormats.OutputFormats.Where(Contains);

    internal static ParameterValue<FormatSet> Value { get; } =
        new("a comma-separated list of jpeg, png, webp and avif", Read);

    public static FormatSet From(IEnumerable<ImageFormat> formats)
    {
        var set = default(FormatSet);
        foreach (var format in formats) set = set.With(format);
        return set;
    }

    public bool Contains(ImageFormat format) => (_bits & (1 << (int)format)) != 0;

    public FormatSet With(ImageFormat format) => new(_bits | (1 << (int)format));

    public FormatSet Without(ImageFormat format) => new(_bits & ~(1 << (int)format));

    public override string ToString() => string.Join(',', Formats.Select(ImageFormats.Name));

    private static bool Read(string text, out FormatSet value)
    {
        value = default;
        foreach (var name in text.Split(','))
        {
            if (ImageFormats.Parse(name) is not { } format || !format.Info().IsCandidate) return false;
            value = value.With(format);
        }
        return true;
    }
}
