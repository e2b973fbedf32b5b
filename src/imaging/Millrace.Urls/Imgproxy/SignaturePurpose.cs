using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Decides whether a path was signed for an image or for its description. imgproxy's signature does not cover the
/// <c>/info</c> prefix, so the options must tell.
/// </summary>
internal static class SignaturePurpose
{
    /// <summary>Returns whether a path is a valid info URL that selects a part of the description.</summary>
    public static bool IsInfo(SignedPath path, ImageUrlRules rules)
    {
        var selectsPart = false;
        var text = path.TrimSlashes().Path.AsSpan(1);
        foreach (var range in text.Split('/'))
        {
            var segment = text[range];
            var colon = segment.IndexOf(':');
            if (colon < 0) break;
            if (InfoOptions.Find(segment[..colon]) is not { } forInfo) return false;
            var forImage = UrlOptionCatalogue.Find(segment[..colon]);

            // Options such as cachebuster and page mean the same in both kinds of URL.
            if (ReferenceEquals(forInfo, forImage) || forInfo.Name == "page") continue;

            // An info URL reads any other value as false, so it would also accept f:webp and s:300.
            if (forImage is not null && !AreSwitches(segment[(colon + 1)..])) return false;
            selectsPart = true;
        }
        return selectsPart && InfoUrlReader.Read(path, rules).IsSuccess;
    }

    public static ImageUrlError NotForInfo(SignedPath path) => ImageUrlError.Create(
        "info", path.Path, "a signed path with an info option, such as size:1, because this one also signs an image");

    public static ImageUrlError NotForImage(SignedPath path) => ImageUrlError.Create(
        "info", path.Path, "/info before this signature, or sign a path with an image option, such as w:300");

    private static bool AreSwitches(ReadOnlySpan<char> arguments)
    {
        foreach (var range in arguments.Split(':'))
        {
            var value = arguments[range];
            if (!OptionArguments.IsTrue(value) && value is not ("0" or "f" or "false")) return false;
        }
        return true;
    }
}
