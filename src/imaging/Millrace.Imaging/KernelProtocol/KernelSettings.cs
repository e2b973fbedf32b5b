using System.Globalization;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>What a worker tells a kernel on its command line: limits, never secrets.</summary>
public sealed record KernelSettings
{
    /// <summary>Limits on sources and results.</summary>
    public ImageLimits Limits { get; init; } = new();

    /// <summary>
    /// RLIMIT_DATA in bytes: the backstop behind the worker's memory watch. Default 4.5 GiB; a lossless AVIF of 50 MP
    /// needs 2.4.
    /// </summary>
    public long DataBytesMax { get; init; } = 4608L * 1024 * 1024;

    /// <summary>RLIMIT_CPU for one image in seconds: the backstop behind the worker's deadline. Default 60.</summary>
    public int CpuSecondsMax { get; init; } = 60;

    /// <summary>The command line: numbers in a fixed order.</summary>
    public IReadOnlyList<string> ToArguments() =>
    [
        Text(Limits.BytesMax), Text(Limits.PixelsMax), Text(Limits.FramesMax), Text(Limits.PixelsAllFramesMax),
        Text(Limits.ScansMax), Text(Limits.OutputPixelsMax), Text(Limits.OutputSideMax), Text(DataBytesMax),
        Text(CpuSecondsMax), Text(Limits.MemoryBytesMax),
    ];

    /// <summary>Parses <see cref="ToArguments"/>; null when a number is missing, malformed or not positive.</summary>
    public static KernelSettings? Parse(IReadOnlyList<string> arguments)
    {
        var numbers = new long[10];
        if (arguments.Count != numbers.Length) return null;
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
            },
            DataBytesMax = numbers[7],
            CpuSecondsMax = (int)Math.Min(numbers[8], int.MaxValue),
        };
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
