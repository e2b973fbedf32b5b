using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.UrlOption;

namespace Millrace.Urls.Imgproxy;

public static partial class UrlOptionCatalogue
{
    private static UrlOption[] CreateEncoderOptions() =>
    [
        Create("autoquality", ["aq"],
            "METHOD:TARGET:MIN:MAX:ERROR, where METHOD is none, size or dssim; TARGET is a size in bytes or a DSSIM "
            + "value (0.0001 to 0.5); MIN and MAX are quality levels (1 to 100); and ERROR is the allowed deviation "
            + "from the DSSIM target",
            "Selects the quality automatically to reach a target file size or a target DSSIM, calculated as "
            + "(1 - SSIM) / 2. For dssim, TARGET defaults to 0.02 and ERROR to 0.001.", ReadAutoQuality,
            "The ml method is not supported because it requires a machine learning model."),
        Create("jpeg_options", ["jpgo"],
            "PROGRESSIVE:NO_SUBSAMPLE:TRELLIS_QUANT:OVERSHOOT_DERINGING:OPTIMIZE_SCANS:QUANT_TABLE, where QUANT_TABLE "
            + "is an integer from 0 to 8 and the other arguments are 1 or 0",
            "JPEG encoder options: progressive encoding, disabled chroma subsampling, trellis quantization, overshoot "
            + "deringing, scan optimization and the quantization table. Each defaults to 0.", ReadJpegOptions),
        Create("png_options", ["pngo"],
            "INTERLACED:QUANTIZE:COLORS, where INTERLACED and QUANTIZE are 1 or 0, and COLORS is an integer "
            + "from 2 to 256",
            "PNG encoder options. QUANTIZE converts the image to a palette. COLORS is rounded up to 2, 4, 16 or 256. "
            + "Default: 0:0:256.", ReadPngOptions),
        Create("webp_options", ["webpo"], "lossy, near_lossless or lossless", "WebP compression mode. Default: lossy.",
            (ref d, ref a) => ReadWebpOptions(ref d.Choices, a.ReadNext())),
        Create("avif_options", ["avifo"], "auto, on or off",
            "Chroma subsampling for AVIF output. auto (the default) enables subsampling below quality 90.",
            (ref d, ref a) => ReadAvifOptions(ref d.Choices, a.ReadNext())),
    ];

    private static bool ReadAutoQuality(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var method = arguments.ReadNext();
        var isSize = method is "size";
        if (method is not ("none" or "size" or "dssim" or "")) return false;
        var (target, least, most) = isSize ? (0.0, 1.0, (double)TransformValues.IntegerMax) : (0.02, 0.0001, 0.5);
        var (min, max, error) = (0, 0, (double)AutoQuality.ErrorDefault);
        var read = arguments.ReadNumber(ref target, least, most) && arguments.ReadInteger(ref min, 0, 100)
            && arguments.ReadInteger(ref max, 0, 100) && arguments.ReadNumber(ref error, 0, most);
        var quality = method is "none" ? null : CreateAutoQuality(isSize, (decimal)target, min, max, (decimal)error);
        draft.Transform = draft.Transform with { AutoQuality = quality };
        return read && target > 0 && AreInOrder(min, max);
    }

    private static AutoQuality CreateAutoQuality(bool isSize, decimal target, int min, int max, decimal error)
    {
        var (least, most) = (min == 0 ? default(int?) : min, max == 0 ? default(int?) : max);
        return isSize
            ? new AutoQuality(QualityMeasure.Size, decimal.Round(target), least, most, AutoQuality.ErrorDefault)
            : new AutoQuality(QualityMeasure.Dssim, decimal.Round(target, 4), least, most, decimal.Round(error, 4));
    }

    // A value of 0 means that the bound is not set.
    private static bool AreInOrder(int min, int max) => min == 0 || max == 0 || min <= max;

    private static bool ReadJpegOptions(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var details = draft.Transform.Jpeg ?? JpegDetails.None;
        var isProgressive = draft.Choices.ProgressiveJpeg;
        var isWhole = draft.Choices.JpegSubsampling == Subsampling.Off;
        var (trellis, deringing) = (details.Trellis, details.Deringing);
        var (scans, table) = (details.OptimizeScans, details.QuantTable);
        var read = arguments.ReadBoolean(ref isProgressive) && arguments.ReadBoolean(ref isWhole)
            && arguments.ReadBoolean(ref trellis) && arguments.ReadBoolean(ref deringing)
            && arguments.ReadBoolean(ref scans) && arguments.ReadInteger(ref table, 0, 8);
        draft.Choices = draft.Choices with
        {
            ProgressiveJpeg = isProgressive,
            JpegSubsampling = isWhole ? Subsampling.Off : Subsampling.Auto,
        };
        details = details with { Trellis = trellis, Deringing = deringing, OptimizeScans = scans, QuantTable = table };
        draft.Transform = draft.Transform with { Jpeg = details };
        return read;
    }

    private static bool ReadPngOptions(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var isInterlaced = draft.Choices.InterlacedPng;
        var (isQuantised, colors) = (draft.Transform.Colors is not null, draft.Transform.Colors ?? 256);
        var read = arguments.ReadBoolean(ref isInterlaced) && arguments.ReadBoolean(ref isQuantised)
            && arguments.ReadInteger(ref colors, 2, 256);
        draft.Choices = draft.Choices with { InterlacedPng = isInterlaced };
        // PNG palette indexes have 1, 2, 4 or 8 bits, so round up to the next matching palette size.
        colors = colors switch { 2 => 2, <= 4 => 4, <= 16 => 16, _ => 256 };
        draft.Transform = draft.Transform with { Colors = isQuantised ? colors : null };
        return read;
    }

    private static bool ReadWebpOptions(ref FormatChoices choices, ReadOnlySpan<char> name)
    {
        WebpCompression? read = name switch
        {
            "lossy" => WebpCompression.Lossy,
            "near_lossless" => WebpCompression.NearLossless,
            "lossless" => WebpCompression.Lossless,
            _ => null,
        };
        choices = choices with { Webp = read ?? choices.Webp };
        return read is not null;
    }

    private static bool ReadAvifOptions(ref FormatChoices choices, ReadOnlySpan<char> name)
    {
        Subsampling? read = name switch
        {
            "auto" => Subsampling.Auto,
            "on" => Subsampling.On,
            "off" => Subsampling.Off,
            _ => null,
        };
        choices = choices with { AvifSubsampling = read ?? choices.AvifSubsampling };
        return read is not null;
    }
}
