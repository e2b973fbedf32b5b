using Millrace.Urls.Cloudflare;
using Millrace.Urls.ImageSharp;
using Millrace.Urls.Imgix;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.NextJs;
using Millrace.Urls.Thumbor;

namespace Millrace.Urls.Mounting;

/// <summary>The dialects that settings, tenants and commands can select by name.</summary>
public static class UrlDialects
{
    /// <summary>The dialect that is served if none is selected.</summary>
    public static IUrlDialect Default { get; } = new ImgproxyDialect();

    public static IReadOnlyList<IUrlDialect> All { get; } =
    [
        Default,
        new ThumborDialect(),
        new CloudflareDialect(),
        new NextJsDialect(),
        new ImageSharpDialect(),
        new ImgixDialect(),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. All.Select(dialect => dialect.Name)];

    /// <summary>Returns the dialect with the given name, or null if there is none.</summary>
    public static IUrlDialect? Find(string name) => All.FirstOrDefault(dialect => dialect.Name == name);
}
