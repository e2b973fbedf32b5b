using Millrace.Hosting;
using Millrace.Primitives.Files;
using Millrace.Worker.Kernels;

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
            if (arguments.Continue)
            {
                var kept = await Resumption.FindUpToDateAsync(arguments, work.Items, BytesMax, cancellationToken);
                FlushNames(kept);
                work = work with { Items = [.. work.Items.Where(item => !kept.Contains(item.Output))] };
            }
            if (work.Items.Count == 0)
            {
                work.Content?.PrintSkipped();
                return Fail("All output files are already up to date.", work.Result);
            }
            byte[] watermark = arguments.WatermarkPath is { } path
                ? await ImageFile.ReadAsync(path, BytesMax, cancellationToken)
                : [];
            var report = await ConvertAllAsync(arguments, work, watermark, cancellationToken);
            report.Print();
            work.PrintCollisions();
            work.Content?.PrintSkipped();
            return report.Failed == 0 ? work.Result : ExitCode.Failed;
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
        ConvertArguments arguments, WorkList work, byte[] watermark, CancellationToken cancellationToken)
    {
        var images = work.Items.GroupBy(item => item.Input).ToList();
        await using var kernels = new ConvertKernels(arguments, images.ConvertAll(image => image.Key), BytesMax);
        if (images.Count > 1) await kernels.StartAsync(cancellationToken);
        var report = new Report(TimeProvider.System, work.Items.Count) { Skipped = work.Content?.Failed ?? 0 };
        using var batch = new FileBatch();
        var converter = new ImageConverter(kernels, watermark, BytesMax, batch, report)
        {
            Target = work.Target,
            InPlace = arguments.InPlace ? new(arguments.Query) : null,
        };
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = kernels.Count + 1, CancellationToken = cancellationToken };
        await report.ShowAsync(async () =>
        {
            await Parallel.ForEachAsync(
                images, options, async (items, cancel) => await converter.ConvertAsync(items.Key, [.. items], cancel));
            await batch.FlushAsync();
        });
        return report;
    }

    // An interrupted run has flushed the content of its files, but not their directories.
    private static void FlushNames(IEnumerable<string> files)
    {
        var directories = new ChangedDirectories();
        foreach (var file in files) directories.AddParentOf(file);
        directories.Flush();
    }

    private static int Fail(string reason, int exitCode = ExitCode.Unusable)
    {
        Console.Error.WriteLine("millrace: " + reason);
        return exitCode;
    }
}
