using System.ComponentModel.DataAnnotations;

namespace Millrace.Imaging.Formats;

/// <summary>
/// Resource limits for one image, from the <c>Limits</c> configuration section. They are checked when an image is
/// received and again in the kernel.
/// </summary>
public sealed record ImageLimits
{
    public const string Section = "Limits";

    // An edge buffers request bodies in a quarter of its memory.
    private static readonly long BytesMaxDefault =
        Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8, 32L << 20, 128L << 20);

    /// <summary>
    /// Maximum file size of a source image in bytes. Workers need at least the value of the edges. Range: 1 byte to
    /// 1 GiB. Default: 128 MiB, or an eighth of the available memory if that is less, but at least 32 MiB.
    /// </summary>
    [Range(1L, 1L << 30)] public long BytesMax { get; init; } = BytesMaxDefault;

    /// <summary>
    /// Whether MP4, MOV, WebM and Matroska sources are accepted and give a still. Requires FFmpeg's libraries. Set it
    /// on both edges and workers. Of a larger video at a URL, at most <see cref="BytesMax"/> are read. Default: false.
    /// </summary>
    public bool AllowVideo { get; init; }

    /// <summary>
    /// Maximum number of pixels in one frame of a source image. Processing time grows with the pixel count; memory is
    /// limited separately by <see cref="MemoryBytesMax"/>. Range: 1 to 1 billion. Default: 270 million, which covers
    /// the largest phone cameras and 16,384 × 16,384 pixels.
    /// </summary>
    [Range(1L, 1_000_000_000L)] public long PixelsMax { get; init; } = 270_000_000;

    /// <summary>
    /// Maximum number of source frames that a transform may process. Range: 1 to 100,000. Default: 10,000.
    /// </summary>
    [Range(1, 100_000)] public int FramesMax { get; init; } = 10_000;

    /// <summary>
    /// Maximum total number of pixels in the source frames that a transform processes. Range: 1 to 10 billion. Default:
    /// 1 billion, about 480 frames at 1920 × 1080.
    /// </summary>
    [Range(1L, 10_000_000_000L)] public long PixelsAllFramesMax { get; init; } = 1_000_000_000;

    /// <summary>
    /// Maximum memory for one image in bytes, estimated before decoding. The effective value is capped at five sixths
    /// of the kernel's memory limit. Range: 64 MiB to 64 GiB. Default: 2.5 GiB, enough for 75 MP as JPEG, PNG or WebP,
    /// or 58 MP as lossless AVIF.
    /// </summary>
    [Range(64L << 20, 64L << 30)] public long MemoryBytesMax { get; init; } = 2560L << 20;

    /// <summary>
    /// Maximum number of scans in a JPEG. Typical progressive files have about 10. Range: 1 to 10,000. Default: 100.
    /// </summary>
    [Range(1, 10_000)] public int ScansMax { get; init; } = 100;

    /// <summary>
    /// Maximum total number of pixels in all output frames. Range: 1 to 1 billion. Default: 75 million, which covers
    /// phone panoramas.
    /// </summary>
    [Range(1L, 1_000_000_000L)] public long OutputPixelsMax { get; init; } = 75_000_000;

    /// <summary>
    /// Maximum output width or height in pixels. WebP and AVIF are further limited to 16,383. Range: 1 to 65,535.
    /// Default: 65,535.
    /// </summary>
    [Range(1, 65_535)] public int OutputSideMax { get; init; } = 65_535;
}
