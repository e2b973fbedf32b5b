using System.Text.Json;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Fuzz;

/// <summary>The invariants of dialects whose results depend on the source. The unit tests use them too.</summary>
internal static class DialectInvariants
{
    /// <summary>Parses a target and resolves it for sources of several shapes. Throws if an invariant fails.</summary>
    public static void Check(IUrlDialect dialect, string target)
    {
        var signing = new SigningPolicy([new("key", "6b6579", "")], SignatureSize: 32) { AllowsUnsigned = true };
        var result = dialect.Parse(target, signing, new ImageUrlRules { BaseUrl = "local:///" });
        ImageHeader[] sources =
        [
            new(ImageFormat.Jpeg, 4_000, 3_000) { Shape = new(4_000, 3_000, Orientation: 6) },
            new(ImageFormat.Png, 1, 1), new(ImageFormat.Gif, 65_535, 2, Frames: 3), new(ImageFormat.Png, 3, 900_000),
        ];
        foreach (var source in sources)
        {
            if (result is ParsedImageUrl image) CheckImage(image.Url, source);
            if (result is ParsedInfoUrl info) JsonDocument.Parse(info.Url.Report!.Write(source, 1)).Dispose();
        }
    }

    // Workers receive a transform as text, so every resolved transform must be a valid API transform.
    private static void CheckImage(ImageUrl url, ImageHeader source)
    {
        var transform = url.ResolveTransform("image/webp", source);
        var parsed = TransformParser.Parse(transform.ToString());
        if (parsed.Value?.Transform != transform)
            throw new InvalidOperationException($"'{transform}' is not a valid API transform. {parsed.Error}");
        if (url.Source.Any(char.IsControl) || !url.Source.Contains("://", StringComparison.Ordinal))
            throw new InvalidOperationException($"'{url.Source}' is not a valid source URL.");
        if (url.Warnings.Any(code => !code.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-')))
            throw new InvalidOperationException("A warning is not safe to send in a header.");
    }
}
