using Millrace.Bench.SideBySide;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Bench.Comparison;

/// <summary>Compares <c>millrace imgproxy</c> with imgproxy. Both get the same variables and the same URLs.</summary>
/// <param name="program">The path of imgproxy's executable.</param>
internal sealed class ImgproxyComparison(CompareSetup setup, ImgproxyWorkloads workloads, string program)
{
    private const string Idle = "After the first image";
    private const string Busy = "Highest with up to 32 clients";
    private const string Overloaded = "Highest with 200 clients";

    // Both servers finish starting in the background after their first response.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(2);

    private static readonly string[] Columns =
    [
        "Request", "Width", "Source", "Clients", "Requests/s", "Speed vs. imgproxy", "Score", "Bytes at equal score",
        "99th percentile in ms, and imgproxy's",
    ];

    // The variables of imgproxy's published benchmark. Its AVIF speed of 9 applies to all workloads.
    private static readonly Dictionary<string, string> PublishedVariables = new()
    {
        ["IMGPROXY_MAX_SRC_RESOLUTION"] = "99",
        ["IMGPROXY_JPEG_PROGRESSIVE"] = "1",
    };

    private readonly ComparisonTable _table = new("imgproxy");
    private readonly List<(string State, double Ours, double Theirs)> _megabytes = [];

    public IReadOnlyList<CompareJob> Jobs => [.. workloads.Published, .. workloads.Typical];

    /// <returns>Whether every wanted row has been measured.</returns>
    public async Task<bool> RunAsync(Func<CompareJob, bool> isWanted, CancellationToken cancellationToken)
    {
        if (!Jobs.Any(isWanted)) return true;
        new Table([.. Columns, .. setup.Baseline is null ? [] : JobComparison.BaselineColumns]).PrintHeader();
        await RunGroupAsync([.. workloads.Published.Where(isWanted)], PublishedVariables, cancellationToken);
        await RunGroupAsync([.. workloads.Typical.Where(isWanted)], [], cancellationToken);
        _table.PrintSummary();
        if (_table.IsComplete) PrintMemory();
        return _table.IsComplete;
    }

    // A server that ignored an option, or returned its source, would be measured on other work.
    private static async Task EnsureAlikeAsync(JobComparison comparison, CancellationToken cancellationToken)
    {
        for (var photo = 0; photo < comparison.Job.Photos.Count; photo++)
        {
            var ours = await ReadHeaderAsync(comparison.Ours, photo);
            var theirs = await ReadHeaderAsync(comparison.Rival!, photo);
            var difference = Math.Max(Math.Abs(ours.Width - theirs.Width), Math.Abs(ours.Height - theirs.Height));
            if (ours.Format == theirs.Format && difference <= 1) continue;
            throw new ComparisonException(
                $"Millrace returned {ours.Format} of {ours.Width} × {ours.Height} pixels, "
                + $"but imgproxy {theirs.Format} of {theirs.Width} × {theirs.Height}.");
        }

        async Task<ImageHeader> ReadHeaderAsync(Contender contender, int photo) =>
            HeaderProbe.Read(await contender.ConvertAsync(photo, 0, format: null, cancellationToken)).Value
            ?? throw new ComparisonException($"{contender.Server.Name} returned something that is not an image.");
    }

    // Starts the servers, because a workload's variables cannot be set in a URL.
    private async Task RunGroupAsync(
        List<CompareJob> jobs, Dictionary<string, string> further, CancellationToken cancellationToken)
    {
        if (jobs.Count == 0) return;
        var variables = new Dictionary<string, string>(further)
        {
            ["IMGPROXY_LOCAL_FILESYSTEM_ROOT"] = setup.Paths.Images,
            ["IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES"] = "true",
            ["IMGPROXY_WATERMARK_PATH"] = workloads.WatermarkPath,
            // Millrace's default efforts. imgproxy's are higher, and therefore slower.
            ["IMGPROXY_WEBP_EFFORT"] = "2",
            ["IMGPROXY_AVIF_SPEED"] = "9",
        };
        await using var millrace = await StartAsync("Millrace", setup.Paths.Service, "imgproxy");
        await using var imgproxy = await StartAsync("imgproxy", program);
        await using var baseline =
            setup.Baseline is null ? null : await StartAsync("The baseline", setup.Baseline, "imgproxy");
        await WarmUpAsync(Compare(workloads.Avatar), cancellationToken);
        foreach (var comparison in jobs.Select(Compare))
            await _table.AddAsync(comparison, () => MeasureAsync(comparison, cancellationToken));

        Task<RunningServer> StartAsync(string name, params string[] command) =>
            RunningServer.ImgproxyAsync(name, command, variables, cancellationToken);

        JobComparison Compare(CompareJob job) => new(job, setup, millrace, new(imgproxy, job, setup.Load), baseline);
    }

    private async Task WarmUpAsync(JobComparison comparison, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var one in comparison.Contenders) await one.ConvertAsync(0, 0, format: null, cancellationToken);
            await Task.Delay(SettlingTime, TimeProvider.System, cancellationToken);
            _megabytes.Add((Idle, comparison.Ours.ReadMegabytes(), comparison.Rival!.ReadMegabytes()));
            foreach (var one in comparison.Contenders) await one.WarmUpAsync(cancellationToken);
        }
        catch (HttpRequestException exception)
        {
            throw new ComparisonException($"The warm-up failed. {exception.Message}", exception);
        }
    }

    private async Task<object[]> MeasureAsync(JobComparison comparison, CancellationToken cancellationToken)
    {
        var (job, ours, theirs) = (comparison.Job, comparison.Ours, comparison.Rival!);
        await EnsureAlikeAsync(comparison, cancellationToken);
        var quality = await comparison.RunAsync(cancellationToken);
        _megabytes.Add((
            job.Concurrency == ImgproxyWorkloads.OverloadClients ? Overloaded : Busy,
            await ours.MeasurePeakMegabytesAsync(cancellationToken),
            await theirs.MeasurePeakMegabytesAsync(cancellationToken)));
        // An edited PNG is its own reference.
        object score = job.IsEdited && job.IsLossless ? Table.Absent : quality.Score;
        return
        [
            job.Origin is null ? "File" : "HTTP", job.Concurrency, Statistics.Median(ours.PerSecond),
            comparison.Speedup!.Value, score, quality.BytesAtScore!.Value,
            (ours.P99Milliseconds, theirs.P99Milliseconds),
        ];
    }

    private void PrintMemory()
    {
        var table = new Table("State", "Millrace, MB", "imgproxy, MB");
        foreach (var samples in _megabytes.GroupBy(sample => sample.State))
            table.Add(samples.Key, samples.Max(sample => sample.Ours), samples.Max(sample => sample.Theirs));
        table.Print();
    }
}
