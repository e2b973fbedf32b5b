using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.PictureOption;

namespace Millrace.Urls.Imgproxy;

public static partial class PictureOptions
{
    private static PictureOption[] Encoders() =>
    [
        Of("autoquality", ["aq"], "METHOD:TARGET:MIN:MAX:ERROR, none, size or dssim, the bytes or (1 - SSIM) / 2 aimed "
            + "at, two qualities from 1 to 100, and how near is near enough",
            "Chooses the quality by the result.", Quality, "No ml, which needs a trained model."),
        Of("jpeg_options", ["jpgo"], "PROGRESSIVE:NO_SUBSAMPLE:TRELLIS_QUANT:OVERSHOOT_DERINGING:OPTIMIZE_SCANS:"
            + "QUANT_TABLE, five times 1 or 0, and a whole number from 0 to 8", "How a JPEG is encoded.", Jpeg),
        Of("png_options", ["pngo"], "INTERLACED:QUANTIZE:COLORS, 1 or 0, 1 or 0, and a whole number from 2 to 256",
            "How a PNG is encoded: quantised, it has a palette of 2, 4, 16 or 256 colours.", Png),
        Of("webp_options", ["webpo"], "lossy, near_lossless or lossless", "How a WebP is encoded.",
            (ref d, ref a) => Webp(ref d.Choices, a.Take())),
        Of("avif_options", ["avifo"], "auto, on or off", "Whether an AVIF stores colours at half the sides.",
            (ref d, ref a) => Avif(ref d.Choices, a.Take())),
    ];

    private static bool Quality(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var method = arguments.Take();
        var isSize = method is "size";
        if (method is not ("none" or "size" or "dssim" or "")) return false;
        var (target, least, most) = isSize ? (0.0, 1.0, (double)TransformValues.WholeMax) : (0.02, 0.0001, 0.5);
        var (min, max, error) = (0, 0, (double)AutoQuality.ErrorDefault);
        var read = arguments.Number(ref target, least, most) && arguments.Whole(ref min, 0, 100)
            && arguments.Whole(ref max, 0, 100) && arguments.Number(ref error, 0, most);
        draft.AutoQuality = method is "none" ? null : Chosen(isSize, (decimal)target, min, max, (decimal)error);
        return read && target > 0 && AreInOrder(min, max);
    }

    private static AutoQuality Chosen(bool isSize, decimal target, int min, int max, decimal error)
    {
        var (least, most) = (min == 0 ? default(int?) : min, max == 0 ? default(int?) : max);
        return isSize
            ? new AutoQuality(QualityMeasure.Size, decimal.Round(target), least, most, AutoQuality.ErrorDefault)
            : new AutoQuality(QualityMeasure.Dssim, decimal.Round(target, 4), least, most, decimal.Round(error, 4));
    }

    // 0 stands for none.
    private static bool AreInOrder(int min, int max) => min == 0 || max == 0 || min <= max;

    private static bool Jpeg(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var details = draft.Jpeg ?? JpegDetails.None;
        var isProgressive = draft.Choices.ProgressiveJpeg;
        var isWhole = draft.Choices.JpegSubsampling == Subsampling.Off;
        var (trellis, deringing) = (details.Trellis, details.Deringing);
        var (scans, table) = (details.OptimizeScans, details.QuantTable);
        var read = arguments.Switch(ref isProgressive) && arguments.Switch(ref isWhole)
            && arguments.Switch(ref trellis) && arguments.Switch(ref deringing) && arguments.Switch(ref scans)
            && arguments.Whole(ref table, 0, 8);
        draft.Choices = draft.Choices with
        {
            ProgressiveJpeg = isProgressive,
            JpegSubsampling = isWhole ? Subsampling.Off : Subsampling.Auto,
        };
        draft.Jpeg = new JpegDetails
        {
            Trellis = trellis,
            Deringing = deringing,
            OptimizeScans = scans,
            QuantTable = table,
        };
        return read;
    }

    private static bool Png(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var isInterlaced = draft.Choices.InterlacedPng;
        var (isQuantised, colors) = (draft.Colors > 0, draft.Colors == 0 ? 256 : draft.Colors);
        var read = arguments.Switch(ref isInterlaced) && arguments.Switch(ref isQuantised)
            && arguments.Whole(ref colors, 2, 256);
        draft.Choices = draft.Choices with { InterlacedPng = isInterlaced };
        // As many as whole bits of an index hold.
        draft.Colors = !isQuantised ? 0 : colors switch { 2 => 2, <= 4 => 4, <= 16 => 16, _ => 256 };
        return read;
    }

    private static bool Webp(ref FormatChoices choices, ReadOnlySpan<char> name)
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

    private static bool Avif(ref FormatChoices choices, ReadOnlySpan<char> name)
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
