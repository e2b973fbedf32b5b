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
            + "(1 - SSIM) / 2. For dssim, TARGET defaults to 0.02 and ERROR to 0.001. MIN and MAX default to 70 and "
            + "80, or to 60 and 65 for AVIF.", ReadAutoQuality,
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
        Create("webp_options", ["webpo"],
            "COMPRESSION:SMART_SUBSAMPLE:PRESET, where COMPRESSION is lossy, near_lossless or lossless; "
            + "SMART_SUBSAMPLE is 1 or 0; and PRESET is default, photo, picture, drawing, icon or text",
            "WebP compression mode. Default: lossy.",
            (ref d, ref a) => ReadWebpOptions(ref d.Choices, a.ReadNext()) && ReadWebpHints(ref d, ref a),
            "SMART_SUBSAMPLE and PRESET have no effect."),
        Create("avif_options", ["avifo"], "auto, on or off",
            "Chroma subsampling for AVIF output. auto (the default) enables subsampling below quality 90.",
            (ref d, ref a) => ReadAvifOptions(ref d.Choices, a.ReadNext())),
    ];

    private static bool ReadAutoQuality(ref UrlDraft draft, ref OptionArguments arguments)
    {
        if (!draft.AutoQuality.Read(ref arguments)) return false;
        draft.Transform = draft.Transform with { AutoQuality = draft.AutoQuality.Build() };
        return true;
    }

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
            "" => choices.Webp,
            "lossy" => WebpCompression.Lossy,
            "near_lossless" => WebpCompression.NearLossless,
            "lossless" => WebpCompression.Lossless,
            _ => null,
        };
        choices = choices with { Webp = read ?? choices.Webp };
        return read is not null;
    }

    private static bool ReadWebpHints(ref UrlDraft draft, ref OptionArguments arguments)
    {
        if (OptionArguments.IsTrue(arguments.ReadNext())) (draft.Ignored ??= []).Add("webpo::1");
        var preset = arguments.ReadNext();
        if (preset is "" or "default") return true;
        (draft.Ignored ??= []).Add($"webpo:::{preset}");
        return preset is "photo" or "picture" or "drawing" or "icon" or "text";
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
