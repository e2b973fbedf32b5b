using Microsoft.Extensions.Options;
using Millrace.Hosting;
using Millrace.Hosting.Logging;
using Millrace.Imaging.Formats;
using Millrace.Worker;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Convert;

/// <summary>
/// Runs <c>millrace convert</c>: starts the kernels, converts the images in parallel and prints a summary.
/// </summary>
internal static class Conversion
{
    /// <summary>
    /// Maximum input size. It is higher than a server's limit because only about one image per CPU is in memory, and
    /// panoramas and scans can reach 100 MB.
    /// </summary>
    private const long BytesMax = 512L << 20;

    /// <returns>An <see cref="ExitCode"/>. Each failure is printed to stderr.</returns>
    public static async Task<int> RunAsync(ConvertArguments arguments, CancellationToken cancellationToken)
    {
        try
        {
            var work = await DirectoryContent.RunScanAsync(
                () => WorkList.Create(arguments, OutputSize.Parse(arguments)), cancellationToken);
            if (work.Refusal is { } refusal) return Fail(refusal);
            if (work.Items.Count == 0)
            {
                work.Content?.PrintSkipped();
                return Fail("All output files are already up to date.", work.Result);
            }
            byte[] watermark = arguments.WatermarkPath is { } path
                ? await ImageFile.ReadAsync(path, BytesMax, cancellationToken)
                : [];
            await using var services = Compose(arguments, [.. work.Items.Select(item => item.Input).Distinct()]);
            var pool = services.GetRequiredService<KernelPool>();
            await pool.StartAsync(cancellationToken);
            var report = await ConvertAllAsync(pool, arguments, work, watermark, cancellationToken);
            await pool.StopAsync(CancellationToken.None);
            report.Print();
            work.PrintCollisions();
            work.Content?.PrintSkipped();
            return report.Failed == 0 ? work.Result : ExitCode.Failed;
        }
        catch (OptionsValidationException exception)
        {
            return Fail(string.Join("; ", exception.Failures));
        }
        catch (OperationCanceledException)
        {
            return Fail(
                "Interrupted. No partial files were written. Run the same command with --continue to resume.",
                ExitCode.Failed);
        }
        catch (Exception exception) when (exception is UsageException or KernelStartException
            or IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return Fail(exception.Message);
        }
    }

    private static async Task<Report> ConvertAllAsync(
        KernelPool pool, ConvertArguments arguments, WorkList work, byte[] watermark,
        CancellationToken cancellationToken)
    {
        var report = new Report(TimeProvider.System, work.Items.Count) { Skipped = work.Content?.Failed ?? 0 };
        var converter = new ImageConverter(pool, watermark, BytesMax, report)
        {
            Target = work.Target,
            InPlace = arguments.InPlace ? new(arguments.Query) : null,
        };
        await report.ShowAsync(() => Parallel.ForEachAsync(
            work.Items.GroupBy(item => item.Input),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = pool.Concurrency + 1,
                CancellationToken = cancellationToken,
            },
            async (items, cancel) => await converter.ConvertAsync(items.Key, [.. items], cancel)));
        return report;
    }

    private static ServiceProvider Compose(ConvertArguments arguments, List<string> inputs)
    {
        var services = new ServiceCollection();
        var settings = new Dictionary<string, string?> { ["Worker:Pool:Sandbox"] = arguments.Sandbox.ToString() };
        var kernels = arguments.Kernels ?? Math.Min(inputs.Count, new KernelPoolOptions().KernelsMax);
        settings["Worker:Pool:Kernels"] = FormattableString.Invariant($"{kernels}");
        // Directories contribute no videos, so any video has been named explicitly.
        var hasVideo = inputs.Exists(input => ImageFormats.Videos.Any(
            format => input.EndsWith(format.Extension(), StringComparison.OrdinalIgnoreCase)));
        services.AddSingleton(new ImageLimits { BytesMax = BytesMax, AllowVideo = hasVideo });
        services.AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(settings).Build());
        services.AddLogging(logging => ConsoleLog.Use(logging, asJson: false, LogLevel.Warning));
        services.AddKernelPool();
        return services.BuildServiceProvider();
    }

    private static int Fail(string reason, int exitCode = ExitCode.Unusable)
    {
        Console.Error.WriteLine("millrace: " + reason);
        return exitCode;
    }
}
