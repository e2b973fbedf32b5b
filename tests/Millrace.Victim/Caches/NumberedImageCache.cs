using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Victim.Caches;

/// <summary>Wraps an image cache and fills it with generated images that are identified by number.</summary>
internal sealed class NumberedImageCache(
    ImageCacheOptions options, TimeProvider? time = null, ILogger<ImageCache>? log = null,
    SharedImageCache? shared = null) : IDisposable
{
    public const string Tenant = "anna";
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    public ImageCache Cache { get; } = new(
        Options.Create(options), new NoMeters(), time ?? TimeProvider.System, log ?? NullLogger<ImageCache>.Instance,
        shared);

    /// <summary>
    /// Creates options that disable the memory cache and set a read timeout that is long enough for a busy machine.
    /// </summary>
    public static ImageCacheOptions CreateOptions(string folder) => new()
    {
        Folder = folder,
        MemoryBytesMax = 0,
        FreeBytesMin = 0,
        ReadTimeout = TimeSpan.FromSeconds(10),
    };

    public static string GetSource(int number) =>
        string.Create(CultureInfo.InvariantCulture, $"https://example.com/{number}.png");

    public static CacheLabels GetLabels(int number, params string[] tags) =>
        CacheLabels.Create(Tenant, GetSource(number), tags);

    public CacheLease Begin(int number, params string[] tags) => Cache.Begin((UInt128)number, GetLabels(number, tags));

    /// <summary>Generates the content of an image, which is 10,000 to 70,000 bytes long.</summary>
    public static byte[] GetBytes(int number)
    {
        var bytes = new byte[(number % 7 + 1) * 10_000];
        new Random(number).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Creates an in-memory cache entry, which the caller must dispose.</summary>
    public static CacheEntry CreateEntry(int number, string? cacheControl = null)
    {
        var header = new ImageHeader(ImageFormat.Png, 40, 30);
        var source = new KnownSource(new SourceVersion { Tag = "\"1\"", CacheControl = cacheControl }, [1, 2], header);
        var image = new ConvertedImage(GetBytes(number), ImageFormat.Webp, 20, 15, 1, header, null)
        {
            IsDamaged = IsDamaged(number),
            Warnings = GetWarnings(number),
        };
        return new CacheEntry(image, GetTag(number), 1_000, source, "build");
    }

    public void Offer(int number, string? cacheControl = null, params string[] tags)
    {
        using var picture = CreateEntry(number, cacheControl);
        Cache.Store(Begin(number, tags), picture);
    }

    /// <summary>Offers an image to the cache and waits until it can be read from disk.</summary>
    public async Task StoreAsync(int number, params string[] tags)
    {
        Offer(number, null, tags);
        await Cache.FlushAsync();
        await WaitUntilAsync(number, isCached: true);
    }

    public async Task WaitUntilAsync(int number, bool isCached)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (await HasAsync(number) != isCached)
        {
            if (TimeProvider.System.GetElapsedTime(start) > StoreTimeout)
                throw new TimeoutException($"Image {number} was not {(isCached ? "cached" : "dropped")} in time.");
            await Task.Delay(PollInterval, TimeProvider.System);
        }
    }

    /// <summary>Returns whether an image is cached. Throws if the cached entry has the wrong content.</summary>
    public async Task<bool> HasAsync(int number, params string[] tags)
    {
        using var found = await Cache.FindAsync(Begin(number, tags));
        if (found is null) return false;
        if (found.ETag != GetTag(number) || !found.Image.Bytes.Span.SequenceEqual(GetBytes(number))
            || found.Image is not { Format: ImageFormat.Webp, Width: 20, Height: 15, Frames: 1 }
            || (found.Image.IsDamaged, found.Image.Warnings) != (IsDamaged(number), GetWarnings(number))
            || found.Source is not { Version.Tag: "\"1\"", Hash: [1, 2], Header.Width: 40 })
        {
            throw new InvalidDataException($"The cache entry for image {number} has the wrong content.");
        }
        return true;
    }

    public void Dispose() => Cache.Dispose();

    private static bool IsDamaged(int number) => number % 2 == 1;

    private static ImageWarnings GetWarnings(int number) => (ImageWarnings)(number % 8);

    private static string GetTag(int number) => string.Create(CultureInfo.InvariantCulture, $"\"{number}\"");
}
