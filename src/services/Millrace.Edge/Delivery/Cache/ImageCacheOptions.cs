using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Buffers;
using Millrace.Core.Objects;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>Settings for the cache of images served by URL. Configuration section: <c>Pictures:Cache</c>.</summary>
public sealed record ImageCacheOptions
{
    public const string Section = "Pictures:Cache";

    /// <summary>
    /// Directory for the disk cache of converted images. Each edge needs its own directory. The contents can be deleted
    /// at any time. Default: empty, which disables the disk cache; <c>serve</c> defaults to a directory in its data
    /// directory.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>
    /// Maximum size of the disk cache, in bytes. The cache also holds at most about 500 images per MiB of a container's
    /// memory. 0 disables the disk cache. Range: 0 to 1 PiB. Default: 4 GiB.
    /// </summary>
    [Range(0, 1L << 50)] public long BytesMax { get; init; } = 4L << 30;

    /// <summary>
    /// Maximum size of the in-memory cache, in bytes. This cache holds recently requested images of up to 256 KiB each,
    /// to avoid disk reads, and keeps working if the disk is full. It is used only if the disk cache is enabled. 0
    /// disables the in-memory cache. Range: 0 to 1 TiB. Default: 96 MiB, or a sixteenth of the available memory if
    /// that is less.
    /// </summary>
    [Range(0, 1L << 40)]
    public long MemoryBytesMax { get; init; } = ProcessMemory.Limit(96L << 20, divisor: 16);

    /// <summary>
    /// Minimum free disk space, in bytes. Cache entries are evicted when free space falls below this value. Range: 0 to
    /// 1 PiB. Default: 1 GiB.
    /// </summary>
    [Range(0, 1L << 50)] public long FreeBytesMin { get; init; } = 1L << 30;

    /// <summary>
    /// Maximum time to wait for a disk cache read. After this time, the image is converted again. Range: 1 ms to 10 s.
    /// Default: 100 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:00:10")]
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Time for which a cached image is served without revalidating its source, unless the source's
    /// <c>Cache-Control</c> or <c>Expires</c> header sets a lifetime. Changes to the source are not detected during
    /// this time. Range: 0 to 10 years. Default: 0 (revalidate on every request).
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan SourceTtl { get; init; }

    /// <summary>
    /// Time after expiration for which a stale image is served immediately while it is revalidated in the background.
    /// The source's <c>stale-while-revalidate</c> directive takes precedence. Range: 0 to 10 years. Default: 0.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan StaleWhileAsked { get; init; }

    /// <summary>
    /// Time after expiration for which a stale image is served if the source server is unavailable. The source's
    /// <c>stale-if-error</c> directive takes precedence. Range: 0 to 10 years. Default: 1 day.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan StaleOnError { get; init; } = TimeSpan.FromDays(1);

    /// <summary>
    /// Retention time for the shared cache in the object store, which all edges in the region use. Entries are stored
    /// under <c>pictures/</c>, <c>picture-tags/</c> and <c>picture-purges/</c>, and edges delete expired entries.
    /// Range: 0, or 1 hour to 1 year. Default: 0 (disabled); the packaged edge settings use 7 days.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "365.00:00:00")]
    public TimeSpan SharedKeep { get; init; }

    internal bool IsOn => Folder.Length > 0 && BytesMax > 0;
}

/// <summary>Validates the retention time of the shared cache and checks that an object store is configured.</summary>
internal sealed class SharedStoreValidator(IServiceProviderIsService services) : IValidateOptions<ImageCacheOptions>
{
    private static readonly TimeSpan Shortest = TimeSpan.FromHours(1);

    public ValidateOptionsResult Validate(string? name, ImageCacheOptions options)
    {
        if (options.SharedKeep == TimeSpan.Zero) return ValidateOptionsResult.Success;
        if (options.SharedKeep < Shortest)
            return ValidateOptionsResult.Fail("SharedKeep: the value must be 0, or from 1 hour to 1 year.");
        return services.IsService(typeof(IObjectStore))
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail(
                "SharedKeep: the shared cache requires an object store. Configure one in the Storage section.");
    }
}
