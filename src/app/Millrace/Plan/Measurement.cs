using System.Diagnostics;
using System.Globalization;
using System.Text;
using Millrace.Hosting;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Worker;
using Millrace.Worker.Pool;

namespace Millrace.Plan;

/// <summary>Measures what a kernel takes for a photograph on this machine, in some seconds.</summary>
internal static class Measurement
{
    /// <summary>Conversions before and while it is measured: a kernel's first ones are slower.</summary>
    private const int Conversions = 50;

    private const int ResultWidth = 300;

    /// <summary>Of the drawn photograph as a JPEG; photographs have 0.02 to 0.5.</summary>
    private const double KilobytesAPixel = 0.00012;

    private const double DrawnKbMax = 1000;

    /// <summary>Takes over what was found.</summary>
    /// <param name="figures">What is known.</param>
    /// <param name="photograph">Null: one is drawn, about as large as a source is.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="InvalidDataException">The photograph cannot be converted.</exception>
    public static async Task<PlanFigures> RunAsync(
        PlanFigures figures, FileInfo? photograph, CancellationToken cancellationToken)
    {
        if (photograph is null && figures.ImageKb > DrawnKbMax)
            throw new InvalidDataException("--measure: name a photograph; none so large is drawn.");
        await using var services = Compose();
        var pool = services.GetRequiredService<KernelPool>();
        await pool.StartAsync(cancellationToken);
        var source = photograph is null
            ? await ConvertAsync(pool, Drawing(figures.ImageKb), "format=jpeg&quality=85", cancellationToken)
            : await File.ReadAllBytesAsync(photograph.FullName, cancellationToken);
        var measured = await MeasureAsync(pool, source, cancellationToken);
        await pool.StopAsync(CancellationToken.None);
        return figures with
        {
            ImageKb = source.Length / 1000.0,
            ResultKb = measured.ResultBytes / 1000.0,
            KernelMs = measured.Processor.TotalMilliseconds / Conversions,
        };
    }

    private static async Task<(TimeSpan Processor, int ResultBytes)> MeasureAsync(
        KernelPool pool, byte[] source, CancellationToken cancellationToken)
    {
        var transform = string.Create(CultureInfo.InvariantCulture, $"width={ResultWidth}&format=jpeg");
        for (var i = 0; i < Conversions; i++) await ConvertAsync(pool, source, transform, cancellationToken);
        var before = ProcessorTime(pool);
        var result = Array.Empty<byte>();
        for (var i = 0; i < Conversions; i++)
            result = await ConvertAsync(pool, source, transform, cancellationToken);
        return (ProcessorTime(pool) - before, result.Length);
    }

    private static async Task<byte[]> ConvertAsync(
        KernelPool pool, byte[] source, string transform, CancellationToken cancellationToken)
    {
        var request = new ConversionRequest(source, TransformText.Read(transform).Transform!);
        var outcome = await pool.ConvertAsync(request, cancellationToken);
        using var image = outcome.Image;
        return image?.Bytes.ToArray() ?? throw new InvalidDataException("--measure: " + outcome.Reason);
    }

    private static TimeSpan ProcessorTime(KernelPool pool) => pool.ProcessIds.Aggregate(TimeSpan.Zero, (sum, id) =>
    {
        using var kernel = Process.GetProcessById(id);
        return sum + kernel.TotalProcessorTime;
    });

    // Clouds, with as many fine details as photographs have.
    private static byte[] Drawing(double kilobytes)
    {
        var height = Math.Sqrt(kilobytes / KilobytesAPixel * 3 / 4);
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
