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
        TransformParser.Parse(text).Value is { } parsed
            ? parsed.Transform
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
        StartAsync(KernelProgram.Find(kernelPath), limits, faults, cancellationToken);

    /// <summary>
    /// Starts a kernel whose <c>/proc</c> entries an ordinary user can read. A kernel is not dumpable, so those entries
    /// belong to root. This one runs in a user namespace in which the current user is root, without capabilities.
    /// </summary>
    public static Task<KernelProcess> StartInspectableAsync(string kernelPath, CancellationToken cancellationToken) =>
        StartThroughAsync(
            ["/usr/bin/unshare", "--map-root-user", "/usr/bin/setpriv", "--bounding-set=-all", "--inh-caps=-all"],
            kernelPath, "1", cancellationToken);

    /// <summary>Starts a kernel through a command that runs its arguments, such as <c>env</c>.</summary>
    public static Task<KernelProcess> StartThroughAsync(
        string[] command, string kernelPath, string? faults, CancellationToken cancellationToken)
    {
        var kernel = KernelProgram.Find(kernelPath);
        var program = new KernelProgram(command[0], [.. command[1..], kernel.Path, .. kernel.Arguments]);
        return StartAsync(program, null, faults, cancellationToken);
    }

    private static Task<KernelProcess> StartAsync(
        KernelProgram program, ImageLimits? limits, string? faults, CancellationToken cancellationToken) =>
        KernelProcess.StartAsync(
            program, new KernelSettings { Limits = limits ?? new ImageLimits() },
            KernelEnvironment.GetVariables(faults), imageBytesMax: 256 << 20, TimeSpan.FromSeconds(60),
            MemoryCgroup.Current, TimeProvider.System, cancellationToken);
}
