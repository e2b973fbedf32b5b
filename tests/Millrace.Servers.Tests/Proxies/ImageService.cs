using System.Text.Json;
using Millrace.Imaging.Signing;
using Millrace.Testing;
using Millrace.Testing.Servers;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>
/// A service that requires signed URLs and serves images from a directory that tests can change. It serves imgproxy's
/// dialect at the root, and every dialect under its name.
/// </summary>
public sealed class ImageService : IAsyncLifetime
{
    private const string Key = "6b6579";
    private const string Salt = "73616c74";
    private static readonly UrlSigningPair Pair = new("pair", Key, Salt);

    private static readonly string Mounts = JsonSerializer.Serialize(UrlDialects.Names.Select(
        name => new { Name = name, PathPrefix = "/" + name, Sizes = (string[])["*x*"] }));

    internal static SigningPolicy Signing { get; } = new([Pair], 32);

    internal TemporaryDirectory Sources { get; } = new();

    internal Service Service { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Service = await ServiceProcess.LaunchAsync(
        $$"""{ "Pictures": { "Dialect": "imgproxy", "Dialects": {{Mounts}} } }""",
        ("IMGPROXY_KEY", Key), ("IMGPROXY_SALT", Salt), ("IMGPROXY_AUTO_WEBP", "true"),
        ("IMGPROXY_AUTO_AVIF", "true"), ("IMGPROXY_LOCAL_FILESYSTEM_ROOT", Sources.Path));

    public async ValueTask DisposeAsync()
    {
        await Service.DisposeAsync();
        Sources.Dispose();
    }

    /// <summary>Returns the path with its signature.</summary>
    internal static string Sign(string path) => "/" + UrlSignature.Sign(path, Pair) + path;

    /// <summary>Writes a source image, and returns the signed path of its thumbnail.</summary>
    internal string AddImage(string name)
    {
        Sources.Write(name, File.ReadAllBytes(TestFiles.PhotoPath("p10-wine.jpg")));
        return Sign("/rs:fill:30:20/plain/local:///" + name);
    }
}
