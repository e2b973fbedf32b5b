using Millrace.Imaging.Conversions;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;

namespace Millrace.Bench.Kernels;

/// <summary>Runs a kernel without a worker.</summary>
internal static class BenchKernel
{
    public static Task<KernelProcess> StartAsync(string path, TimeProvider time, CancellationToken cancellationToken) =>
        KernelProcess.StartAsync(
            KernelProgram.Find(path), new KernelSettings(), KernelEnvironment.GetVariables(null),
            imageBytesMax: 256 << 20, TimeSpan.FromSeconds(60), MemoryCgroup.Current, time, cancellationToken);

    /// <summary>Converts a photo and returns a copy of the pooled result buffer.</summary>
    public static async Task<byte[]> ConvertAsync(KernelProcess kernel, Photo photo, Transform transform)
    {
        var answer = await kernel.ConvertAsync(new ConversionRequest(photo.Bytes, transform));
        using var image = answer.Outcome?.Image
            ?? throw new InvalidOperationException($"{photo.Name}: {answer.Outcome?.Reason ?? answer.Death?.Reason}");
        return image.Bytes.ToArray();
    }
}
