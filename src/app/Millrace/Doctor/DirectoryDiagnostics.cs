using System.Globalization;
using Millrace.Core.Directories;

namespace Millrace.Doctor;

/// <summary>Checks a directory's write access, flush latency and free space.</summary>
internal static class DirectoryDiagnostics
{
    private const int Writes = 32;
    private const int WriteBytes = 4096;
    private const long Gibibyte = 1L << 30;

    // The errno values ENOSPC and EDQUOT, which .NET reports in HResult.
    private const int NoSpace = 28;
    private const int NoQuota = 122;

    // Flushes must be fast, because usage records must reach the disk within a second, and a queue message is
    // acknowledged only after it has been flushed.
    private static readonly TimeSpan SlowMedian = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SlowWorst = TimeSpan.FromMilliseconds(500);

    /// <summary>Writes, flushes and deletes a test file in the directory.</summary>
    /// <param name="name">The directory's label in the finding.</param>
    /// <param name="path">The directory, which is created if it does not exist.</param>
    public static async Task<Finding> RunAsync(
        string name, string path, TimeProvider time, CancellationToken cancellationToken)
    {
        var part = $"disk of {name}";
        if (WriteAccess.FindError(path) is { } error) return Finding.Error(part, error);
        try
        {
            Directory.CreateDirectory(path);
            var took = await FlushAsync(Path.Combine(path, ".doctor"), time, cancellationToken);
            var room = new DriveInfo(path).AvailableFreeSpace;
            var (median, worst) = (took[took.Count / 2], took[^1]);
            var seen = string.Create(
                CultureInfo.InvariantCulture,
                $"{path}: median flush time {median.TotalMilliseconds:0.0} ms, slowest of {Writes} flushes "
                + $"{worst.TotalMilliseconds:0.0} ms; {room / Gibibyte} GiB free");
            if (room < Gibibyte) return Finding.Warning(part, seen + ". Free up disk space");
            return median > SlowMedian || worst > SlowWorst
                ? Finding.Warning(part, seen + ". The disk is slow or under heavy load")
                : Finding.Ok(part, seen);
        }
        catch (UnauthorizedAccessException exception)
        {
            return Finding.Error(part, $"{exception.Message} {WriteAccess.GetOwnerRemedy(path)}");
        }
        catch (IOException exception)
        {
            return Finding.Error(part, exception.HResult is NoSpace or NoQuota
                ? $"{path}: the disk is full. Free up space or use a directory on another disk"
                : $"{path} is not writable: {exception.Message}");
        }
    }

    private static async Task<List<TimeSpan>> FlushAsync(
        string path, TimeProvider time, CancellationToken cancellationToken)
    {
        var took = new List<TimeSpan>(Writes);
        await using var file = new FileStream(
            path, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
        for (var number = 0; number < Writes; number++)
        {
            var start = time.GetTimestamp();
            await file.WriteAsync(new byte[WriteBytes], cancellationToken);
            file.Flush(flushToDisk: true);
            took.Add(time.GetElapsedTime(start));
        }
        took.Sort();
        return took;
    }
}
