using System.CommandLine;
using Millrace.ClusterChecks.Checks;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks;

/// <summary>Starts a local region, and either keeps it running until Ctrl+C or runs checks against it.</summary>
internal static class ClusterCommand
{
    private const int ManagementReplicas = 2;

    private static readonly Option<string> Root = new("--root")
    {
        Description = "Root directory of the repository.",
        DefaultValueFactory = _ => Directory.GetCurrentDirectory(),
    };

    private static readonly Option<string?> Folder = new("--folder")
    {
        Description = "Directory for logs and broker data. It is emptied first. Default: artifacts/cluster.",
    };

    private static readonly Option<string?> ProgramPath = new("--program")
    {
        Description = "Path of the millrace executable. Default: the build of ./dev packaged.",
    };

    private static readonly Option<int> Edges = Count("--edges", "Number of edges.", 3);

    private static readonly Option<int> Workers = Count("--workers", "Number of workers.", 2);

    private static readonly Option<int> Brokers = Count("--brokers", "Number of RabbitMQ nodes.", 3);

    private static readonly Option<int?> Kernels = new("--kernels")
    {
        Description = "Number of concurrent conversions per worker. Default: the worker's default.",
    };

    private static readonly Option<string[]> ChecksToRun = new("--check")
    {
        Description = "Run these checks, and exit with 0 if all pass or 1 otherwise: "
            + string.Join(" ", Check.All.Select(check => $"{check.Name} ({check.Description})")),
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<bool> Lists = new("--list") { Description = "List the checks." };

    public static RootCommand Create()
    {
        ChecksToRun.AcceptOnlyFromAmong([.. Check.All.Select(check => check.Name)]);
        var root = new RootCommand(
            "Run a local region (RabbitMQ, PostgreSQL, management, edges and workers) on the loopback interface.")
        {
            Root, Folder, ProgramPath, Edges, Workers, Brokers, Kernels, ChecksToRun, Lists,
        };
        root.SetAction(RunAsync);
        return root;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(Lists))
        {
            foreach (var check in Check.All) Console.Out.WriteLine($"{check.Name,-9} {check.Description}");
            return 0;
        }
        var names = parsed.GetValue(ChecksToRun) ?? [];
        if (names.Length == 0)
        {
            return await RunUntilCanceledAsync(
                CreateOptions(parsed) with { Management = ManagementReplicas }, cancellationToken);
        }
        var failed = 0;
        foreach (var check in names.Select(name => Check.All.Single(check => check.Name == name)))
        {
            if (!await RunCheckAsync(check, CreateOptions(parsed), cancellationToken)) failed = 1;
        }
        return failed;
    }

    private static async Task<bool> RunCheckAsync(
        Check check, RegionOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var verdict = await check.RunAsync(options, cancellationToken);
            verdict.Print();
            if (!verdict.Passed) KeepLogs(check, options.Folder);
            return verdict.Passed;
        }
        catch (Exception exception) when (
            !cancellationToken.IsCancellationRequested && Directory.Exists(options.Folder))
        {
            KeepLogs(check, options.Folder);

            // The command line takes the timeout of an HTTP request for an interruption, and prints nothing.
            if (exception is OperationCanceledException) throw new TimeoutException(exception.Message, exception);
            throw;
        }
    }

    // The next run empties the directory.
    private static void KeepLogs(Check check, string folder)
    {
        var now = TimeProvider.System.GetUtcNow();
        var target = $"{Path.TrimEndingDirectorySeparator(folder)}-failed-{check.Name}-{now:yyyyMMdd-HHmmss}";
        Directory.Move(folder, target);
        Console.Out.WriteLine($"The logs of the failed check are in {target}.");
    }

    private static async Task<int> RunUntilCanceledAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        await using var region = await LocalRegion.StartAsync(options, cancellationToken);
        await LocalRegion.KeepAsync(region, cancellationToken);
        return 0;
    }

    private static RegionOptions CreateOptions(ParseResult parsed)
    {
        var root = Path.GetFullPath(parsed.GetRequiredValue(Root));
        return new RegionOptions
        {
            Root = root,
            Folder = Path.GetFullPath(parsed.GetValue(Folder) ?? Path.Combine(root, "artifacts/cluster")),
            Program = parsed.GetValue(ProgramPath),
            Edges = parsed.GetValue(Edges),
            Workers = parsed.GetValue(Workers),
            Brokers = parsed.GetValue(Brokers),
            Kernels = parsed.GetValue(Kernels),
        };
    }

    private static Option<int> Count(string name, string description, int count) => new(name)
    {
        Description = $"{description} Default: {count}.",
        DefaultValueFactory = _ => count,
    };
}
