using System.Globalization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>The limits that a worker passes to a kernel on the command line. Must not contain secrets.</summary>
public sealed record KernelSettings
{
    private const string VideoFlag = "video";
    private const string FormatsPrefix = "formats=";

    private static readonly TimeSpan DefaultVideoTime = TimeSpan.FromSeconds(10);

    /// <summary>The limits on source and output images.</summary>
    public ImageLimits Limits { get; init; } = new();

    /// <summary>
    /// The kernel's memory limit (RLIMIT_DATA) in bytes, which applies even if the worker's memory monitor fails. A
    /// 50-megapixel lossless AVIF needs 2.4 GiB. Default: 4.5 GiB.
    /// </summary>
    public long DataBytesMax { get; init; } = 4608L * 1024 * 1024;

    /// <summary>
    /// The CPU time limit (RLIMIT_CPU) per image in seconds, which applies even if the worker fails to enforce the
    /// conversion timeout. Default: 60.
    /// </summary>
    public int CpuSecondsMax { get; init; } = 60;

    /// <summary>The estimated CPU time above which a keyframe replaces the requested frame of a video.</summary>
    public TimeSpan VideoTime { get; init; } = DefaultVideoTime;

    /// <summary>
    /// The raster formats of all sources and results, or an empty set if the kernel must handle any request. With a
    /// set, the kernel starts sooner, but has no other codecs and no fonts.
    /// </summary>
    public FormatSet Formats { get; init; }

    /// <summary>Formats the settings as positional command-line arguments.</summary>
    public IReadOnlyList<string> ToArguments() =>
    [
        Format(Limits.BytesMax), Format(Limits.PixelsMax), Format(Limits.FramesMax), Format(Limits.PixelsAllFramesMax),
        Format(Limits.ScansMax), Format(Limits.OutputPixelsMax), Format(Limits.OutputSideMax), Format(DataBytesMax),
        Format(CpuSecondsMax), Format(Limits.MemoryBytesMax),
        .. Limits.AllowVideo ? [Format(VideoTime.Ticks), VideoFlag] : (string[])[],
        .. Formats.IsEmpty ? (string[])[] : [FormatsPrefix + Formats],
    ];

    /// <summary>
    /// Parses the output of <see cref="ToArguments"/>. Returns null if a number is missing, malformed or not positive.
    /// </summary>
    public static KernelSettings? Parse(IReadOnlyList<string> arguments)
    {
        if (arguments is not [.., var last] || !last.StartsWith(FormatsPrefix, StringComparison.Ordinal))
            return ParseLimits(arguments);
        var names = last[FormatsPrefix.Length..].Split(',');
        var formats = FormatSet.From(ImageFormats.OutputFormats.Where(format => names.Contains(format.Name())));
        return ParseLimits([.. arguments.SkipLast(1)]) is { } settings ? settings with { Formats = formats } : null;
    }

    private static KernelSettings? ParseLimits(IReadOnlyList<string> arguments)
    {
        var allowsVideo = arguments is [.., VideoFlag];
        var numbers = new long[allowsVideo ? 11 : 10];
        if (arguments.Count != numbers.Length + (allowsVideo ? 1 : 0)) return null;
        for (var i = 0; i < numbers.Length; i++)
        {
            var read = long.TryParse(arguments[i], NumberStyles.None, CultureInfo.InvariantCulture, out numbers[i]);
            if (!read || numbers[i] < 1) return null;
        }
        return new KernelSettings
        {
            Limits = new ImageLimits
            {
                BytesMax = numbers[0],
                PixelsMax = numbers[1],
                FramesMax = (int)Math.Min(numbers[2], int.MaxValue),
                PixelsAllFramesMax = numbers[3],
                ScansMax = (int)Math.Min(numbers[4], int.MaxValue),
                OutputPixelsMax = numbers[5],
                OutputSideMax = (int)Math.Min(numbers[6], int.MaxValue),
                MemoryBytesMax = numbers[9],
                AllowVideo = allowsVideo,
            },
            DataBytesMax = numbers[7],
            VideoTime = allowsVideo ? new(numbers[10]) : DefaultVideoTime,
            CpuSecondsMax = (int)Math.Min(numbers[8], int.MaxValue),
        };
    }

    private static string Format(long number) => number.ToString(CultureInfo.InvariantCulture);
}
