using System.Collections.Concurrent;
using System.CommandLine;
using System.Globalization;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Memory;

/// <summary>Shows whether memory, descriptors and threads level off under the untidy traffic of a web site.</summary>
internal static class EnduranceCommand
{
    private const int WholeMinutes = 30;
    private const int BriefMinutes = 1;
    private const int Samples = 10;
    private const int Visitors = 8;
    private const double Megabyte = 1e6;

    private static readonly Uri Metrics = new("/metrics", UriKind.Relative);
    private static readonly string[] Formats = ["jpg", "webp", "jpg", "webp", "jpg", "webp", "avif", "png", "gif"];

    private static readonly Option<int?> Minutes =
        BenchOptions.CreateCountOption("--minutes", "Duration of the run", WholeMinutes, BriefMinutes);

    public static Command Create()
    {
        const string Text = "Sample resource use with mixed formats, missing sources and abandoned requests.";
        var command = new Command("endurance", Text) { Minutes };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var minutes = BenchOptions.Get(parsed, Minutes, WholeMinutes, BriefMinutes);
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        BenchOptions.PrintTitle("Endurance", $"endurance --minutes {minutes}");
        var photos = Photo.All(paths).ToDictionary(photo => photo.Name, photo => photo.Bytes);
        await using var origin = await RunningServer.NginxAsync(photos, cancellationToken);
        Environment.SetEnvironmentVariable("Outbound__AllowHttp", "true");
        Environment.SetEnvironmentVariable("Outbound__AllowedNetworks__0", "127.0.0.1/32");
        await using var server = await RunningServer.MillraceAsync(paths, "", cancellationToken);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = server.Address };
        string[] sources = [.. photos.Keys.Select(name => origin.Address + name)];
        var outcomes = new ConcurrentDictionary<string, int>(StringComparer.Ordinal);
        var table = new Table(
            "minute", "requests", "server RSS MB", "used heap MB", "kernels RSS MB", "descriptors", "threads");
        for (var sample = 1; sample <= Samples; sample++)
        {
            var end = Task.Delay(TimeSpan.FromMinutes(minutes) / Samples, TimeProvider.System, cancellationToken);
            await Task.WhenAll(Enumerable.Range(sample * Visitors, Visitors).Select(async seed =>
            {
                for (var random = new Random(seed); !end.IsCompleted;)
                    outcomes.AddOrUpdate(await RequestAsync(http, sources, random), 1, (_, count) => count + 1);
            }).Append(end));
            var tree = ProcessStats.Tree(server.ProcessId);
            table.Add(
                (double)minutes * sample / Samples, outcomes.Values.Sum(), tree[0].ResidentBytes / Megabyte,
                GetUsedHeap(await http.GetStringAsync(Metrics, cancellationToken)) / Megabyte,
                tree.Skip(1).Sum(kernel => kernel.ResidentBytes) / Megabyte, Count("fd"), Count("task"));
        }
        table.Print();
        Console.Out.WriteLine("Outcomes: " + string.Join(", ", outcomes.Select(each => $"{each.Key}: {each.Value}")));

        int Count(string entries) => Directory.GetFileSystemEntries($"/proc/{server.ProcessId}/{entries}").Length;
    }

    // Resident memory includes free space that the garbage collector keeps, so it cannot show a small leak.
    private static double GetUsedHeap(string metrics)
    {
        return Sum("size") - Sum("fragmentation_size");

        double Sum(string name) => metrics.Split('\n')
            .Where(line => line.StartsWith($"dotnet_gc_last_collection_heap_{name}_bytes", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }

    // One request in ten names a missing source, and one in ten is abandoned within 50 ms.
    private static async Task<string> RequestAsync(HttpClient http, string[] sources, Random random)
    {
        var source = sources[random.Next(sources.Length)] + (random.Next(10) == 0 ? $".{random.Next()}" : "");
        var url = $"/unsafe/w:{random.Next(50, 800)}/plain/{source}@{Formats[random.Next(Formats.Length)]}";
        using var abandon = new CancellationTokenSource(random.Next(10) == 0 ? random.Next(1, 50) : Timeout.Infinite);
        try
        {
            using var response = await http.GetAsync(new Uri(url, UriKind.Relative), abandon.Token);
            return $"{(int)response.StatusCode}";
        }
        catch (OperationCanceledException) when (abandon.IsCancellationRequested)
        {
            return "abandoned";
        }
    }
}
