using ImageMagick;
using Millrace.Client;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>An open server whose dialects serve originals, and a photo with one red spot far from its center.</summary>
public sealed class FocalPointServer : IAsyncLifetime
{
    private const string Settings = """
        { "Pictures": {
            "Url": { "Presets": [
                "card=rs:fill:40:200", "centered=g:ce/rs:fill:40:200",
                "query=width=40&height=200&fit=cover&gravity=center" ] },
            "Dialects": [
                { "Name": "imgproxy" },
                { "Name": "thumbor", "PathPrefix": "/thumbor", "BaseUrl": "original:///", "AllowUnsigned": true },
                { "Name": "imgix", "PathPrefix": "/imgix", "BaseUrl": "original:///", "AllowUnsigned": true },
                { "Name": "imagesharp", "PathPrefix": "/sharp", "BaseUrl": "original:///", "AllowUnsigned": true },
                { "Name": "cloudflare", "BaseUrl": "original:///", "AllowUnsigned": true } ] } }
        """;

    public static FocalPoint Spot { get; } = new(0.8, 0.25);

    internal Service Service { get; private set; } = null!;

    internal MillraceClient Client { get; private set; } = null!;

    /// <summary>Returns the offset of the red pixels from the image's center, or null if there are none.</summary>
    public static (double X, double Y)? FindSpot(byte[] result)
    {
        using var image = new MagickImage(result);
        using var pixels = image.GetPixels();
        var red = pixels.Where(pixel => pixel.ToColor() is { R: > 180, G: < 80 }).Select(pixel => (pixel.X, pixel.Y))
            .ToList();
        if (red.Count == 0) return null;
        return (red.Average(each => each.X) - (image.Width / 2.0), red.Average(each => each.Y) - (image.Height / 2.0));
    }

    public static void AssertSpotIsCentered(byte[] result)
    {
        var spot = FindSpot(result);
        Assert.NotNull(spot);
        Assert.InRange(spot.Value.X, -3, 3);
    }

    public async ValueTask InitializeAsync()
    {
        Service = await Service.StartAsync(["--kernels", "1"], Settings);
        Client = new(new() { BaseUrl = Service.Address }, Service.Client);
        await StoreAsync("plain.jpg", point: null);
        await StoreAsync("spot.jpg", Spot);
    }

    public ValueTask DisposeAsync() => Service?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <param name="isSideways">Whether the pixels are stored turned, with an Exif orientation that undoes it.</param>
    public async Task<Original> StoreAsync(string path, FocalPoint? point, bool isSideways = false)
    {
        using var image = new MagickImage(MagickColors.Gray, 600, 400);
        using var spot = new MagickImage(MagickColors.Red, 20, 20);
        image.ColorType = ColorType.TrueColor;
        image.Composite(spot, 470, 90, CompositeOperator.Over);
        if (isSideways)
        {
            image.Rotate(270);
            image.SetProfile(CreateExif(orientation: 6));
            image.Orientation = Orientation.RightTop;
        }
        using var file = new MemoryStream(image.ToByteArray(MagickFormat.Jpeg));
        await Client.Originals.UploadAsync(path, file, cancellationToken: Cancel);
        return await Client.Originals.SetFocalPointAsync(path, point, cancellationToken: Cancel);
    }

    /// <summary>Requests a URL in which <c>PATH</c> stands for an original's path.</summary>
    public async Task<byte[]> GetAsync(string url, string path)
    {
        using var response = await Service.Client.GetAsync(url.Replace("PATH", path, StringComparison.Ordinal), Cancel);
        if (!response.IsSuccessStatusCode) Assert.Fail(await response.Content.ReadAsStringAsync(Cancel));
        return await response.Content.ReadAsByteArrayAsync(Cancel);
    }

    private static ExifProfile CreateExif(ushort orientation)
    {
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Orientation, orientation);
        return exif;
    }
}
