using System.Text.Json;
using ImageMagick;
using Millrace.Testing;
using Millrace.Urls;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Servers.Tests.Urls;

/// <summary>
/// A server with a site and one without. Each owner mounts every dialect twice: for <c>local:///public/</c> and for
/// <c>original:///public/</c>.
/// </summary>
public sealed class PublishingServers : IAsyncLifetime
{
    public const string Secret = "PASSWORD=swordfish";

    // Both images are white, with a red square in the center.
    private const string Drawing = """
        <svg xmlns="http://www.w3.org/2000/svg" width="60" height="60">
        <rect width="60" height="60" fill="white"/><rect x="22" y="22" width="16" height="16" fill="red"/></svg>
        """;

    private SiteServer _withSite = null!;
    private SiteServer _withoutSite = null!;

    internal byte[] Photo { get; private set; } = [];

    public async ValueTask InitializeAsync()
    {
        Photo = await CreatePhotoAsync();
        var mounts = JsonSerializer.Serialize(UrlDialects.All.SelectMany(GetMounts));
        var settings = $$""" "Info": { "Location": true }, "Dialects": {{mounts}} """;
        await AddFilesAsync(_withSite = await SiteServer.StartAsync(settings + """, "Site": "first" """));
        await AddFilesAsync(_withoutSite = await SiteServer.StartAsync(settings));
        string[] originals = ["local:///public/", "local:///private/"];
        await _withoutSite.AdminAsync(HttpMethod.Put, "/first/originals", new { originals });
    }

    public async ValueTask DisposeAsync()
    {
        if (_withSite is not null) await _withSite.DisposeAsync();
        if (_withoutSite is not null) await _withoutSite.DisposeAsync();
    }

    internal async Task<Visitor> VisitAsync(IUrlDialect dialect, UrlModel owner, bool isSigned)
    {
        var server = owner == UrlModel.Site ? _withSite : _withoutSite;
        var pair = owner == UrlModel.Server ? SiteServer.SettingsPair : SiteServer.TenantPair;
        var signing = isSigned ? new SigningPolicy([pair], UrlSignature.BytesMax) : null;
        if (owner != UrlModel.Tenant) return new(server.Client, "", dialect, signing);

        // A tenant cannot have the mounts of all dialects at once.
        await server.AdminAsync(HttpMethod.Put, "/first/dialects", new { dialects = GetMounts(dialect) });
        var visitor = new Visitor(server.Client, server.Prefix, dialect, signing);
        await server.UntilAsync(visitor.GetUrl("local", visitor.GetExample("photo.jpg")), 200);
        return visitor;
    }

    private static object[] GetMounts(IUrlDialect dialect) => [Mount(dialect, "local"), Mount(dialect, "original")];

    private static object Mount(IUrlDialect dialect, string store) => new
    {
        name = dialect.Name,
        pathPrefix = $"/{store}-{dialect.Name}",
        baseUrl = store + ":///public/",
        allowUnsigned = true,
        allowSvg = true,
        sizes = (string[])["*x*"],
    };

    private static async Task<byte[]> CreatePhotoAsync()
    {
        using var folder = new TemporaryDirectory();
        using var image = new MagickImage(MagickColors.White, 60, 60);
        using var square = new MagickImage(MagickColors.Red, 16, 16);
        image.Composite(square, 22, 22);
        await image.WriteAsync(folder["a.jpg"]);
        await Shell.RunAsync(folder.Path, """
            exiftool -q -GPS:GPSLatitude=51.5 -GPS:GPSLatitudeRef=N -EXIF:SerialNumber=SN4711 '-ThumbnailImage<=a.jpg' \
              -o photo.jpg a.jpg
            """, new Dictionary<string, string>());
        return await File.ReadAllBytesAsync(folder["photo.jpg"]);
    }

    private async Task AddFilesAsync(SiteServer server)
    {
        using var cover = new MagickImage(MagickColors.Black, 60, 60);
        server.Images.Write("public/cover.png", cover.ToByteArray(MagickFormat.Png));
        server.Images.Write("public/.env", System.Text.Encoding.UTF8.GetBytes(Secret));
        server.Images.Write("public/drawing.svg", System.Text.Encoding.UTF8.GetBytes(Drawing));
        server.Images.Write("public/photo.jpg", Photo);
        server.Images.Write("private/secret.jpg", Photo);
        await server.PutOriginalAsync("public/photo.jpg", Photo);
        await server.PutOriginalAsync("private/secret.jpg", Photo);
    }

    /// <summary>Requests the URLs of one dialect and owner.</summary>
    /// <param name="Signing">The pair that signs the URLs, or null to send them unsigned.</param>
    internal sealed record Visitor(HttpClient Client, string Prefix, IUrlDialect Dialect, SigningPolicy? Signing)
    {
        /// <summary>Returns the dialect's example with a source that is relative to the base URL.</summary>
        public string GetExample(string path) =>
            Dialect.GetExample(path).Replace("plain/local:///", "plain/", StringComparison.Ordinal);

        public string GetUrl(string store, string target) =>
            $"{Prefix}/{store}-{Dialect.Name}{(Signing is null ? target : Dialect.Sign(target, Signing))}";

        // The target is sent unchanged, including its dot segments.
        public async Task<(int Status, string? Type, byte[] Body)> GetAsync(string target, string store = "local")
        {
            var url = new Uri(
                Client.BaseAddress + GetUrl(store, target)[1..],
                new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
            using var response = await Client.GetAsync(url, Cancel);
            var body = await response.Content.ReadAsByteArrayAsync(Cancel);
            return ((int)response.StatusCode, response.Content.Headers.ContentType?.MediaType, body);
        }
    }
}
