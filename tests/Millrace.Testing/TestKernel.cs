using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Testing;

/// <summary>Starts individual kernels and builds conversion requests for tests.</summary>
internal static class TestKernel
{
    public static Transform Transform(string text) =>
        TransformParser.Parse(text) is { Transform: { } transform }
            ? transform
            : throw new ArgumentException($"'{text}' is not a valid transform.", nameof(text));

    public static ConversionRequest Request(byte[] source, string transform = "width=100", byte[]? watermark = null) =>
        new(source, Transform(transform), watermark);

    public static KernelPoolOptions Options(string kernelPath) => new()
    {
        Kernels = 2,
        KernelPath = kernelPath,
        FaultSwitch = "1",
        ConversionTimeout = TimeSpan.FromSeconds(20),
        QueueMax = 1000,
        QueueTimeout = TimeSpan.FromSeconds(60),
    };

    /// <summary>Starts one kernel in the same way as the pool does.</summary>
    public static Task<KernelProcess> StartAsync(
        string kernelPath, CancellationToken cancellationToken, ImageLimits? limits = null, string? faults = "1") =>
        KernelProcess.StartAsync(
            KernelProgram.Find(kernelPath), new KernelSettings { Limits = limits ?? new ImageLimits() },
            KernelEnvironment.GetVariables(faults), imageBytesMax: 256 << 20, TimeSpan.FromSeconds(60),
            MemoryCgroup.Current, TimeProvider.System, cancellationToken);
}
