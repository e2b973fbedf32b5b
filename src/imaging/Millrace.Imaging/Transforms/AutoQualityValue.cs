namespace Millrace.Imaging.Transforms;

/// <summary>
/// Parses and formats the auto-quality value: up to five comma-separated fields, of which the trailing fields are
/// optional.
/// </summary>
internal static class AutoQualityValue
{
    private const string Dssim = "dssim";
    private const string Size = "size";
    private const int PartsMax = 5;

    private static readonly ParameterValue<decimal> Targets = TransformValues.TenThousandths(0.0001m, 0.5m);
    private static readonly ParameterValue<decimal> Errors = TransformValues.TenThousandths(0, 0.5m);
    private static readonly ParameterValue<int> Bytes = TransformValues.Integer(1, TransformValues.IntegerMax);
    private static readonly ParameterValue<int> Qualities = TransformValues.Integer(1, 100);

    public static ParameterValue<AutoQuality> Value { get; } = new(
        $"'{Size},BYTES,MIN,MAX' for a target file size, or '{Dssim},TARGET,MIN,MAX,ERROR' for a target visual "
        + "difference (0.0001 to 0.5); the quality bounds MIN and MAX (1 to 100) and the tolerance ERROR are "
        + "optional", Read);

    public static string? Format(AutoQuality? value)
    {
        if (value is null) return null;
        var isSize = value.Measure == QualityMeasure.Size;
        var error = value.Error == AutoQuality.ErrorDefault ? null : TransformSerializer.Factor(value.Error);
        string?[] parts =
        [
            isSize ? Size : Dssim, TransformSerializer.Factor(value.Target), TransformSerializer.Number(value.Min),
            TransformSerializer.Number(value.Max), error,
        ];
        return string.Join(',', parts).TrimEnd(',');
    }

    private static bool Read(string text, out AutoQuality value)
    {
        value = null!;
        var parts = text.Split(',');
        var isSize = parts[0] == Size;
        if (!HasValidFields(parts, isSize)) return false;
        if (!ReadTarget(parts[1], isSize, out var target)) return false;
        if (!ReadQuality(parts, 2, out var min) || !ReadQuality(parts, 3, out var max) || min > max) return false;
        var error = AutoQuality.ErrorDefault;
        if (parts.Length == PartsMax && !Errors.Read(parts[^1], out error)) return false;
        value = new AutoQuality(isSize ? QualityMeasure.Size : QualityMeasure.Dssim, target, min, max, error);
        return true;
    }

    private static bool HasValidFields(string[] parts, bool isSize)
    {
        if (!isSize && parts[0] != Dssim) return false;
        var countMax = isSize ? PartsMax - 1 : PartsMax;
        return parts.Length >= 2 && parts.Length <= countMax && parts[^1].Length > 0;
    }

    private static bool ReadTarget(string text, bool isSize, out decimal target)
    {
        if (!isSize) return Targets.Read(text, out target);
        var read = Bytes.Read(text, out var bytes);
        target = bytes;
        return read;
    }

    private static bool ReadQuality(string[] parts, int at, out int? quality)
    {
        quality = null;
        if (at >= parts.Length || parts[at].Length == 0) return true;
        var read = Qualities.Read(parts[at], out var number);
        quality = number;
        return read;
    }
}
