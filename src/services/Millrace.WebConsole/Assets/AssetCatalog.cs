using System.Collections.Concurrent;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Millrace.WebConsole.Assets;

/// <summary>Serves the embedded scripts, styles and icons, and the generated theme. Thread-safe.</summary>
internal sealed class AssetCatalog(IServiceProvider services)
{
    private const string ResourcePrefix = "assets/";
    private const string ThemeName = "theme.css";

    private static readonly string[] Names =
    [
        ThemeName,
        .. typeof(AssetCatalog).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(ResourcePrefix, StringComparison.Ordinal))
            .Select(name => name[ResourcePrefix.Length..]).Order(StringComparer.Ordinal),
    ];

    private readonly ConcurrentDictionary<string, Task<Asset>> _assets = new(StringComparer.Ordinal);

    /// <summary>All stylesheets, from the most general to those of single pages.</summary>
    public static IReadOnlyList<string> Stylesheets { get; } =
    [
        .. new[] { "MudBlazor.min.css", ThemeName, "shell.css", "widgets.css" }
            .Union(Names.Where(name => Path.GetExtension(name) == ".css")),
    ];

    public async Task ServeAsync(HttpContext context)
    {
        if (context.Request.RouteValues["name"] is not string name || !Names.Contains(name))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }
        var asset = await _assets.GetOrAdd(name, LoadAsync);
        var headers = context.Response.Headers;
        (headers.CacheControl, headers.Vary) = ("no-cache", HeaderNames.AcceptEncoding);
        var isCompressed = context.Request.GetTypedHeaders().AcceptEncoding
            .Any(encoding => encoding.Value == "gzip" && encoding.Quality != 0);
        if (isCompressed) headers.ContentEncoding = "gzip";
        await Results.Bytes(isCompressed ? asset.Compressed : asset.Plain, GetMediaType(name), entityTag: asset.Tag)
            .ExecuteAsync(context);
    }

    private static string GetMediaType(string name) => Path.GetExtension(name) switch
    {
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".jpg" => "image/jpeg",
        _ => "image/svg+xml",
    };

    private async Task<Asset> LoadAsync(string name)
    {
        var plain = name == ThemeName
            ? Encoding.UTF8.GetBytes(await ConsoleTheme.CreateStylesheetAsync(services))
            : ReadResource(name);
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal)) gzip.Write(plain);
        var tag = new EntityTagHeaderValue($"\"{Convert.ToHexString(SHA256.HashData(plain), 0, 12)}\"", isWeak: true);
        return new(plain, compressed.ToArray(), tag);
    }

    private static byte[] ReadResource(string name)
    {
        using var resource = typeof(AssetCatalog).Assembly.GetManifestResourceStream(ResourcePrefix + name)!;
        var bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return bytes;
    }

    private sealed record Asset(byte[] Plain, byte[] Compressed, EntityTagHeaderValue Tag);
}
