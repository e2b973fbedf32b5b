using System.Buffers.Binary;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>The compiled stand-in kernel, and the log in which its processes record when they were busy.</summary>
internal sealed record StandInKernel(string Program, string LogPath)
{
    /// <summary>The size of the instructions at the end of a source image.</summary>
    public const int OrderBytes = 16;

    /// <summary>The size of every result.</summary>
    public const int ResultBytes = 20_000;

    private const int RecordBytes = 24;
    private const double NanosecondsPerSecond = 1e9;

    /// <summary>Compiles the program into a directory.</summary>
    public static async Task<StandInKernel> CompileAsync(string root, string folder)
    {
        var kernel = new StandInKernel(Path.Combine(folder, "stand-in-kernel"), Path.Combine(folder, "busy.bin"));
        await File.WriteAllBytesAsync(kernel.LogPath, []);
        await Shell.RunAsync(EngineHost.Loopback, "gcc",
        [
            "-O2", "-static", "-Wall", "-Werror", $"-DBUSY_LOG=\"{kernel.LogPath}\"", "-o", kernel.Program,
            Path.Combine(root, "drills/Millrace.ClusterChecks/Checks/Fleet/stand-in-kernel.c"),
        ]);
        return kernel;
    }

    /// <summary>Returns the bytes that, at the end of a source image, make the kernel sleep for a given time.</summary>
    public static byte[] CreateOrder(long serial, TimeSpan sleep)
    {
        var order = new byte[OrderBytes];
        BinaryPrimitives.WriteInt64LittleEndian(order, serial);
        BinaryPrimitives.WriteInt32LittleEndian(order.AsSpan(8), (int)sleep.TotalMilliseconds);
        BinaryPrimitives.WriteUInt32LittleEndian(order.AsSpan(12), KernelFrames.Magic);
        return order;
    }

    /// <summary>Returns whether a response body is the result for the given serial number.</summary>
    public static bool IsResultOf(long serial, ReadOnlySpan<byte> body) =>
        body.Length == ResultBytes && BinaryPrimitives.ReadInt64LittleEndian(body) == serial;

    /// <summary>Reads all conversions that have finished.</summary>
    public IReadOnlyList<KernelRun> ReadRuns() =>
    [
        .. File.ReadAllBytes(LogPath).Chunk(RecordBytes).Where(record => record.Length == RecordBytes)
            .Select(record => new KernelRun(
                BitConverter.ToInt64(record, 0),
                new Interval(
                    BitConverter.ToInt64(record, 8) / NanosecondsPerSecond,
                    BitConverter.ToInt64(record, 16) / NanosecondsPerSecond))),
    ];
}

/// <summary>One conversion, as recorded by the kernel.</summary>
/// <param name="Serial">The serial number of the client's request.</param>
internal readonly record struct KernelRun(long Serial, Interval Busy);
