using Millrace.Imaging.Conversions;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;

namespace Millrace.Bench.Kernels;

/// <summary>One conversion method under test, with its measurements.</summary>
internal sealed class ConversionVariant(string name, Func<Photo, Task<byte[]>> convert, int? kernelId)
{
    public string Name => name;

    /// <summary>Duration of each round in seconds.</summary>
    public List<double> Seconds { get; } = [];

    /// <summary>CPU milliseconds per conversion in each round, for the kernel and this process combined.</summary>
    public List<double> CpuMilliseconds { get; } = [];

    /// <summary>Total size of the results in the last round.</summary>
    public long Bytes { get; private set; }

    public async Task RunAsync(IReadOnlyList<Photo> photos, TimeProvider time)
    {
        var (cpu, start) = (Cpu(), time.GetTimestamp());
        Bytes = 0;
        foreach (var photo in photos)
        {
            Bytes += (await convert(photo)).Length;
        }
        Seconds.Add(time.GetElapsedTime(start).TotalSeconds);
        CpuMilliseconds.Add((Cpu() - cpu).TotalMilliseconds / photos.Count);
    }

    public Task<byte[]> ConvertAsync(Photo photo) => convert(photo);

    public static ConversionVariant InProcess(bool optimise) =>
        new("NetVips in process", photo => Task.FromResult(PlainNetVips.Convert(photo.Bytes, optimise)), null);

    public static ConversionVariant InProcessShrunk(bool optimise) => new(
        "NetVips in process, decoding as the kernel does",
        photo => Task.FromResult(PlainNetVips.ConvertShrunk(photo.Bytes, optimise)), null);

    public static ConversionVariant ForKernel(string name, KernelProcess kernel, string transform)
    {
        var parsed = TransformParser.Parse(transform).Transform
            ?? throw new ArgumentException(transform, nameof(transform));
        return new ConversionVariant(name, photo => ConvertAsync(kernel, photo, parsed), kernel.ProcessId);
    }

    public static Task<KernelProcess> StartKernelAsync(
        string path, TimeProvider time, CancellationToken cancellationToken) =>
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

    private TimeSpan Cpu() =>
        Environment.CpuUsage.TotalTime + (kernelId is { } id ? ProcessStats.Read(id)!.Own : TimeSpan.Zero);
}
