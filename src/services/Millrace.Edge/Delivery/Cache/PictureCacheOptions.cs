using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// The pictures that an edge keeps on its own disk. Configuration section <c>Pictures:Cache</c>.
/// </summary>
public sealed record PictureCacheOptions
{
    /// <summary>
    /// Where finished pictures are cached, one folder for each edge; what is there may be deleted at any time. Empty,
    /// the default: no picture is kept. <c>serve</c> has them in its data folder, unless another is named.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>Bytes that they take at most; 0 keeps none. Up to 1 PiB; default 4 GiB.</summary>
    [Range(0, 1L << 50)] public long BytesMax { get; init; } = 4L << 30;

    /// <summary>
    /// Bytes of memory for small ones, up to 256 KiB each, of which many are asked for: they are not read from the disk
    /// again. 0 holds none. Up to 1 TiB; default 64 MiB.
    /// </summary>
    [Range(0, 1L << 40)] public long MemoryBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// Bytes of the disk that they leave free: where others fill it, pictures go. Up to 1 PiB; default 1 GiB.
    /// </summary>
    [Range(0, 1L << 50)] public long FreeBytesMin { get; init; } = 1L << 30;

    /// <summary>
    /// How long a request waits for the disk; then its picture is made. 1 ms to 10 s; default 100 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:00:10")]
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long pictures are answered without a question to their source, where it does not say so itself (by
    /// <c>Cache-Control</c>): for that long a changed source is not seen. 0 to 10 years; default 0, each time.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan SourceTtl { get; init; }

    /// <summary>
    /// For how long after that a picture is answered at once, and its source asked and the picture made again behind
    /// the answer; where the source does not say so itself (<c>stale-while-revalidate</c>). 0 to 10 years; default 0.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan StaleWhileAsked { get; init; }

    /// <summary>
    /// The same while the source's server is away; where the source does not say so itself (<c>stale-if-error</c>). 0
    /// to 10 years; default a day.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan StaleOnError { get; init; } = TimeSpan.FromDays(1);

    /// <summary>
    /// How long pictures are also kept in the object store, for all edges of the region. 0, the default: not at all; an
    /// hour to a year. They are under <c>pictures/</c> and <c>picture-tags/</c>; edges delete older ones.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "365.00:00:00")]
    public TimeSpan SharedKeep { get; init; }

    internal bool IsOn => Folder.Length > 0 && BytesMax > 0;
}

/// <summary>Checks <see cref="PictureCacheOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class PictureCacheOptionsValidator : IValidateOptions<PictureCacheOptions>;

/// <summary>Checks that there is an object store to share pictures in, where they are to be shared.</summary>
internal sealed class SharedStoreValidator(IServiceProviderIsService services) : IValidateOptions<PictureCacheOptions>
{
    private static readonly TimeSpan Shortest = TimeSpan.FromHours(1);

    public ValidateOptionsResult Validate(string? name, PictureCacheOptions options)
    {
        if (options.SharedKeep == TimeSpan.Zero) return ValidateOptionsResult.Success;
        if (options.SharedKeep < Shortest)
            return ValidateOptionsResult.Fail("SharedKeep: 0, or an hour to a year.");
        return services.IsService(typeof(IObjectStore))
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail("SharedKeep: there is no object store; name one in the section Storage.");
    }
}
