using Millrace.Urls;

namespace Millrace.Servers.Tests.Urls;

/// <summary>
/// The URLs that <see cref="PublishingTests"/> requests in addition to a dialect's own example. <c>{0}</c> stands for
/// the path of the source.
/// </summary>
internal sealed record DialectSamples
{
    private static readonly Dictionary<string, DialectSamples> ByName = new()
    {
        ["imgproxy"] = new()
        {
            Raw = "/unsafe/raw:1/plain/{0}",
            Revealing =
            [
                "/unsafe/sm:0/plain/{0}", "/unsafe/skp:jpg/plain/{0}", "/unsafe/skp:jpg/sm:0/plain/{0}",
                "/info/unsafe/exif:1/plain/{0}",
            ],
            Concealing =
            [
                "/unsafe/bl:20/plain/{0}", "/unsafe/bl:20/skp:jpg:svg/plain/{0}", "/unsafe/pix:60/plain/{0}@svg",
                "/unsafe/c:10:10:nowe/skp:jpg:svg/plain/{0}", "/unsafe/col:1:000000/skp:jpg:svg/plain/{0}",
            ],
            Unsupported = [("watermark", "/unsafe/wm:1/plain/{0}"), ("raw", "/unsafe/raw:1/bl:20/plain/{0}")],
        },
        ["thumbor"] = new()
        {
            Revealing = ["/unsafe/{0}", "/unsafe/meta/{0}"],
            Concealing = ["/unsafe/filters:blur(40)/{0}"],
            Unsupported = [("redact", "/unsafe/filters:redact()/{0}"), ("blur", "/unsafe/filters:blur(much)/{0}")],
        },
        ["cloudflare"] = new()
        {
            Revealing = ["/cdn-cgi/image/metadata=keep/{0}", "/cdn-cgi/image/format=json/{0}"],
            Concealing = ["/cdn-cgi/image/blur=40/{0}", "/cdn-cgi/image/trim.left=45,format=svg/{0}"],
            Unsupported = [("segment", "/cdn-cgi/image/segment=foreground/{0}")],
        },
        ["imagesharp"] = new()
        {
            Revealing = ["/{0}"],
            Concealing = ["/{0}?cc=0.75,0,0,0"],
            Unsupported = [("cc", "/{0}?cc=0.75,0")],
        },
        ["imgix"] = new()
        {
            Revealing = ["/{0}"],
            Concealing = ["/{0}?blur=100", "/{0}?mark=cover.png&mark-pad=0", "/{0}?rect=0,0,10,10"],
            Unsupported =
                [("txt", "/{0}?txt=Proof"), ("blend", "/{0}?blend=000"), ("mark", "/{0}?mark=/~text%3Ftxt%3DProof")],
        },
    };

    /// <summary>The URL that asks for the exact bytes of the source, or null if the dialect has none.</summary>
    public string? Raw { get; private init; }

    /// <summary>The URLs that ask for the file or its metadata.</summary>
    public string[] Revealing { get; private init; } = [];

    /// <summary>The URLs that hide the center of the image.</summary>
    public string[] Concealing { get; private init; } = [];

    /// <summary>The URLs that hide or mark the image with an option that cannot be applied.</summary>
    public (string Option, string Template)[] Unsupported { get; private init; } = [];

    public static DialectSamples For(IUrlDialect dialect) => ByName.GetValueOrDefault(dialect.Name) ?? new();
}
