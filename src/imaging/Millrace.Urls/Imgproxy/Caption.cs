using System.Globalization;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>The <c>caption</c> option: a wrapped plain text, which is drawn after the URL's watermark.</summary>
internal static class Caption
{
    public const string Name = "caption";

    public const string Arguments =
        "TEXT:WIDTH:SIZE:COLOR:POSITION:X:Y, where TEXT is plain text of up to 250 characters in URL-safe Base64 (& "
        + "and < count as 5); WIDTH is in pixels, or a fraction of the image width if less than 1; SIZE is from 1 to "
        + "900 pixels; COLOR has 3 or 6 hex digits; and POSITION, X and Y are as in watermark, without re and ch";

    private const int SizeMax = 900;
    private const int PangoUnitsPerPixel = 1_024;

    public static bool Read(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var encoded = arguments.ReadNext();
        draft.Caption = null;
        if ((encoded.IsEmpty ? "" : SourceDecoder.FromBase64(encoded)) is not { } text) return false;
        var (width, size, position) = (0.9, 48, Gravity.Center);
        Color? color = null;
        if (!arguments.ReadNumber(ref width, 0.01, Transform.SideMax)) return false;
        if (!arguments.ReadInteger(ref size, 1, SizeMax)) return false;
        if (!OptionArguments.TryParseHexColor(arguments.ReadNext(), ref color)) return false;
        if (!arguments.ReadGravity(ref position, takesSmart: false)) return false;
        if (text.All(IsInvisible)) return true;
        var markup = ToMarkup(text, size, color ?? default);
        draft.Caption = new(Watermark.Text + markup) { Wrap = OptionArguments.ToOffset(width), Gravity = position };
        return WatermarkValues.IsDrawable(markup);
    }

    /// <summary>Returns a list of watermarks that ends with the caption, if there is one.</summary>
    public static Watermark? Append(Watermark? marks, Watermark? caption)
    {
        if (marks is null) return caption;
        return caption is null ? marks : marks with { Next = Append(marks.Next, caption) };
    }

    /// <summary>Returns an error if a preset has left no room for the caption.</summary>
    public static ImageUrlError? CheckCount(in UrlDraft draft, Transform transform)
    {
        if (draft.Caption is null || transform.GetWatermarks().Count() <= Watermark.CountMax) return null;
        return ImageUrlError.Create(Name, "", $"at most {Watermark.CountMax} watermarks, including the caption");
    }

    private static bool IsInvisible(char letter) =>
        char.IsWhiteSpace(letter)
        || char.GetUnicodeCategory(letter) is UnicodeCategory.Control or UnicodeCategory.Format;

    private static char ReplaceControl(char letter) => char.IsControl(letter) && letter != '\n' ? ' ' : letter;

    private static string ToMarkup(string text, int size, Color color)
    {
        var escaped = string.Concat(text.ReplaceLineEndings("\n").Select(ReplaceControl))
            .Replace("&", "&amp;", StringComparison.Ordinal)
            .Replace("<", "&#60;", StringComparison.Ordinal);
        var hex = Convert.ToHexStringLower([color.Red, color.Green, color.Blue]);
        return FormattableString.Invariant($"<span size='{size * PangoUnitsPerPixel}' color='#{hex}'>{escaped}</span>");
    }
}
