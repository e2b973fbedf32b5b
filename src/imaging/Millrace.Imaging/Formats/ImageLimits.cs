using System.ComponentModel.DataAnnotations;

namespace Millrace.Imaging.Formats;

/// <summary>
/// What an image may cost. Whoever sees the bytes first checks them; the kernel checks again. Configuration section
/// <c>Limits</c>.
/// </summary>
public sealed record ImageLimits
{
    /// <summary>Encoded bytes of the source, 1 to 1 GiB. Default 32 MiB: 128 times the mean image of 256 KB.</summary>
    [Range(1L, 1L << 30)] public long BytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>
    /// Pixels of one frame of the source, 1 to 1 billion. Default 200 million, as the largest phones have: time grows
    /// with them, memory only where <see cref="MemoryBytesMax"/> allows it.
    /// </summary>
    [Range(1L, 1_000_000_000L)] public long PixelsMax { get; init; } = 200_000_000;

    /// <summary>Frames of the source that a transform works on, 1 to 100,000. Default 1,000.</summary>
    [Range(1, 100_000)] public int FramesMax { get; init; } = 1_000;

    /// <summary>
    /// Pixels of all frames of the source together that a transform works on, 1 to 10 billion. Default 1 billion: 480
    /// frames of a screen of 1920 × 1080.
    /// </summary>
    [Range(1L, 10_000_000_000L)] public long PixelsAllFramesMax { get; init; } = 1_000_000_000;

    /// <summary>
    /// Memory that an image may take, estimated before it is decoded. 64 MiB to 64 GiB; default 2.5 GiB: 75 MP as JPEG,
    /// PNG or WebP, 58 MP as lossless AVIF. At most five sixths of a kernel's limit count.
    /// </summary>
    [Range(64L << 20, 64L << 30)] public long MemoryBytesMax { get; init; } = 2560L << 20;

    /// <summary>Scans of a JPEG, 1 to 10,000. Default 100; ordinary progressive files have about 10.</summary>
    [Range(1, 10_000)] public int ScansMax { get; init; } = 100;

    /// <summary>
    /// Pixels of the result, all frames together, 1 to 1 billion. Default 75 million, as phones' panoramas have.
    /// </summary>
    [Range(1L, 1_000_000_000L)] public long OutputPixelsMax { get; init; } = 75_000_000;

    /// <summary>
    /// Longest side of the result, 1 to 65,535 pixels. Default 65,535; WebP and AVIF hold 16,383.
    /// </summary>
    [Range(1, 65_535)] public int OutputSideMax { get; init; } = 65_535;
}
