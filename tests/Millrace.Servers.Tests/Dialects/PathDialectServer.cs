using System.Text;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>A server with thumbor and Cloudflare URLs at the root, and with mounts that restrict sizes.</summary>
public sealed class PathDialectServer : IAsyncLifetime, IDisposable
{
    public const string Key = "a text key";

    private const string Settings = $$"""
        { "Pictures": { "Dialects": [
          { "Name": "thumbor", "Key": "{{Key}}", "AllowUnsigned": true },
          { "Name": "thumbor", "PathPrefix": "/upright", "Sizes": ["100", "60x60"] },
          { "Name": "thumbor", "PathPrefix": "/stored", "RespectOrientation": false },
          { "Name": "thumbor", "PathPrefix": "/plain", "IgnoreSmart": true },
          { "Name": "imgproxy", "PathPrefix": "/imgproxy" },
          { "Name": "imgproxy", "PathPrefix": "/sized", "Sizes": ["100", "60x60"] },
          { "Name": "cloudflare", "PathPrefix": "/sized", "Sizes": ["100", "60x60"] },
          { "Name": "imagesharp", "PathPrefix": "/is", "Sizes": ["100", "60x60"] },
          { "Name": "imgix", "PathPrefix": "/ix", "Sizes": ["100", "60x60"] },
          { "Name": "cloudflare", "Sizes": ["*x*"] }
        ] } }
        """;

    private readonly TemporaryDirectory _images = new();
    private Service _service = null!;

    /// <summary>The content of photo.png, a photograph of 600 × 400 pixels.</summary>
    public byte[] Photo { get; } = CreatePhoto();

    public Uri Address => _service.Client.BaseAddress!;

    public async ValueTask InitializeAsync()
    {
        AddFile("photo.png", Photo);
        AddFile("notes.txt", "not an image"u8.ToArray());
        _service = await Service.StartAsync(["--images", _images.Path], Settings);
    }

    public string AddFile(string name, byte[] content) => _images.Write(name, content);

    public Task<HttpResponseMessage> GetAsync(string url) =>
        _service.Client.GetAsync(url, TestContext.Current.CancellationToken);

    public async Task<byte[]> GetBytesAsync(string url)
    {
        using var response = await GetAsync(url);
        var bytes = await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
        Assert.True(response.IsSuccessStatusCode, $"{url}: {Encoding.UTF8.GetString(bytes)}");
        return bytes;
    }

    public ValueTask DisposeAsync() => _service?.DisposeAsync() ?? ValueTask.CompletedTask;

    public void Dispose() => _images.Dispose();

    internal async Task AssertImagesAsync(string[] urls, IEnumerable<ExpectedImage> expected)
    {
        Assert.Equal(expected.Count(), urls.Length);
        foreach (var (url, image) in urls.Zip(expected)) image.AssertMatches(Photo, await GetBytesAsync(url), url);
    }

    internal static byte[] CreatePhoto()
    {
        using var photo = new MagickImage(TestFiles.Photo(TestFiles.Photos[0]));
        photo.Resize(new MagickGeometry(600, 400) { IgnoreAspectRatio = true });
        photo.Strip();
        return photo.ToByteArray(MagickFormat.Png24);
    }
}
