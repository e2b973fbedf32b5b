using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests;

internal static class DialectTesting
{
    /// <summary>A fixed seed makes failures reproducible.</summary>
    public const string Seed = "0N0XIzNsQ0O2";

    public static SigningPolicy Unsigned { get; } = new([], 32) { AllowsUnsigned = true };

    public static ImageUrlRules Local { get; } = new() { BaseUrl = "local:///" };

    public static Gen<T> Pick<T>(params T[] choices) => Gen.Int[0, choices.Length - 1].Select(at => choices[at]);

    /// <summary>Replaces each <c>#</c> in the generated text with a small, a boundary or an oversized number.</summary>
    public static Gen<string> FillNumbers(Gen<string> templates) => templates.SelectMany(template =>
        Gen.OneOf(Gen.Int[0, 3], Gen.Int[0, 100], Gen.Int[0, 5_000], Pick(10_000, 65_535, int.MaxValue))
            .Array[template.Count('#') + 1]
            .Select(numbers => string.Concat(template.Split('#').Select(
                (part, index) => index == 0 ? part : numbers[index] + part))));

    public static ImageUrl ReadImage(this IUrlDialect dialect, string target, ImageUrlRules? rules = null) =>
        Assert.IsType<ParsedImageUrl>(dialect.Parse(target, Unsigned, rules ?? Local)).Url;

    /// <summary>Parses a URL and enforces the mount's policy.</summary>
    public static UrlParseResult Parse(
        this DialectMount mount, string target, SigningPolicy signing, ImageUrlRules rules) =>
        new MountPolicy(mount, rules, signing, isOpen: true).Parse(target);

    public static Transform ResolveFor(this ImageUrl url, int width, int height) =>
        url.ResolveTransform(accept: null, new ImageHeader(ImageFormat.Jpeg, width, height));

    /// <summary>Returns the size of the image that the kernel produces.</summary>
    public static (int Width, int Height) GetSize(this ImageUrl url, int width, int height)
    {
        var size = Geometry.GetResultSize(url.ResolveFor(width, height), width, height);
        return (size.Width, size.Height);
    }
}
