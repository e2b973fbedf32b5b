using System.Diagnostics;
using System.Globalization;
using System.Text;
using Millrace.Hosting;
using Millrace.Hosting.Logging;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Worker;
using Millrace.Worker.Pool;

namespace Millrace.Plan;

/// <summary>Measures a kernel's CPU time per conversion on this machine. The measurement takes a few seconds.</summary>
internal static class Measurement
{
    /// <summary>
    /// Number of conversions in each of the warm-up and measurement phases. The warm-up is needed because the first
    /// conversions of a new process are slower.
    /// </summary>
    private const int Conversions = 50;

    /// <summary>
    /// JPEG size per pixel of the generated test image. Real photos range from 0.02 to 0.5 bytes per pixel.
    /// </summary>
    private const double KilobytesPerPixel = 0.00012;

    private const double GeneratedKbMax = 1000;

    /// <summary>Returns <paramref name="figures"/> updated with the measured sizes and CPU time.</summary>
    /// <param name="photograph">The test image, or null to generate one of about the configured source size.</param>
    /// <exception cref="InvalidDataException">The test image cannot be converted.</exception>
    public static async Task<PlanFigures> RunAsync(
        PlanFigures figures, ConversionKind kind, FileInfo? photograph, CancellationToken cancellationToken)
    {
        if (photograph is null && figures.ImageKb > GeneratedKbMax)
            throw new UsageException("--measure: Specify an image file if --image-kb is greater than 1000.");
        await using var services = Compose();
        var pool = services.GetRequiredService<KernelPool>();
        await pool.StartAsync(cancellationToken);
        var source = photograph is null
            ? await ConvertAsync(pool, GenerateTestImage(figures.ImageKb), "format=jpeg&quality=89", cancellationToken)
            : await File.ReadAllBytesAsync(photograph.FullName, cancellationToken);
        var measured = await MeasureAsync(pool, source, kind.Transform, cancellationToken);
        await pool.StopAsync(CancellationToken.None);
        return figures with
        {
            ImageKb = source.Length / 1000.0,
            ResultKb = measured.ResultBytes / 1000.0,
            KernelMs = measured.Processor.TotalMilliseconds / Conversions,
        };
    }

    private static async Task<(TimeSpan Processor, int ResultBytes)> MeasureAsync(
        KernelPool pool, byte[] source, string transform, CancellationToken cancellationToken)
    {
        for (var i = 0; i < Conversions; i++) await ConvertAsync(pool, source, transform, cancellationToken);
        var before = GetProcessorTime(pool);
        var result = Array.Empty<byte>();
        for (var i = 0; i < Conversions; i++)
            result = await ConvertAsync(pool, source, transform, cancellationToken);
        return (GetProcessorTime(pool) - before, result.Length);
    }

    private static async Task<byte[]> ConvertAsync(
        KernelPool pool, byte[] source, string transform, CancellationToken cancellationToken)
    {
        var request = new ConversionRequest(source, TransformParser.Parse(transform).Value!.Transform);
        var outcome = await pool.ConvertAsync(request, cancellationToken);
        using var image = outcome.Image;
        return image?.Bytes.ToArray() ?? throw new InvalidDataException("--measure: " + outcome.Reason);
    }

    private static TimeSpan GetProcessorTime(KernelPool pool) => pool.ProcessIds.Aggregate(TimeSpan.Zero, (sum, id) =>
    {
        using var kernel = Process.GetProcessById(id);
        return sum + kernel.TotalProcessorTime;
    });

    // Generates a cloud pattern with about as much fine detail as a photo.
    private static byte[] GenerateTestImage(double kilobytes)
    {
        var height = Math.Sqrt(kilobytes / KilobytesPerPixel * 3 / 4);
        return Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{height * 4 / 3:0}" height="{height:0}">
            <filter id="clouds" x="0" y="0" width="1" height="1">
            <feTurbulence type="fractalNoise" baseFrequency="0.004" numOctaves="8"/>
            <feColorMatrix values="4 0 0 0 -1.5  0 4 0 0 -1.5  0 0 4 0 -1.5  0 0 0 0 1"/></filter>
            <rect width="100%" height="100%" filter="url(#clouds)"/></svg>
            """));
    }

    private static ServiceProvider Compose()
    {
        var settings = new Dictionary<string, string?> { ["Worker:Pool:Kernels"] = "1" };
        var services = new ServiceCollection();
        services.AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(settings).Build());
        services.AddLogging(logging => ConsoleLog.Use(logging, asJson: false, LogLevel.Warning));
        services.AddKernelPool();
        return services.BuildServiceProvider();
    }
}
