using System.CommandLine;
using System.Net;
using Millrace.Engines;
using Millrace.Harness.Load;

namespace Millrace.Drills.PowerCut;

/// <summary>Runs <c>./dev drill power-cut-server</c>, which checks that acknowledged data survives.</summary>
internal static class PowerCutCommand
{
    private const int Passed = 0;
    private const int Failed = 1;
    private const int Unknown = 3;

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "Random seed that selects the operations and the moments of the cuts.",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<uint> Cuts = new("--cuts")
    {
        Description = "Number of power cuts.",
        DefaultValueFactory = _ => 10,
    };

    public static RootCommand Create()
    {
        var root = new RootCommand("Cut the power of a single server, and of the commands that write files.")
        {
            Seed, Cuts,
        };
        root.SetAction((parsed, cancel) => RunAsync(parsed.GetValue(Seed), parsed.GetValue(Cuts), cancel));
        return root;
    }

    private static async Task<int> RunAsync(int seed, uint cuts, CancellationToken cancellationToken)
    {
        // All requests go to the loopback interface, so ignore a proxy in the environment.
        HttpClient.DefaultProxy = new WebProxy();
        var folder = Directory.CreateDirectory(Path.Combine(Checkout.Root, "artifacts/drills/power-cut-server"));
        using var only = DrillSession.TryLock(folder.FullName);
        if (only is null) return Report(Unknown, $"unknown: Another run is using {folder}.");
        var run = Path.Combine(folder.FullName, "run");
        if (Directory.Exists(run)) Directory.Delete(run, recursive: true);
        await using var machine =
            new PowerCutMachine(run, Path.Combine(Checkout.Root, "artifacts/bin/Millrace/debug/millrace"));
        try
        {
            await CutAsync(machine, new Random(seed), cuts, cancellationToken);
        }
        catch (Exception exception) when (PowerCutRound.IsFailure(exception))
        {
            return Report(Failed, $"failed with --seed {seed}: {exception.Message}\nThe logs are in {run}.");
        }
        return cuts > 0 && machine.LosesUnflushedData
            ? Report(Passed, $"passed: {cuts} power cuts lost nothing that was acknowledged.")
            : Report(Unknown, "unknown: The disks kept data that was not flushed.");
    }

    /// <exception cref="InvalidOperationException">Something was lost, or a program failed.</exception>
    private static async Task CutAsync(
        PowerCutMachine machine, Random random, uint cuts, CancellationToken cancellationToken)
    {
        await using var server = new PowerCutServer(machine, await machine.AddDiskAsync("server") + "/data");
        var loads = await CreateLoadsAsync(machine, server, random, cancellationToken);
        await server.StartAsync(cancellationToken);
        for (var cut = 0; cut < cuts; cut++)
        {
            // Each load is first cut at the moment of an acknowledgment, and then during its next operation.
            var target = loads[cut % loads.Count];
            var share = cut / loads.Count % 2 == 0 ? 0 : random.NextDouble();
            var round = new PowerCutRound(machine, loads, TimeProvider.System);
            await round.RunAsync(target, share, cancellationToken);
            Console.Out.WriteLine($"Cut {cut + 1} at {share:P0} of '{target.Name}'. Acknowledged: {round.Summary}.");
            await server.KillAsync();
            await machine.RestartAsync();
            await server.StartAsync(cancellationToken);
            var losses = await loads.ToAsyncEnumerable()
                .SelectMany(load => load.FindLossesAsync(cancellationToken).Select(loss => $"\n  {load.Name}: {loss}"))
                .ToListAsync(cancellationToken);
            if (losses.Count > 0) throw new InvalidOperationException($"Data was lost.{string.Concat(losses)}");
        }
    }

    private static async Task<List<IPowerCutLoad>> CreateLoadsAsync(
        PowerCutMachine machine, PowerCutServer server, Random random, CancellationToken cancellationToken)
    {
        var originals = new OriginalsLoad(server, "changed/", new(random.Next()));
        var exported = new OriginalsLoad(server, "exported/", new(random.Next()));
        var convert = new ConvertLoad(machine, await machine.AddDiskAsync("convert"));
        await convert.PrepareAsync(new Photos(Checkout.Root).Smallest, cancellationToken);
        return
        [
            originals,
            new JobsLoad(server, new(random.Next())),
            new BackupLoad(machine, server, [originals, exported], await machine.AddDiskAsync("backup") + "/backup"),
            new ExportLoad(machine, server, exported, await machine.AddDiskAsync("export") + "/mirror"),
            convert,
        ];
    }

    private static int Report(int exitCode, string verdict)
    {
        Console.Out.WriteLine($"power-cut-server {verdict}");
        return exitCode;
    }
}
